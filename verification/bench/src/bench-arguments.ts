import { SHARDS_MAX, VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { InputError } from '@shardnet/cli'
import { usualShape } from './bench-testnet.ts'
import { type BenchName, benches, benchNames } from './benches.ts'
import type { BenchChoices, Shape } from './context.ts'
import { countOf, REPEAT_MAX, splitFlag } from './flag-values.ts'

/** What was typed after `npm run bench --`. */
export interface BenchArguments {
  readonly names: readonly BenchName[]
  readonly repeat: number
  /** File, `-` for standard output, or null for none. */
  readonly json: string | null
  readonly choices: BenchChoices
  readonly isHelp: boolean
}

const SECONDS_MAX = 86_400
/** Of `curves` and `peers`, which hold all transactions of a run in memory. */
const SIGNED_SECONDS_MAX = 120
const ACCOUNTS_MAX = 1_000_000
const FLAGS = '--repeat, --json, --micro, --warm-up, --window, --points or --help'

/** Text of `--help`. */
export const usage = `usage: npm run bench -- [NAME…] [--repeat N] [--json FILE]

Measures this machine; without names the usual benches, in some two minutes.

${benchNames.map((name) => `  ${name.padEnd(15)}${benches[name].text}`).join('\n')}

  --repeat N    turns of every bench; min, median and max are shown (default 1)
  --json FILE   writes the figures as docs/reference/bench.schema.json says; - is standard output
  --micro       the same as the name micro
  --warm-up SECONDS
                of peers (default 10) and curves (8; 12 for more than eight processes)
  --window SECONDS
                measured time of peers (default 15), curves (8 or 15) and soak (600)
  --points LIST
                of curves, each SHARDSxVALIDATORS or SHARDSxVALIDATORSxACCOUNTS
                (default 1x4,2x4,4x4,1x7,1x16,1x31,1x4x1000000)
  --against COMMIT
                compares with a commit instead; npm run bench -- --against --help
  --operator    rehearses the operator at scale instead; npm run bench -- --operator --help
`

/** @throws {InputError} with every problem at once. */
export function parseBenchArguments(words: readonly string[]): BenchArguments {
  const names: BenchName[] = []
  const problems: string[] = []
  const choices: { -readonly [Name in keyof BenchChoices]: BenchChoices[Name] } = {}
  let repeat = 1
  let json: string | null = null
  const rest = words.flatMap((word) => splitFlag(word))
  const next = (flag: string, most: number) => countOf(flag, rest.shift(), most, problems)
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--help') return { names, repeat, json, choices, isHelp: true }
    if (word === '--repeat') repeat = next(word, REPEAT_MAX)
    else if (word === '--json') json = fileOf(rest.shift(), problems)
    else if (word === '--micro') names.push('micro')
    else if (word === '--warm-up') choices.warmUpMs = 1_000 * next(word, SIGNED_SECONDS_MAX)
    else if (word === '--window') choices.windowMs = 1_000 * next(word, SECONDS_MAX)
    else if (word === '--points') choices.points = pointsOf(rest.shift(), problems)
    else if (isBench(word)) names.push(word)
    else problems.push(`${word}: expected ${word.startsWith('-') ? FLAGS : benchNames.join(', ')}`)
  }
  problems.push(...choiceProblems(names, choices))
  if (problems.length > 0) throw new InputError(problems)
  return { names, repeat, json, choices, isHelp: false }
}

/** A flag that no named bench reads would be ignored silently. */
function choiceProblems(names: readonly BenchName[], choices: BenchChoices): readonly string[] {
  const unread = (flag: string, value: unknown, readers: readonly BenchName[]) =>
    value === undefined || readers.some((name) => names.includes(name))
      ? []
      : [`${flag}: expected only with the name ${readers.join(' or ')}`]
  const seconds = (choices.windowMs ?? 0) / 1_000
  const signsBefore = names.includes('peers') || names.includes('curves')
  return [
    ...unread('--warm-up', choices.warmUpMs, ['peers', 'curves']),
    ...unread('--window', choices.windowMs, ['peers', 'curves', 'soak']),
    ...unread('--points', choices.points, ['curves']),
    ...(signsBefore && seconds > SIGNED_SECONDS_MAX
      ? [`--window: expected at most ${SIGNED_SECONDS_MAX} for peers and curves, got ${seconds}`]
      : []),
  ]
}

function isBench(word: string): word is BenchName {
  return benchNames.some((name) => name === word)
}

function pointsOf(list: string | undefined, problems: string[]): readonly Shape[] {
  return (list ?? '').split(',').flatMap((text) => {
    const [shards = 0, validators = 0, accounts = usualShape.accounts] = text.split('x').map(Number)
    const isRight =
      /^[1-9]\d*(?:x[1-9]\d*){1,2}$/.test(text) &&
      shards <= SHARDS_MAX &&
      validators >= usualShape.validators &&
      validators <= VALIDATORS_PER_SHARD_MAX &&
      accounts <= ACCOUNTS_MAX
    if (isRight) return [{ shards, validators, accounts }]
    const bounds = `1 to ${SHARDS_MAX} shards, ${usualShape.validators} to ${VALIDATORS_PER_SHARD_MAX} validators, 1 to ${ACCOUNTS_MAX} accounts`
    problems.push(
      `--points: expected points like 2x4,1x7x100000 (${bounds}), got ${text || 'nothing'}`,
    )
    return []
  })
}

function fileOf(text: string | undefined, problems: string[]): string | null {
  if (text !== undefined && (text === '-' || !text.startsWith('--')) && text !== '') return text
  problems.push(`--json: expected the name of a file, or -, got ${text ?? 'nothing'}`)
  return null
}
