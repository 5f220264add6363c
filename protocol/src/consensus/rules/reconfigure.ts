/**
 * A replica's part in a reconfiguration. A committee changes only between two epochs, so each epoch
 * is one instance of Simplex with fixed members. See protocol/docs/reconfiguration.md.
 */
import { nextConfigurationNumber, type ConfigurationProof } from '../../wire/block.ts'
import { checkCommitCertificate } from '../../wire/check-commit.ts'
import { type EpochLink, extractCertifiedHeader } from '../../wire/epoch-link.ts'
import { buildReplicaTrust } from '../parameters.ts'
import type { Replica } from '../replica.ts'

/** The pause between two requests for a configuration, in network delays. */
const REPEAT_DELAYS = 4

/** Whether the epoch after this epoch link is of another configuration. */
export function isReconfiguring({ header }: EpochLink): boolean {
  return nextConfigurationNumber(header) !== header.configuration
}

/**
 * Returns whether our seat is still ours after the epoch end of an epoch link. If the next
 * configuration is unknown, it is requested.
 */
export function resolveNextSeat(replica: Replica, link: EpochLink): 'ours' | 'taken' | 'unknown' {
  if (!isReconfiguring(link)) return 'ours'
  const { configurations, committee, shard, self } = replica.parameters
  const next = configurations?.committeeOf(shard, nextConfigurationNumber(link.header))
  if (next)
    return next.members[self]?.peerKey === committee.members[self]?.peerKey ? 'ours' : 'taken'
  if (!passConfigurationToHost(replica, extractCertifiedHeader(link))) requestConfiguration(replica)
  return 'unknown'
}

/**
 * Returns the proof of the next configuration, which a block of our epoch has to carry; null while
 * unknown, and in shard 0, which needs none.
 */
export function findNextConfigurationProof({ parameters }: Replica): ConfigurationProof | null {
  const { configurations, configuration, shard } = parameters
  return shard === 0 ? null : (configurations?.proofOf(configuration + 1) ?? null)
}

/** Whether a block of our epoch may carry this configuration proof. Costs at most one pairing. */
export function isConfigurationProofValid(
  { parameters }: Replica,
  proof: ConfigurationProof,
): boolean {
  const { header, certificate } = proof
  const { configurations, configuration, shard } = parameters
  if (shard === 0 || configurations === undefined) return false
  if (
    header.configuration !== configuration ||
    nextConfigurationNumber(header) !== configuration + 1
  )
    return false
  return checkCommitCertificate(header, certificate, 0, buildReplicaTrust(parameters)) === null
}

/**
 * Hands a verified header to the host if it proves the next configuration. Returns whether it does.
 */
export function passConfigurationToHost(replica: Replica, proof: ConfigurationProof): boolean {
  if (replica.parameters.configurations?.isNext(proof) !== true) return false
  if (replica.handover.proofs.take(replica.nowMs, computeRequestPauseMs(replica)))
    replica.emit({ kind: 'needConfiguration', proof })
  return true
}

/** Asks the host to fetch the next configuration, at a bounded rate: anybody can claim one. */
function requestConfiguration(replica: Replica): void {
  if (replica.handover.configurations.take(replica.nowMs, computeRequestPauseMs(replica)))
    replica.emit({ kind: 'needConfiguration', proof: null })
}

/**
 * Whether a bundle signed under this configuration can be checked; an unknown configuration is
 * requested. Under configuration c only the committees of c − 1 to c + 1 count: no honest shard is
 * further away, and older keys must be worth nothing. Another bundle is not held against its
 * sender, since either side may be behind.
 */
export function isConfigurationUsable(replica: Replica, signedUnder: number): boolean {
  const { configuration, configurations } = replica.parameters
  if (configurations === undefined) return true
  const isKnown = signedUnder <= configurations.newest
  if (!isKnown) requestConfiguration(replica)
  return isKnown && Math.abs(signedUnder - configuration) <= 1
}

function computeRequestPauseMs({ parameters }: Replica): number {
  return REPEAT_DELAYS * parameters.timing.networkDelayMs
}
