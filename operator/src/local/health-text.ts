import { starvationText } from '@shardnet/node/commit-state'
import { seatName } from '@shardnet/protocol/wire'
import { faultText } from '../api/fault-text.ts'
import { lackingSentences, unservedText } from '../plan/network/rpc-node.ts'
import { commandsFor, seedAdvice } from './state/advice.ts'
import type { FaultStatus } from './state/fault-status.ts'
import type { Observation } from './observation.ts'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/** The most validators that a message names one by one. */
export const NAMES_MAX = 4

/** Whether a validator reports that its disk space is low. */
export function isShortOfSpace({ answers }: Observation, { name }: ValidatorStatus): boolean {
  return (answers.get(name)?.disk ?? 'ample') !== 'ample'
}

/** Which of these validators refuse transactions for lack of space, and what to do about it. */
export function diskSentences(seen: Observation, members: readonly ValidatorStatus[]): string[] {
  const names = members.filter((each) => isShortOfSpace(seen, each)).map(seatName)
  if (names.length === 0) return []
  const { protocol } = seen.status.network ?? seen.status.document.spec
  const when = protocol.epochBlocks === 0 ? 'Without epochs nothing is pruned' : 'If that lasts'
  return [
    `Transactions are refused for lack of disk space by ${namesText(names)}.`,
    `${when}: free space on the file system, or raise spec.storage.size and restart the validators.`,
  ]
}

/** Why a shard with too few voters can never commit, and what to do about it. */
export function votersMissingText(
  { name, networkId, document }: TestnetStatus,
  shard: number,
  { voters, quorum }: { readonly voters: number; readonly quorum: number },
): string {
  const keys =
    document.spec.genesis.keys === 'Distributed'
      ? 'A lost disk is a lost key, and a new key gets a seat only after a quorum of the former ones has ended an epoch. '
      : ''
  return (
    `Shard ${shard} can never commit: it has ${voters === 0 ? 'no' : `at most ${voters}`} voters and needs ${quorum}. ` +
    'A validator without its log votes only after the others have ended an epoch, and a snapshot does not replace the log. ' +
    keys +
    `If you moved data folders away, stop the testnet (${commandsFor(name).down}) and move them back; an older copy must never vote. ` +
    seedAdvice(networkId ?? 'HASH')
  )
}

/** The sentences that report a shard's lack of CPU, with advice; none if `starvation` is null. */
export function cpuSentences(starvation: number | null): string[] {
  if (starvation === null) return []
  return [starvationText(starvation), 'Stop other programs, lower the load, or use --mode dense.']
}

/** Why the RPC node does not serve the testnet, as a sentence; null if it does. */
export function rpcNodeProblemOf({ rpcNode, url, network }: TestnetStatus): string | null {
  if (rpcNode?.report) return unservedText(rpcNode.report, network?.generation ?? 1)
  if (!rpcNode?.lastEnd) return 'The RPC node has not started.'
  return `${url} does not answer: the RPC node exited (${rpcNode.lastEnd}; see ${rpcNode.logFile}) and restarts.`
}

/** Like {@link rpcNodeProblemOf}, but null while the RPC node awaits its start or a genesis. */
export function rpcNodeFailureOf(status: TestnetStatus): string | null {
  const { report, lastEnd } = status.rpcNode ?? {}
  const isStarting = report ? report.serving !== status.network?.generation : !lastEnd
  return isStarting ? null : rpcNodeProblemOf(status)
}

/** What the RPC node fails to serve, and what it lacks for good. */
export function rpcNodeSentences({ status }: Observation): readonly string[] {
  return [rpcNodeFailureOf(status) ?? [], lackingSentences(status.rpcNode?.report)].flat()
}

/** What a resharding waits for, and why it is stalled. */
export function reshardingSentences({ status: { resharding } }: Observation): readonly string[] {
  if (resharding === null) return []
  const { message, problem } = resharding
  return problem === null || problem === message ? [message] : [message, problem]
}

/** Which validators an active fault affects, and when it ends. */
export function faultSentence(
  { id, fault, targets, endsAtMs }: FaultStatus,
  seen: Observation,
): string {
  const hit = seen.status.validators.filter(({ name }) => targets.includes(name)).map(seatName)
  return `Fault ${id} (${faultText(fault)}) affects ${namesText(hit)} and ends in ${secondsText(endsAtMs - seen.nowMs)}.`
}

/** Describes what a starting testnet waits for, as a clause; null if there is nothing to report. */
export function startingText({ ceremony, validators }: TestnetStatus): string | null {
  // The steps of a ceremony are printed as they happen.
  if (ceremony !== undefined) return null
  if (validators.length === 0) return 'keys, accounts and genesis are being generated'
  const late = validators.filter(({ state }) => state !== 'running')
  if (late[0] === undefined) return null
  return `${namesText(late.map(seatName))} did not open a port for clients yet; see ${late[0].logFile}`
}

function namesText(names: readonly string[]): string {
  return names.length > NAMES_MAX ? `${names.length} validators` : names.join(', ')
}

/** A duration in whole seconds, rounded up. */
export function secondsText(milliseconds: number): string {
  return `${Math.max(0, Math.ceil(milliseconds / 1_000))} s`
}
