import type { PeerNetwork } from './peer-network.ts'

/**
 * What carries a validator's frames: a {@link PeerNetwork}, or in the dense mode the memory of the
 * process.
 */
export type Transport = Pick<PeerNetwork, keyof PeerNetwork>
