import {
  type LargeScaleChoices,
  MACHINE_TYPES,
  planLargeScale,
  RATE_MAX,
  SAMPLE_SHARDS,
  WHOLE_VALIDATORS_MAX,
} from '@shardnet/large-scale/parts'
import {
  InputError,
  SHARDS_MAX,
  VALIDATORS_PER_SHARD_MAX,
  VALIDATORS_PER_SHARD_MIN,
} from '@shardnet/node/config'
import { InvalidArgumentError, Option } from 'commander'
import { integerIn, numberIn, parseText } from '../run/option-values.ts'
import type { LargeScaleTask } from './task.ts'

type Shape = Pick<LargeScaleChoices, 'shards' | 'size'>

/** The parsed flags of a large-scale simulation. Times are milliseconds. */
export interface LargeScaleOptions extends Pick<
  LargeScaleChoices,
  'seed' | 'rate' | 'entries' | 'routing' | 'machine' | 'cores'
> {
  readonly size?: Shape
  readonly whole?: number
  readonly search?: true
  readonly compare?: true
  readonly calibrate?: true
  readonly cross?: number
  readonly for?: number
  readonly warmup?: number
  readonly drain?: number
  readonly interval?: number
  readonly age?: number
  readonly delay?: number
  readonly uplink?: number
  readonly shared?: number
  readonly layout?: string
  readonly historical?: true
  readonly workers?: number
}

const MODES = ['search', 'compare'] as const
const TIME = { ms: 1, s: 1_000, m: 60_000 }
const seconds = (min: number) =>
  numberIn(`whole seconds from ${min}s to 60m`, [1_000 * min, 3_600_000, 1_000], TIME)
const milliseconds = (min: number) =>
  numberIn(`whole milliseconds from ${min}ms to 10s`, [min, 10_000, 1], TIME)
const cores = numberIn('cores from 0.01 to 1024', [0.01, 1_024])
const share = numberIn('a share from 0% to 100%', [0, 1], { '%': 0.01 })
const mbit = numberIn('Mbit/s from 1 to 100000', [1, 100_000])
const option = (flags: string, parse: (text: string) => unknown, help: string) =>
  new Option(flags, help).argParser(parse)

/** `--size` and the flags that need it. */
export function largeScaleOptions(): readonly Option[] {
  return [
    option('--size <SxN>', parseShape, 'measure one testnet of S shards of N validators'),
    option(
      '--whole <n>',
      integerIn(1, SHARDS_MAX),
      `shards that are simulated whole; the others are stand-ins (default all for up to ${WHOLE_VALIDATORS_MAX} validators, else ${SAMPLE_SHARDS})`,
    ),
    new Option('--search', 'find the highest rate that is carried, beginning with --rate'),
    new Option('--compare', 'run a sample and then all shards whole, and compare them').conflicts(
      'search',
    ),
    new Option(
      '--calibrate',
      "replay one member's inputs into a real validator, and compare their CPU time",
    ).conflicts([
      'search',
      'compare',
      'whole',
      'routing',
      'layout',
      'historical',
      'workers',
      'drain',
    ]),
    option('--rate <n>', integerIn(1, RATE_MAX), 'transfers a second (default 250 a shard)'),
    option('--cross <share>', share, 'transfers to another shard (default 50%, 0% for one shard)'),
    option('--for <time>', seconds(1), 'simulated duration of the load (default 60s)'),
    option('--warmup <time>', seconds(0), 'its unmeasured beginning (default a third)'),
    option('--drain <time>', seconds(0), 'longest wait for open transfers after it (default 60s)'),
    option(
      '--entries <n>',
      integerIn(1, VALIDATORS_PER_SHARD_MAX),
      'validators of a shard that clients send to (default as a real load up to 16, else 4 or what the rate needs)',
    ),
    option(
      '--interval <time>',
      milliseconds(1),
      'least time between blocks (default that of a genesis for up to 16 validators, else 2.5ms for each)',
    ),
    option(
      '--age <time>',
      milliseconds(1),
      'least age of a batch that is not full (default half the interval, at least 50ms)',
    ),
    option(
      '--delay <time>',
      milliseconds(0),
      'mean one-way delay (default 50ms; 0ms with --shared)',
    ),
    new Option('--routing <mode>', 'between shards; direct by default').choices(['direct', 'xor']),
    new Option(
      '--machine <name>',
      'by default t3.micro, with 2 cores and 5000 Mbit/s; its baseline has 0.2 and 64',
    ).choices(Object.keys(MACHINE_TYPES)),
    option('--cores <n>', cores, "cores of each validator, instead of the machine's"),
    option('--uplink <n>', mbit, "Mbit/s of each validator, instead of the machine's"),
    option('--shared <n>', cores, 'all validators share n cores, as under npm start').conflicts([
      'cores',
      'machine',
    ]),
    option('--layout <file>', parseText, 'estimate the cost on the machines of this Layout'),
    new Option('--historical', 'add the rate as counted in 2018, and the cost of a t3.micro each'),
    option(
      '--workers <n>',
      integerIn(1, 64),
      'threads (default one a core); they change no figure',
    ),
  ]
}

