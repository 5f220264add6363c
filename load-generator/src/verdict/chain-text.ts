import { describeBaseFee, describeEndpointLimit } from '../analysis/chain-limit.ts'
import { findChainKind } from '../common/chain-kinds.ts'
import { formatWei } from '../common/amount.ts'
import { formatCount, formatRate, formatMs } from '../result/number-text.ts'
import type { ChainResult, Finalized, Money } from '../result/chain-shape.ts'
import { describeUpgradeStops } from './observations.ts'
import {
  describeProgramRecovery,
  describeUpgrades,
  describeNoOpUpgrades,
} from '../result/program-text.ts'
import type { LoadFigures, LoadResult } from '../result/result.ts'

/** The cause of transactions that were lost without having reached a node's pool. */
export const NEVER_ACCEPTED = 'no node accepted them'
/** The cause of transactions that were lost although a node had vouched for their commit. */
export const ACKNOWLEDGED = 'a node acknowledged them, and no block has them'

/** Lists the notes on a run on EVM or CometBFT chains; none for another run. */
export function listChainNotes({ chain, admission }: LoadFigures): readonly string[] {
  if (chain === undefined) return []
  const { money, repeated = 0 } = chain
  const cause =
    admission.resent > 0
      ? 'A load sends copies, which only the application can refuse'
      : 'No node answered a copy from the load'
  const repeats = `${formatCount(repeated)} of the transactions ran more than once, and count once. ${cause}`
  return [
    ...(money === null || money.problem === null ? [] : [describeFunderMoney(money)]),
    ...describeNoOpUpgrades(chain.program),
    ...describeUpgradeStops(chain.program?.stops),
    ...(repeated === 0 ? [] : [repeats]),
  ]
}

/** Describes why a chain's transactions were lost. */
export function describeChainLosses(chain: ChainResult | undefined): readonly string[] {
  const onDemand =
    'The chain made no block without load. If it makes them only on demand, give it a block time'
  const texts = Object.entries(chain?.lostByCause ?? {}).map(
    ([why, count]) => `${formatCount(count)} lost: ${why}`,
  )
  // The system behind a driver need not have a block time.
  return chain?.isIdle && chain.kind !== 'driver' ? [...texts, onDemand] : texts
}

/** Names a transaction that failed, by its hash as the chain's own RPC and logs show it. */
export function describeFirstFailure(chain: ChainResult | undefined): string {
  const hash = chain && findChainKind(chain.kind).formatId(chain.firstFailure ?? '')
  return `One that failed has the hash ${hash}`
}

/** Describes the outcome of comparing the blocks of a chain's endpoints. */
export function describeAgreement({
  agreement: { findings, compared, openFork },
  endpoints,
}: ChainResult): string {
  if (findings.length > 0) return `FAILED: ${findings.join('; ')}`
  if (openFork !== null) return `unknown: at the end, ${openFork}`
  if (compared > 0) return `the same blocks at ${formatCount(compared)} heights`
  return `not compared: ${endpoints.length === 1 ? 'one endpoint' : 'no two endpoints showed a block'}`
}

/** Whether a refund met a problem, or returned nothing although the senders have money. */
export function hasRefundFailed({ wei, problem }: Money): boolean {
  return problem !== null || (wei?.refunded === '0' && wei.left !== '0')
}

/** Describes how much of a funder's money was spent and refunded, or how to recover the rest. */
export function describeFunderMoney({ funder, wei, problem }: Money): string {
  const text = (amount: string): string => formatWei(BigInt(amount))
  const left =
    wei === null || (problem !== null && wei.left === '0') ? 'an unknown sum' : text(wei.left)
  if (wei === null || problem !== null)
    return `NOT PAID BACK: ${left} of ${funder}, because ${problem}. To get it back, run shardnet load --chain evm --refund with this load’s --target or --target-file, --header, --chain-id and --key-file, and without --fee-cap`
  // The remainder of a refund looks the same as a whole funding that a risen fee holds back.
  const advice = wei.refunded === '0' ? '; run --refund when they are lower' : ''
  const why = wei.left === '0' ? '' : ` (not worth a transfer at the current fees${advice})`
  return `${text(wei.spent)} spent, ${text(wei.refunded)} paid back to ${funder}, ${left} left with the senders${why}`
}

/**
 * Lists the summary rows (label, text) of a run on EVM or CometBFT chains; none for another run.
 */
