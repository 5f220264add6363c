/** The signature kernel for other rooms: account keys, and the checks of a safety report. */
export { SignatureKernel } from './kernel.ts'
