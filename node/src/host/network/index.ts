/** The peer network, for tests that act as a committee member or reroute one. */
export { KnownAddresses } from './known-addresses.ts'
export { parseHostPort } from './peer-address.ts'
export { PeerNetwork, type FrameHandler } from './peer-network.ts'
export type { Purpose } from './purpose.ts'
