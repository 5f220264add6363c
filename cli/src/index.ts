/** The command line's error reporting, output and run helpers, exported for `verification`. */

export { describeError } from './process/error-report.ts'
export { exitCode } from './process/exit-code.ts'
export { InputError } from './process/input-error.ts'
export { readRun } from './arguments/flags.ts'
export { textStream, writeJson } from './arguments/output.ts'
export { localPlace, PROJECT_ROOT, resolveTyped } from './process/place.ts'
export { factsOf, softwareCommit } from './backends/facts.ts'
export { LocalBackend } from './backends/local.ts'
export { isInterruption, watchInterrupts } from './process/interrupt.ts'
export { loadNetworkOf, targetsOf } from './testnet/load-network.ts'
export { tableText } from './view/format.ts'