export function listChainSummaryRows({
  chain,
  steadyState,
}: LoadResult): readonly (readonly [string, string])[] {
  if (chain === undefined) return []
  if (chain.testnet !== undefined) return listTestnetRows(chain, chain.testnet.chains)
  const { kind, chainId, endpoints, quorum, finality, isFinal, gas, money, recovery } = chain
  const clients = [...new Set(endpoints.map(({ client }) => client))].join(', ')
  const word = isFinal ? 'final' : 'included, not final'
  const full = gas?.fullBlocksPerSecond ?? null
  const blocks = chain.isIdle
    ? 'blocks on demand'
    : `a block every ${formatMs(steadyState.blockIntervalMs)}`
  const rows = {
    Chain: `${kind} ${chainId} (${clients}), ${blocks}`,
    Counted: `${word} (${finality}) at ${quorum} of ${endpoints.length} endpoints, polled every ${formatMs(chain.pollMs)}`,
    Finality: chain.finalized === undefined ? null : describeFinality(chain.finalized, finality),
    Gas: gas && `${formatCount(gas.perSecond)}/s; ${describeBaseFee(gas)}`,
    'Full blocks':
      gas === null || full === null || chain.isIdle
        ? null
        : `would hold ${formatRate(full)}/s, ${formatCount(full * (gas.perTransaction ?? 0))} gas/s`,
    Limits: chain.limits.length === 0 ? null : chain.limits.map(describeEndpointLimit).join('; '),
    Agreement: describeAgreement(chain),
    Recovery:
      recovery === undefined || chain.agreement.findings.length > 0
        ? null
        : describeProgramRecovery(recovery),
    Upgrades: describeUpgrades(chain.program),
    Versions: recovery === undefined ? null : describeChangedClients(endpoints, recovery.clients),
    Evidence:
      recovery?.duplicateVotes === undefined
        ? null
        : describeDuplicateVotes(recovery.duplicateVotes),
    Money: money && describeFunderMoney(money),
  }
  return Object.entries(rows).flatMap(([name, text]) => (text === null ? [] : [[name, text]]))
}

function describeFinality(finalized: Finalized, counted: string): string {
  const { heightFirst, heightLast, head, longestPauseMs } = finalized
  const block = `the ${counted === 'safe' ? 'safe' : 'finalized'} block`
  const end = `it ended ${formatCount(Math.max(0, head - heightLast))} below the head`
  if (heightLast === heightFirst) return `${block} stayed at ${heightLast}; ${end}`
  return `${block} rose from ${heightFirst} to ${heightLast}, at most ${formatMs(longestPauseMs)} apart; ${end}`
}

/**
 * Describes the endpoints whose client name or version changed during the run; null if none did.
 */
function describeChangedClients(before: ChainResult['endpoints'], after: readonly string[]) {
  const changed = before.flatMap(({ name, client }, index) =>
    after[index] === client || after[index] === 'unknown' ? [] : { name, now: after[index] },
  )
  const texts = [...Map.groupBy(changed, ({ now }) => now)].map(
    ([now, all]) => `${now} at ${all.map(({ name }) => name).join(', ')}`,
  )
  return texts.length === 0 ? null : `after the load ${texts.join('; ')}`
}

function describeDuplicateVotes(duplicateVotes: Readonly<Record<string, number>>): string {
  const texts = Object.entries(duplicateVotes).map(([name, votes]) => `${votes} of ${name}`)
  return texts.length === 0
    ? 'none in the blocks, so no equivocation was observed'
    : `duplicate votes in the blocks: ${texts.join(', ')}`
}

function listTestnetRows({ chainId, pollMs, gas }: ChainResult, chains: readonly number[]) {
  const [first = 0] = chains
  const ids = chains.map((index) => Number(chainId) - first + index)
  const names =
    chains.length === 1
      ? `${first} (id ${chainId})`
      : `${chains.join(', ')} (ids ${ids[0]} to ${ids.at(-1)})`
  const rows: (readonly [string, string])[] = [
    ['Chains', `${names}, polled at the RPC node every ${formatMs(pollMs)}`],
  ]
  if (gas === null || gas.perTransaction === null) return rows
  const text = `${formatCount(gas.perTransaction)} a transaction, ${formatCount(gas.perSecond)}/s on chain ${first}`
  return [...rows, ['Gas', text] as const]
}
