/** The answer to `shardnet_status`, by which the operator takes an agent for a validator. */
import { durationMs, formatExitStatus } from '@shardnet/load-generator/schema'
import { VALIDATORS_PER_SHARD_MIN } from '@shardnet/node/config'
import type { Answer } from '@shardnet/node/observe'
import manifest from '../../package.json' with { type: 'json' }
import { faultyMax } from '../plan/network/placement.ts'
import type { AgentParts } from './agent-parts.ts'
import { quoteOutput } from './one-script.ts'

const CATCH_UP = '60s'
const STOPPED = {
  kill: 'a fault keeps it down',
  pause: 'a fault has paused it',
  shutdown: 'it was asked to stop',
}

/** Says why a validator is not ready; null if it is. */
export function explainNotReady({ supervisor, progress, masks }: AgentParts): string | null {
  const { wanted } = supervisor
  if (wanted !== 'run') return STOPPED[wanted]
  const crash = supervisor.findCrash()
  if (crash === null) return progress.notReady
  return `its script ended with ${formatExitStatus(crash.end)}: ${quoteOutput(crash.log, masks)}`
}

export function buildStatus(parts: AgentParts, unreachable: Answer['unreachable']): Answer {
  const { place, history, progress } = parts
  const { validators, program } = place.config
  const id = { shard: 0, validator: place.validator }
  const notReady = explainNotReady(parts)
  const height = progress.height ?? 0
  const { blocks, transactions } = progress
  return {
    ...id,
    id,
    networkId: history.networkId,
    shards: 1,
    // The answer's schema knows no smaller committee.
    validatorsPerShard: Math.max(VALIDATORS_PER_SHARD_MIN, validators),
    softwareVersion: manifest.version,
    committedHeight: height,
    executedHeight: height,
    quietMs: Math.max(0, Date.now() - progress.progressedMs),
    // A shard counts as stalled after f + 1 of these.
    timeoutMs: Math.ceil(durationMs(program.catchUp ?? CATCH_UP) / (faultyMax(validators) + 1)),
    counters: { blocks, results: transactions, committed: transactions, batches: [] },
    unreachable,
    notReady,
    notReadyCode: notReady === null ? null : 'starting',
    ...OF_OUR_PROTOCOL,
  }
}

/** The fields that mean nothing for another chain. */
const OF_OUR_PROTOCOL = {
  configuration: 0,
  reconfiguration: null,
  view: 0,
  lowestBlockHeight: 0,
  lowestResultHeight: 0,
  lowestEventHeight: 0,
  epoch: 0,
  epochStartHeight: 0,
  votesFromEpoch: 0,
  disk: 'ample',
  accounts: null,
  drain: null,
  standby: null,
  inherited: null,
} as const
