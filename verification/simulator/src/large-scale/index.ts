/** What verification/bench needs to record the figures of large-scale simulations. */
export { calibrate, GROUP_NAMES } from './calibration/calibrate.ts'
export { compareSample } from './compare.ts'
export {
  type LargeScaleChoices,
  medianMsOf,
  planLargeScale,
  runLargeScale,
  scaleOf,
} from '@shardnet/large-scale/parts'
export { type LargeScaleTask, performLargeScale } from './task.ts'
