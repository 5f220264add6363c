import { formRulesOf, type NodeSetup } from '../config/node-setup.ts'
import type { OpenedChain } from './chain/opened-chain.ts'
import { blockDueAtMs } from '../runtime/consensus/arrival.ts'
import type { ReplicaDriver } from '../runtime/consensus/replica-driver.ts'
import type { RuleLinkShaper } from './network/rule-link-shaper.ts'
import type { Transport } from './network/transport.ts'
import { watchUplink } from './network/watch-uplink.ts'
import type { SignatureChecks } from './signatures/signature-pool.ts'
import type { ValidatorMetrics } from './validator-metrics.ts'
import { AdmissionQueue } from '../runtime/batches/admission-queue.ts'

interface Services {
  readonly network: Transport
  readonly shaper: RuleLinkShaper
  readonly signatures: SignatureChecks
  readonly metrics: ValidatorMetrics
  readonly onFatal: (error: unknown) => void
}

/** Steps 1, 2: the queue checks transactions, and gives the replica batches or parcels of them. */
export function createAdmissionQueue(
  setup: NodeSetup,
  services: Services,
  chain: OpenedChain,
  driver: ReplicaDriver,
): AdmissionQueue {
  const { config, genesis, networkId } = setup
  const { network, shaper, signatures, metrics, onFatal } = services
  const { batchBytesMax, batchAgeMs, viewTimeoutMs, blockIntervalMs } = genesis.protocol
  // Longer than a healthy shard takes to execute a batch, so that it limits only an overload.
  const backlogMsMax = 2 * (viewTimeoutMs + blockIntervalMs)
  const { pendingTransactionsMax } = config.limits
  const rules = formRulesOf(setup)
  const uplink = watchUplink(network, shaper, chain.replica.parameters)
  return new AdmissionQueue(
    { networkId, rules, batchBytesMax, batchAgeMs, pendingTransactionsMax, backlogMsMax },
    {
      pool: signatures,
      pack: (packed) => {
        metrics.onPacked(packed.count)
        driver.feed({ kind: 'packed', ...packed, uplink: uplink() })
      },
      capacity: () => driver.capacity,
      sendParcel: (parcel) => driver.feed({ kind: 'parcel', ...parcel }),
      parcelCapacity: () => driver.parcelCapacity,
      blockDueAtMs: () => blockDueAtMs(chain.replica),
      executedHeight: () => chain.ledger.height,
      drain: () => chain.ledger.roots.drain,
      checkRegister: (request) => chain.ledger.registrations.check(request),
      checkNonce: (view, at, nonce) => chain.ledger.checkNonce(view, at, nonce),
      checked: (valid, invalid) => metrics.onSignatures(valid + invalid, invalid),
      fatal: onFatal,
    },
  )
}
