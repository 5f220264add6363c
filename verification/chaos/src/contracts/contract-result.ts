import type { CheckedFigures } from '../result.ts'

/** The highest median latency of payments under attack. */
const PAYMENT_MS_MAX = 10_000
/** The share of polls that must show a committing shard, since `unknown` may hide a stall. */
const COMMITTING_SHARE_MIN = 0.9

/** What was observed while `hostile-contracts` attacked. */
export interface ContractFacts {
  readonly attackMs: number
  /** How often each kind of attack had its effect. */
  readonly effects: Readonly<Record<string, number>>
  /** The shard's blocks, and those of them that had to defer a transaction. */
  readonly blocks: { readonly all: number; readonly full: number }
  /** How often the RPC node gave each state for the shard. */
  readonly shardStates: Readonly<Record<string, number>>
  /** The median time to commit of the payments that were sent meanwhile; null without any. */
  readonly paymentMs: number | null
  /** The honest client's transfers: all that were accepted, and those that landed meanwhile. */
  readonly transfers: { readonly accepted: number; readonly landed: number | null }
}

/** The violated figures, and the reasons why the run does not count. */
export function checkContracts(facts: ContractFacts) {
  const { effects, blocks, shardStates, paymentMs, transfers } = facts
  const violations = ['stalled', 'noQuorum']
    .filter((state) => state in shardStates)
    .map((state) => `the shard's state was ${state} in ${shardStates[state]} polls`)
  if (paymentMs === null) violations.push('no payment of the time of the attack was committed')
  else if (paymentMs > PAYMENT_MS_MAX)
    violations.push(`payments took a median of ${secondsOf(paymentMs)}, which is more than 10 s`)
  const missing = Object.keys(effects)
    .filter((name) => effects[name] === 0)
    .map((name) => `there were no ${name}`)
  if (2 * blocks.full < blocks.all) missing.push('fewer than half of the blocks were full')
  const polls = Object.values(shardStates).reduce((sum, count) => sum + count, 0)
  if ((shardStates['committing'] ?? 0) <= COMMITTING_SHARE_MIN * polls)
    missing.push('the shard was seen to commit in too few polls to rule out a stall')
  if (transfers.accepted === 0) missing.push('no honest transfer was accepted')
  return { violations, missing }
}

/** The observations as lines for the terminal. */
export function contractLines(facts: ContractFacts, checked: CheckedFigures): readonly string[] {
  const { attackMs, effects, blocks, shardStates, paymentMs, transfers } = facts
  const states = Object.entries(shardStates).map(([state, count]) => `${state} in ${count}`)
  return [
    `In ${secondsOf(attackMs)} the attacker caused:`,
    ...Object.entries(effects).map(([name, count]) => `${String(count).padStart(7)} ${name}`),
    `${blocks.full} of ${blocks.all} blocks were full. The shard was ${states.join(', ')} polls.`,
    `Payments: a median of ${secondsOf(paymentMs)} under attack; ${checked.acknowledged} acknowledged, ${checked.foundInFiles} found in the ${checked.blocks} blocks that were replayed.`,
    `Honest Ethereum transfers: ${transfers.accepted} accepted, of which ${transfers.landed ?? 'an unknown number'} landed under attack.`,
  ]
}

function secondsOf(ms: number | null): string {
  return ms === null ? '–' : `${(ms / 1_000).toFixed(1)} s`
}
