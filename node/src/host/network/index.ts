/** The peer network, for tests that act as a committee member. */
export { PeerNetwork, type FrameHandler } from './peer-network.ts'
export type { Purpose } from './purpose.ts'
