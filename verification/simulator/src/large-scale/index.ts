/** What verification/bench needs to record the figures of large-scale simulations. */
export { calibrate, GROUP_NAMES } from './calibration/calibrate.ts'
export { compareSample } from './compare.ts'
export { type LargeScaleChoices, planLargeScale, scaleOf } from './plan.ts'
export { runLargeScale } from './run.ts'
export { type LargeScaleTask, performLargeScale } from './task.ts'
