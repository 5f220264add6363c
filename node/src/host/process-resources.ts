import type { CryptoPort } from '@shardnet/protocol/primitives'
import type { ProcessUse } from './metrics/process-metrics.ts'
import type { PeerNetworkOptions } from './network/peer-network.ts'
import type { Transport } from './network/transport.ts'
import type { SignatureChecks, SignaturePoolOptions } from './signatures/signature-pool.ts'

/** What a validator takes from its process. It has all of it alone, except in the dense mode. */
export interface ProcessResources {
  readonly createTransport: (options: PeerNetworkOptions) => Transport
  /** The validator closes them when it stops. */
  openSignatures(
    listeners: Pick<SignaturePoolOptions, 'onAnswered' | 'onLanesOff'>,
  ): SignatureChecks
  /** A port with the same answers. */
  readonly shareChecks: (crypto: CryptoPort) => CryptoPort
  readonly use: ProcessUse
  /** Makes the validator stand still for so long, where it may not block the thread. */
  readonly pause?: (forMs: number) => void
}
