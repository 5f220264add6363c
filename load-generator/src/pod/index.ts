/** The protocol between the operator and a load generator's pod. */
export {
  BOOK_FOLDER,
  CHAIN_VARIABLES,
  GENESIS_FOLDER,
  LOAD_METRICS_PORT,
  LOAD_PORT,
  LoadPod,
  loadExitCode,
  WORKLOAD_FOLDER,
} from './load-pod.ts'
export { PodServer } from './pod-server.ts'
export { encodeResultLines, isResultLine, decodeResultLines } from './result-lines.ts'
export { Successors, SUCCESSORS_PATH } from './successors.ts'
