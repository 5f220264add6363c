/** The Ed25519 kernel of native/, for deriving account keys and verifying signatures in bulk. */
export { SignatureKernel } from './kernel.ts'
