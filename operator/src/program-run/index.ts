/**
 * A load on the validators of a `spec.program`, wherever they run. `program-run.ts` explains it.
 */
export { judgeProgramOutcome } from '../plan/loads/program-outcome.ts'
export type { ProgramNodes } from './nodes.ts'
export { awaitScriptExit, describeLog, runProgram } from './program-run.ts'
