/** Who sits in which committee, and how likely a committee has too many faulty members. */
export { type Capture, captureOf, type Population, smallestCommitteeOf } from './capture.ts'
export { Configurations } from './configurations.ts'
export { drawMoves, Draws, moversOf } from './cuckoo.ts'
