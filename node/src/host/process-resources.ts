import type { Ledger } from '@shardnet/protocol/ledger'
import type { CryptoPort } from '@shardnet/protocol/primitives'
import type { NodeSetup } from '../config/node-setup.ts'
import type { ProcessUse } from './metrics/process-metrics.ts'
import type { PeerNetworkOptions } from './network/peer-network.ts'
import type { Transport } from './network/transport.ts'
import type { SignatureChecks, SignaturePoolOptions } from './signatures/signature-pool.ts'

/** Work that has the same result for all validators of a process, and so can be done once. */
export interface SharedWork {
  /** Wraps a crypto port so that verdicts are shared. The answers stay the same. */
  readonly shareChecks?: (crypto: CryptoPort) => CryptoPort
  /** The ledger at height 0 of a first generation; it is the caller's own. */
  readonly loadFirstLedger?: (setup: NodeSetup) => Promise<Ledger>
}

/** What a validator takes from its process. It has all of it alone, except in the dense mode. */
export interface ProcessResources extends SharedWork {
  readonly createTransport: (options: PeerNetworkOptions) => Transport
  /** Opens the signature checks, which the validator closes when it stops. */
  openSignatures(
    listeners: Pick<SignaturePoolOptions, 'onAnswered' | 'onLanesOff'>,
  ): SignatureChecks
  readonly use: ProcessUse
  /** Freezes the validator for `forMs` without blocking the thread, which others may share. */
  readonly pause?: (forMs: number) => void
}
