import { baseFeeText } from '../analysis/chain-limit.ts'
import { amountText } from '../chain/amount.ts'
import { countText, rateText, timeText } from '../report/figures.ts'
import type { ChainResult, Money } from './chain-shape.ts'
import { SAFETY_NOTE, verdictOf } from './decision.ts'
import type { Evidence } from './evidence.ts'
import type { LoadResult, SafetyCheck } from './result.ts'
import type { Verdict } from './verdict-shape.ts'

/** The verdict of a run on another chain, where agreement takes the place of the safety check. */
export function chainVerdictOf(evidence: Evidence, chain: ChainResult): Verdict {
  const { kind, reasons, notes, criteria } = verdictOf({ ...evidence, safety: checkOf(chain) })
  const { money, lostByCause, isIdle } = chain
  const lost = Object.entries(lostByCause).map(([why, count]) => `${countText(count)} lost: ${why}`)
  return {
    kind,
    reasons,
    notes: [
      ...(money === null || money.problem === null ? [] : [moneyText(money)]),
      ...notes.filter((note) => note !== SAFETY_NOTE),
      ...lost,
      ...(isIdle && lost.length > 0
        ? ['The chain makes no empty blocks: give it a block time']
        : []),
    ],
    criteria: criteria.map((each) =>
      each.name === 'safety'
        ? { ...each, name: 'agreement', measured: agreementText(chain) }
        : each,
    ),
  }
}

function checkOf({ agreement: { findings, compared, openFork } }: ChainResult): SafetyCheck {
  const check = { findings, facts: [] }
  if (findings.length > 0) return { ...check, kind: 'failed' }
  if (openFork !== null) return { ...check, kind: 'notChecked', reason: `at the end, ${openFork}` }
  return { ...check, kind: compared > 0 ? 'passed' : 'notChecked' }
}

function agreementText({
  agreement: { findings, compared, openFork },
  endpoints,
}: ChainResult): string {
  if (findings.length > 0) return `FAILED: ${findings.join('; ')}`
  if (openFork !== null) return `unknown: at the end, ${openFork}`
  if (compared > 0) return `the same hashes at ${countText(compared)} heights`
  return `not compared: ${endpoints.length === 1 ? 'one endpoint' : 'no two endpoints showed a block'}`
}

/** Says how much of a funder's money was spent and refunded, or how to recover what was not. */
export function moneyText({ funder, wei, problem }: Money): string {
  const text = (amount: string): string => amountText(BigInt(amount))
  const left = wei === null ? 'an unknown sum' : text(wei.left)
  if (wei === null || problem !== null)
    return `NOT PAID BACK: ${left} of ${funder}, because ${problem}. To get it back, run shardnet load --chain evm --refund with the same key`
  return `${text(wei.spent)} spent, ${text(wei.refunded)} paid back to ${funder}, ${left} left with the senders`
}

/** The summary rows (label, text) of a run on an EVM or CometBFT chain; none for a testnet. */
export function chainRows({
  chain,
  steadyState,
}: LoadResult): readonly (readonly [string, string])[] {
  if (chain === undefined) return []
  const { kind, chainId, endpoints, quorum, finality, isFinal, gas, money } = chain
  const clients = [...new Set(endpoints.map(({ client }) => client))].join(', ')
  const word = isFinal ? 'final' : 'included, not final'
  const full = gas?.fullBlocksPerSecond ?? null
  const rows = {
    Chain: `${kind} ${chainId} (${clients}), a block every ${timeText(steadyState.blockIntervalMs)}`,
    Counted: `${word} (${finality}) at ${quorum} of ${endpoints.length} endpoints, polled every ${timeText(chain.pollMs)}`,
    Gas: gas && `${countText(gas.perSecond)}/s; ${baseFeeText(gas)}`,
    'Full blocks':
      gas === null || full === null || chain.isIdle
        ? null
        : `would hold ${rateText(full)}/s, ${countText(full * (gas.perTransaction ?? 0))} gas/s`,
    Agreement: agreementText(chain),
    Money: money && moneyText(money),
  }
  return Object.entries(rows).flatMap(([name, text]) => (text === null ? [] : [[name, text]]))
}
