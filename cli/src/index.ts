/** The command line's error reporting, output and run helpers, exported for the benchmarks. */

export { describeError } from './error-report.ts'
export { exitCode } from './exit-code.ts'
export { InputError } from './input-error.ts'
export { textStream, writeJson } from './output.ts'
export { localPlace, PROJECT_ROOT, resolveTyped } from './place.ts'
export { factsOf } from './run/facts.ts'
export { isInterruption, watchInterrupts } from './run/interrupt.ts'
export { loadNetworkOf, successorFinder, targetsOf } from './run/load-network.ts'
export { bytesText, tableText } from './view/format.ts'
