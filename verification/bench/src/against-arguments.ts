import { InputError } from '@shardnet/cli'
import { countOf, REPEAT_MAX, splitFlag } from './flag-values.ts'

/** What was typed after `npm run bench --` together with `--against`. */
export interface AgainstArguments {
  readonly commit: string
  readonly pairsMax: number
  readonly isAtOnce: boolean
  readonly isSaturated: boolean
  readonly isHalfLoad: boolean
  /** Transactions a second of `--half-load`; null for half of the commit's saturation. */
  readonly rate: number | null
}

const RATE_MAX = 1_000_000
const SWITCHES = ['--at-once', '--saturation', '--half-load']

/** @throws {InputError} with every problem at once. */
export function parseAgainstArguments(words: readonly string[]): AgainstArguments {
  const problems: string[] = []
  let commit = ''
  let pairsMax = 3
  let rate: number | null = null
  const rest = words.flatMap((word) => splitFlag(word))
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--against') commit = rest.shift() ?? ''
    else if (word === '--repeat') pairsMax = countOf(word, rest.shift(), REPEAT_MAX, problems)
    else if (word === '--rate') rate = countOf(word, rest.shift(), RATE_MAX, problems)
    else if (!SWITCHES.includes(word))
      problems.push(`${word}: expected --repeat, --rate, ${SWITCHES.join(', ')} or --help`)
  }
  const isAtOnce = words.includes('--at-once')
  const isSaturated = words.includes('--saturation')
  const isHalfLoad = words.includes('--half-load')
  if (isHalfLoad && (isAtOnce || isSaturated))
    problems.push('--half-load: expected without --at-once and --saturation')
  if (rate !== null && !isHalfLoad) problems.push('--rate: expected only with --half-load')
  if (problems.length > 0) throw new InputError(problems)
  return { commit, pairsMax, isAtOnce, isSaturated, isHalfLoad, rate }
}
