/** The network between validators, for a member that is played by a test. */
export { PeerNetwork, type FrameHandler } from './peer-network.ts'
export type { Purpose } from './purpose.ts'
