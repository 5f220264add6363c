/** Words what was observed of transactions that did not commit, and of upgraded nodes. */
import { formatCount } from '../result/number-text.ts'
import type { ProgramResult } from '../result/program-shape.ts'
import type { LoadFigures } from '../result/result.ts'

const ANSWERS_SHOWN_MAX = 3
const REFUSAL_MEANINGS = new Map([
  ['DISK_LOW', 'short of disk space'],
  ['NOT_VOTING', 'the validator did not vote'],
  ['NONCE_USED', 'but the blocks do not show that another client used their nonces'],
])

/** Quotes the most frequent refusals that were the last answer to lost transactions. */
export function describeLastAnswers(
  lostByAnswer: LoadFigures['counts']['lostByAnswer'] = {},
): readonly string[] {
  return Object.entries(lostByAnswer)
    .sort(([, a], [, b]) => b - a)
    .slice(0, ANSWERS_SHOWN_MAX)
    .map(([answer, count]) => {
      const meaning = REFUSAL_MEANINGS.get(answer)
      const text = `The last answer to ${formatCount(count)} of the lost transactions was “${answer}”`
      return meaning === undefined ? text : `${text} (${meaning})`
    })
}

/** Describes at which block and how the validators stopped for their upgrades at a height. */
export function describeUpgradeStops(stops: ProgramResult['stops'] = []): readonly string[] {
  return [...Map.groupBy(stops, describeStop)].map(([text, group]) => {
    const names = group.map(({ validator }) => validator).join(', ')
    return `${group.length === 1 ? 'Validator' : 'Validators'} ${names} ${text}`
  })
}

function describeStop(stop: NonNullable<ProgramResult['stops']>[number]): string {
  const { atHeight, lastBlock, hasEnded } = stop
  if (hasEnded) return `ended at block ${lastBlock}, for the upgrade at block ${atHeight}`
  if (lastBlock === atHeight) return `stayed at block ${atHeight} until the upgrade sent SIGTERM`
  return `did not halt for the upgrade at block ${atHeight}, and ran on to block ${lastBlock}`
}
