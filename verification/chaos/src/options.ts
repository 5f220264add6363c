import { durationMs } from '@shardnet/load-generator/schema'
import { FaultPlan } from '@shardnet/operator/api'
import { Command, InvalidArgumentError, Option } from 'commander'
import { ATTACKS } from './attack/attack-result.ts'

const SCENARIOS = [
  'faults',
  ...ATTACKS,
  'hostile-contracts',
  'epochs',
  'moves',
  'deals',
  'slow-links',
] as const

/** The command line of `npm run chaos`, with its defaults filled in. */
export interface ChaosOptions {
  readonly scenario: (typeof SCENARIOS)[number]
  /** The minimum number of epochs of the scenario `epochs`. */
  readonly epochs: number
  readonly seed: number
  /** The minimum duration of the scenario `faults`, of `slow-links` or of an attack. */
  readonly lengthMs: number
  /** The file for the result as JSON; `-` is standard output. */
  readonly json: string | null
  /** Transactions per second, over all shards. */
  readonly rate: number
}

type Flags = Pick<ChaosOptions, 'scenario' | 'epochs'> &
  Partial<{ seed: number; for: number; rate: number; json: string }>

const SEED_MAX = 2 ** 31 - 1
const LENGTH_MS_MAX = 86_400_000

const EPILOGUE = `
Scenarios:
  faults             2 shards of 4; a seeded schedule injects process, network and disk faults
  hostile-clients    1 shard of 4; clients flood it with bad signatures, deep JSON and connections
  hostile-member     1 shard of 4; one validator is Byzantine and attacks the smallest disks
  hostile-contracts  1 shard of 4; the dearest programs fill every block, and a validator is killed
  epochs             2 shards of 4; logs are pruned, and validators lose their disks and rejoin
  moves              2 shards of 4 that reconfigure; all are killed at each step of a move
  deals              3 shards of 4; all are killed, and one shard is paused past the deadlines
  slow-links         1 shard of 4; long transactions nearly fill links of 50 ms and 20 Mbit/s

Exit codes: 0 clean, 1 violation (the folder is kept), 2 bad input, 3 the run does not count or
could not run.`

/**
 * Parses the arguments of `npm run chaos`.
 * @throws {CommanderError} after it printed the help (`exitCode` 0) or one line about bad input.
 */
export function parseOptions(words: readonly string[]): ChaosOptions {
  const flags = new Command('npm run chaos --')
    .description('Runs real validators under load and faults, then checks their files.')
    .addOption(new Option('--scenario <name>', 'what to run').choices(SCENARIOS).default('faults'))
    .option('--seed <n>', 'seed of schedule and load (default: random)', integerIn(0, SEED_MAX))
    .option(
      '--for <time>',
      'minimum duration of faults (default: 3m; less is the short form), of an attack or of slow-links (default: 45s; 1m for hostile-contracts)',
      parseDuration,
    )
    .option('--epochs <n>', 'minimum length of the scenario epochs', integerIn(1, 100_000), 1)
    .option(
      '--rate <n>',
      'transactions per second over all shards (default: 120; 400 in hostile-clients and hostile-member; 95 in slow-links)',
      integerIn(1, 2_000),
    )
    .option('--json <file>', 'also write the result as JSON; - is standard output')
    .addHelpText('after', EPILOGUE)
    .showSuggestionAfterError(false)
    .exitOverride()
    .parse(words, { from: 'user' })
    .opts<Flags>()
  const isAttack = ATTACKS.some((name) => name === flags.scenario)
  const isSlowLinks = flags.scenario === 'slow-links'
  const usualMs = flags.scenario === 'hostile-contracts' ? 60_000 : 180_000
  return {
    scenario: flags.scenario,
    epochs: flags.epochs,
    seed: flags.seed ?? Math.floor(Math.random() * SEED_MAX),
    lengthMs: flags.for ?? (isAttack || isSlowLinks ? 45_000 : usualMs),
    json: flags.json ?? null,
    rate: flags.rate ?? (isAttack ? 400 : isSlowLinks ? 95 : 120),
  }
}

function integerIn(min: number, max: number): (text: string) => number {
  return (text) => {
    const number = Number(text)
    if (/^[0-9]{1,10}$/.test(text) && number >= min && number <= max) return number
    throw new InvalidArgumentError(`Expected a whole number from ${min} to ${max}.`)
  }
}

/** Milliseconds of a duration as manifests write it, such as `90s` or `3m`. */
function parseDuration(text: string): number {
  const isDuration = FaultPlan.safeParse({ action: 'kill', for: text }).success
  const lengthMs = isDuration ? durationMs(text) : 0
  if (lengthMs > 0 && lengthMs <= LENGTH_MS_MAX) return lengthMs
  throw new InvalidArgumentError('Expected a duration up to 24h, such as 3m.')
}
