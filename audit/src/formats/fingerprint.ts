import { hash } from 'node:crypto'

/** The length of a fingerprint, which has 96 bits. */
const FINGERPRINT_CHARACTERS = 16

/** A short hash of a text, by which the pieces of an audit compare what a quorum has certified. */
export function computeFingerprint(text: string): string {
  return hash('sha256', text, 'base64url').slice(0, FINGERPRINT_CHARACTERS)
}