/**
 * Turns the flags into a plan; `command` is recorded in the result.
 * @throws InputError when flags contradict each other.
 */
export function largeScaleTaskOf(
  shape: Shape,
  options: LargeScaleOptions,
  command: string,
): LargeScaleTask {
  const plan = planLargeScale({
    ...options,
    ...shape,
    wholeShards:
      options.whole ??
      (options.calibrate && 1) ??
      (options.compare && Math.min(SAMPLE_SHARDS, shape.shards)),
    crossShare: options.cross,
    loadMs: options.for,
    warmUpMs: options.warmup,
    drainMs: options.drain,
    blockIntervalMs: options.interval,
    batchAgeMs: options.age,
    delayMs: options.delay,
    uplinkMbit: options.uplink,
    sharedCores: options.shared,
  })
  const problem = [
    plan.shards === 1 && plan.crossShare > 0 && '--cross: expected 0% for one shard',
    plan.entries > plan.size && `--entries: expected at most ${plan.size}, got ${plan.entries}`,
    plan.wholeShards > plan.shards &&
      `--whole: expected at most ${plan.shards}, got ${plan.wholeShards}`,
    plan.wholeShards < plan.shards &&
      plan.routing === 'xor' &&
      `--whole: expected all ${plan.shards} shards with --routing xor, got ${plan.wholeShards}`,
    plan.wholeShards === plan.shards &&
      options.compare === true &&
      `--compare: expected --whole below the ${plan.shards} shards`,
    plan.entries === plan.size &&
      options.calibrate === true &&
      `--entries: expected less than ${plan.size} with --calibrate, got ${plan.entries}${options.entries === undefined ? ' by default' : ''}: the recorded member has no clients`,
    plan.warmUpMs >= plan.loadMs && '--warmup: expected less than --for',
  ].find((line) => line !== false)
  if (problem !== undefined) throw new InputError([problem])
  const mode = MODES.find((name) => options[name]) ?? 'run'
  const { workers = null, layout = null, historical: isAs2018 = false } = options
  return { mode, plan, workers, layout, isAs2018, command }
}

function parseShape(text: string): Shape {
  const [, shards = 0, size = 0] = /^(\d+)x(\d+)$/.exec(text)?.map(Number) ?? []
  const isSize = size >= VALIDATORS_PER_SHARD_MIN && size <= VALIDATORS_PER_SHARD_MAX
  if (shards >= 1 && shards <= SHARDS_MAX && isSize) return { shards, size }
  throw new InvalidArgumentError(
    `Expected SHARDSxVALIDATORS, with 1 to ${SHARDS_MAX} shards of ${VALIDATORS_PER_SHARD_MIN} to ${VALIDATORS_PER_SHARD_MAX}.`,
  )
}
