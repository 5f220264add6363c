/** How likely committees that are drawn at random have too many faulty members. */
export { type Capture, captureOf, type Population, smallestCommitteeOf } from './capture.ts'
