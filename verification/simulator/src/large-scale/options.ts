import {
  SHARDS_MAX,
  VALIDATORS_PER_SHARD_MAX,
  VALIDATORS_PER_SHARD_MIN,
} from '@shardnet/node/config'
import { InputError } from '../run/input-error.ts'
import { MACHINE_TYPES } from './costs.ts'
import { planLargeScale, type LargeScaleChoices, type LargeScalePlan } from './plan.ts'

type Typed = Partial<LargeScaleChoices> & { readonly workers?: number; readonly layout?: string }

/** How the text behind a flag is read; null when it cannot be used. */
interface Flag {
  readonly expected: string
  read(text: string): Typed | null
}

/** A number within bounds, whose unit multiplies it. */
function numeric(
  field: keyof Typed,
  expected: string,
  [least, most, step]: readonly [least: number, most: number, step?: number],
  units: Readonly<Record<string, number>> = { '': 1 },
): Flag {
  const read = (text: string) => {
    const [, digits, unit = ''] = /^(\d{1,13}(?:\.\d{1,6})?)(ms|s|m|%|)$/.exec(text) ?? []
    const value = Number(digits) * (units[unit] ?? Number.NaN)
    const isInStep = step === undefined || value % step === 0
    return value >= least && value <= most && isInStep ? { [field]: value } : null
  }
  return { expected, read }
}

const whole = (field: keyof Typed, least: number, most: number) =>
  numeric(field, `a whole number from ${least} to ${most}`, [least, most, 1])
const TIME = { ms: 1, s: 1_000, m: 60_000 }
const seconds = (field: keyof Typed, least: number) =>
  numeric(field, `whole seconds from ${least}s to 60m`, [1_000 * least, 3_600_000, 1_000], TIME)
const milliseconds = (field: keyof Typed, least: number) =>
  numeric(field, `whole milliseconds from ${least}ms to 10s`, [least, 10_000, 1], TIME)
const cores = (field: keyof Typed) => numeric(field, 'cores from 0.01 to 1024', [0.01, 1_024])

const FLAGS: Readonly<Record<string, Flag>> = {
  '--size': {
    expected: `SHARDSxVALIDATORS, with 1 to ${SHARDS_MAX} shards of ${VALIDATORS_PER_SHARD_MIN} to ${VALIDATORS_PER_SHARD_MAX}`,
    read(text) {
      const [, shards = 0, size = 0] = /^(\d+)x(\d+)$/.exec(text)?.map(Number) ?? []
      const isSize = size >= VALIDATORS_PER_SHARD_MIN && size <= VALIDATORS_PER_SHARD_MAX
      return shards >= 1 && shards <= SHARDS_MAX && isSize ? { shards, size } : null
    },
  },
  '--rate': whole('rate', 1, 10_000_000),
  '--cross': numeric('crossShare', 'a share from 0% to 100%', [0, 1], { '%': 0.01 }),
  '--for': seconds('loadMs', 1),
  '--warmup': seconds('warmUpMs', 0),
  '--drain': seconds('drainMs', 0),
  '--entries': whole('entries', 1, VALIDATORS_PER_SHARD_MAX),
  '--interval': milliseconds('blockIntervalMs', 1),
  '--age': milliseconds('batchAgeMs', 1),
  '--delay': milliseconds('delayMs', 0),
  '--routing': {
    expected: 'direct or xor',
    read: (text) => (text === 'direct' || text === 'xor' ? { routing: text } : null),
  },
  '--machine': {
    expected: Object.keys(MACHINE_TYPES).join(' or '),
    read: (text) =>
      Object.hasOwn(MACHINE_TYPES, text) ? { machine: text as keyof typeof MACHINE_TYPES } : null,
  },
  '--cores': cores('cores'),
  '--uplink': numeric('uplinkMbit', 'Mbit/s from 1 to 100000', [1, 100_000]),
  '--shared': cores('sharedCores'),
  '--layout': { expected: 'a file', read: (text) => (text === '' ? null : { layout: text }) },
  '--seed': whole('seed', 0, 2 ** 40),
  '--workers': whole('workers', 1, 64),
}

/** What a large-scale simulation is asked to do; `json` as for every task. */
export interface LargeScaleArguments {
  readonly plan: LargeScalePlan
  readonly workers: number | null
  /** File of the Layout whose machines are priced. */
  readonly layout: string | null
  /** What to type to do it again. */
  readonly command: string
  readonly json: string | null
}

/** Takes flags and values as separate words. @throws InputError with every problem at once. */
export function parseSizeArguments(words: readonly string[]): LargeScaleArguments {
  const problems: string[] = []
  const typed: Typed = {}
  let json: string | null = null
  const rest = [...words]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const text = rest[0]?.startsWith('--') === false ? rest.shift() : undefined
    const flag = Object.hasOwn(FLAGS, word) ? FLAGS[word] : undefined
    const read = flag?.read(text ?? '') ?? null
    if (read !== null) Object.assign(typed, read)
    else if (flag) problems.push(`${word}: expected ${flag.expected}, got ${text ?? 'nothing'}`)
    else if (word !== '--json')
      problems.push(`${word}: expected one of the options that --help lists for --size`)
    else if (text === undefined || text === '')
      problems.push('--json: expected a value, got nothing')
    else json = text
  }
  const { shards, size, workers = null, layout = null } = typed
  if (shards === undefined || size === undefined) throw new InputError(problems)
  const plan = planLargeScale({ ...typed, shards, size })
  problems.push(...contradictionsOf(typed, plan))
  if (problems.length > 0) throw new InputError(problems)
  return { plan, workers, layout, command: `npm run sim -- ${words.join(' ')}`, json }
}

function contradictionsOf(typed: Typed, plan: LargeScalePlan): string[] {
  const hasOwnCores = typed.cores !== undefined || typed.machine !== undefined
  return [
    plan.shards === 1 && plan.crossShare > 0 && '--cross: expected 0% for one shard',
    plan.entries > plan.size && `--entries: expected at most ${plan.size}, got ${plan.entries}`,
    plan.warmUpMs >= plan.loadMs && '--warmup: expected less than --for',
    plan.sharedCores !== null && hasOwnCores && '--shared: not with --cores or --machine',
  ].filter((problem) => problem !== false)
}
