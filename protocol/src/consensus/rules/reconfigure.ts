/**
 * A replica's part in a reconfiguration. A committee changes only between two epochs, so each epoch
 * is one instance of Simplex with fixed members. See docs/explanation/reconfiguration.md.
 */
import { configurationAfter, type ConfigurationProof } from '../../wire/block.ts'
import { checkCommitCertificate } from '../../wire/check-commit.ts'
import { type EpochLink, proofOfLink } from '../../wire/epoch-link.ts'
import { trustOf } from '../parameters.ts'
import type { Replica } from '../replica.ts'

/** In network delays: the pause between two requests for a configuration. */
const REPEAT_DELAYS = 4

/** Whether the epoch after this link is of another configuration. */
export function isReconfiguring({ header }: EpochLink): boolean {
  return configurationAfter(header) !== header.configuration
}

/** Who has our seat after this link. An unknown configuration is requested. */
export function seatAfter(replica: Replica, link: EpochLink): 'ours' | 'taken' | 'unknown' {
  if (!isReconfiguring(link)) return 'ours'
  const { configurations, committee, shard, self } = replica.parameters
  const next = configurations?.committeeOf(shard, configurationAfter(link.header))
  if (next)
    return next.members[self]?.peerKey === committee.members[self]?.peerKey ? 'ours' : 'taken'
  if (!offerConfiguration(replica, proofOfLink(link))) requestConfiguration(replica)
  return 'unknown'
}

/** The proof that a block of our epoch has to carry, once we know it. Shard 0 needs none. */
export function nextProofOf({ parameters }: Replica): ConfigurationProof | null {
  const { configurations, configuration, shard } = parameters
  return shard === 0 ? null : (configurations?.proofOf(configuration + 1) ?? null)
}

/** Whether a block of our epoch may carry this proof. Costs at most one pairing. */
export function isProofValid({ parameters }: Replica, proof: ConfigurationProof): boolean {
  const { header, certificate } = proof
  const { configurations, configuration, shard } = parameters
  if (shard === 0 || configurations === undefined) return false
  if (header.configuration !== configuration || configurationAfter(header) !== configuration + 1)
    return false
  return checkCommitCertificate(header, certificate, 0, trustOf(parameters)) === null
}

/** Hands a verified header to the host if it proves the next configuration, and says whether. */
export function offerConfiguration(replica: Replica, proof: ConfigurationProof): boolean {
  if (replica.parameters.configurations?.isNext(proof) !== true) return false
  if (replica.handover.proofs.take(replica.nowMs, pauseMsOf(replica)))
    replica.emit({ kind: 'needConfiguration', proof })
  return true
}

/** Asks the host to fetch the next configuration, at a bounded rate: anybody can claim one. */
function requestConfiguration(replica: Replica): void {
  if (replica.handover.configurations.take(replica.nowMs, pauseMsOf(replica)))
    replica.emit({ kind: 'needConfiguration', proof: null })
}

/**
 * Under configuration c only the committees of c − 1 to c + 1 count: no honest shard is further
 * away, and older keys must be worth nothing. Another bundle is not held against its sender, since
 * either side may be behind.
 */
export function isCheckable(replica: Replica, signedUnder: number): boolean {
  const { configuration, configurations } = replica.parameters
  if (configurations === undefined) return true
  const isKnown = signedUnder <= configurations.newest
  if (!isKnown) requestConfiguration(replica)
  return isKnown && Math.abs(signedUnder - configuration) <= 1
}

function pauseMsOf({ parameters }: Replica): number {
  return REPEAT_DELAYS * parameters.timing.networkDelayMs
}
