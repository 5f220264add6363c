import { InputError, tableText } from '@shardnet/cli'
import { SHARDS_MAX, VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { Command, InvalidArgumentError } from 'commander'
import { defaultSize } from './bench-testnet.ts'
import { type BenchName, benches, benchNames, defaultBenches } from './benches.ts'
import {
  type BenchOptions,
  type ContractsPart,
  contractsParts,
  type TestnetSize,
} from './context.ts'
import { type LightRowName, lightRowNames, lightRows } from './light/rows.ts'

/** A command line that measures this tree. */
export interface MeasureCommand {
  readonly kind: 'measure'
  readonly names: readonly BenchName[]
  readonly repeat: number
  readonly options: BenchOptions
  /** A file, or `-` for standard output. */
  readonly json: string | undefined
  readonly isRecorded: boolean
}

/** A command line that compares this tree with a commit. */
export interface AgainstCommand {
  readonly kind: 'against'
  readonly commit: string
  readonly bench: 'saturation' | 'latency'
  readonly pairs: number
  /** Transactions a second, for `latency`. */
  readonly rate: number
}

interface Flags {
  readonly repeat?: number
  readonly json?: string
  readonly record?: true
  readonly warmUp?: number
  readonly window?: number
  readonly points?: readonly TestnetSize[]
  readonly rows?: readonly LightRowName[]
  readonly parts?: readonly ContractsPart[]
  readonly rates?: readonly number[]
  readonly against?: string
  readonly rate?: number
}

/** Of `curves` and `peers`, which hold all transactions of a run in memory. */
const SIGNED_SECONDS_MAX = 120
const ACCOUNTS_MAX = 1_000_000
const RATE_MAX = 1_000_000
const FLAG_OF = {
  warmUpMs: '--warm-up',
  windowMs: '--window',
  points: '--points',
  rows: '--rows',
  parts: '--parts',
  rates: '--rates',
  against: '--against',
} as const satisfies Record<keyof BenchOptions, string>

/**
 * Parses the arguments of `npm run bench`.
 * @throws {CommanderError} for a malformed flag, and with exit code 0 after printing the help.
 * @throws {InputError} for an unknown bench, or flags that do not fit the named benches.
 */
export function parseCommand(args: readonly string[]): MeasureCommand | AgainstCommand {
  const program = createProgram().parse(args, { from: 'user' })
  const flags = program.opts<Flags>()
  const names = program.args.map(parseName)
  const hasBaseline = names.length > 0 && names.every((name) => reads(name, 'against'))
  if (flags.rate !== undefined && (flags.against === undefined || !names.includes('latency')))
    throw new InputError(['--rate: expected only with latency --against COMMIT'])
  if (flags.against === undefined || hasBaseline)
    return measureCommand(names.length > 0 ? names : defaultBenches, flags)
  const [bench = 'saturation'] = names
  if (names.length > 1 || (bench !== 'saturation' && bench !== 'latency'))
    throw new InputError([
      `--against: expected saturation or latency alone, or light and light-curve, got ${names.join(' ')}`,
    ])
  const { against: commit, repeat: pairs = 3, rate = 100, ...others } = flags
  const clashes = program.options.filter((option) => option.attributeName() in others)
  if (clashes.length > 0)
    throw new InputError(
      clashes.map(({ long }) => `${long}: expected none with ${bench} --against`),
    )
  return { kind: 'against', commit, bench, pairs, rate }
}

function reads(name: BenchName, option: keyof BenchOptions): boolean {
  return benches[name].options?.includes(option) ?? false
}

function createProgram(): Command {
  const list = tableText(benchNames.map((name) => [`  ${name}`, benches[name].summary]))
  const rows = tableText(lightRowNames.map((name) => [`  ${name}`, lightRows[name].label]))
  return new Command('npm run bench --')
    .description('Measures shardnet on this machine; see docs/how-to/benchmark.md.')
    .argument('[NAME...]', `benches (default: ${defaultBenches.join(' ')})`)
    .option(
      '--repeat <N>',
      'repetitions (default: 1; 2 for contracts; 3 for light and with --against)',
      wholeUpTo(100),
    )
    .option('--json <FILE>', 'also write the result to FILE; - is standard output', parseFile)
    .option('--record', 'save the named benches for docs/reference/benchmarks.md')
    .option(
      '--warm-up <SECONDS>',
      'peers, contracts, light, curves: unmeasured load',
      wholeUpTo(SIGNED_SECONDS_MAX),
    )
    .option(
      '--window <SECONDS>',
      `${benchNames.filter((name) => reads(name, 'windowMs')).join(', ')}: measured load`,
      wholeUpTo(86_400),
    )
    .option('--points <LIST>', 'curves: SHARDSxVALIDATORS[xACCOUNTS], with commas', parsePoints)
    .option('--rows <LIST>', 'light: only these rows, with commas', someOf(lightRowNames))
    .option(
      '--parts <LIST>',
      `contracts: only some of ${contractsParts.join(',')}`,
      someOf(contractsParts),
    )
    .option('--rates <LIST>', 'light-curve: transactions/s, with commas', parseRates)
    .option('--against <COMMIT>', 'saturation, latency, light: compare with a commit or a checkout')
    .option('--rate <N>', 'latency --against: transactions/s (default: 100)', wholeUpTo(RATE_MAX))
    .option('--operator', 'test the operator at scale instead; see --operator --help')
    .helpOption('--help', 'print this help')
    .addHelpText('after', `\nBenches:\n${list}\n\nRows of light:\n${rows}`)
    .configureOutput({ outputError: () => undefined })
    .showSuggestionAfterError(false)
    .exitOverride()
}

function measureCommand(names: readonly BenchName[], flags: Flags): MeasureCommand {
  const { json, record, warmUp, window, points, rows, parts, rates, against } = flags
  const repeat = flags.repeat ?? Math.max(...names.map((name) => benches[name].repeat ?? 1))
  const options: BenchOptions = {
    ...(warmUp === undefined ? {} : { warmUpMs: 1_000 * warmUp }),
    ...(window === undefined ? {} : { windowMs: 1_000 * window }),
    ...(points === undefined ? {} : { points }),
    ...(rows === undefined ? {} : { rows }),
    ...(parts === undefined ? {} : { parts }),
    ...(rates === undefined ? {} : { rates }),
    ...(against === undefined ? {} : { against }),
  }
  // A flag that no named bench reads would be ignored silently.
  // The keys of a constant object are what its type says.
  const problems = (Object.keys(FLAG_OF) as (keyof BenchOptions)[]).flatMap((option) => {
    const readers = benchNames.filter((name) => reads(name, option))
    return options[option] === undefined || readers.some((name) => names.includes(name))
      ? []
      : [`${FLAG_OF[option]}: expected only with ${readers.join(' or ')}`]
  })
  const signsBefore = names.includes('peers') || names.includes('curves')
  if (signsBefore && window !== undefined && window > SIGNED_SECONDS_MAX)
    problems.push(
      `--window: expected at most ${SIGNED_SECONDS_MAX} for peers and curves, got ${window}`,
    )
  if (record && (rows ?? parts) !== undefined)
    problems.push(
      `--record: expected all rows, because it replaces the table, got ${rows ? '--rows' : '--parts'}`,
    )
  if (problems.length > 0) throw new InputError(problems)
  return { kind: 'measure', names, repeat, options, json, isRecorded: record === true }
}

/** The command line that repeats one bench of a command. */
export function commandLineOf(name: BenchName, { repeat, options }: MeasureCommand): string {
  const flags = (benches[name].options ?? []).flatMap((option) => {
    const value = options[option]
    if (value === undefined) return []
    if (typeof value === 'object') return [`${FLAG_OF[option]} ${value.map(itemText).join(',')}`]
    return [`${FLAG_OF[option]} ${typeof value === 'number' ? value / 1_000 : value}`]
  })
  if (repeat !== (benches[name].repeat ?? 1)) flags.push(`--repeat ${repeat}`)
  return ['npm run bench --', name, ...flags].join(' ')
}

function itemText(item: TestnetSize | string | number): string {
  return typeof item === 'object' ? `${item.shards}x${item.validators}x${item.accounts}` : `${item}`
}

function parseName(text: string): BenchName {
  const name = benchNames.find((each) => each === text)
  if (name !== undefined) return name
  throw new InputError([`NAME: expected one of ${benchNames.join(', ')}, got ${text}`])
}

function wholeUpTo(max: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text)
    throw new InvalidArgumentError(`Expected a whole number from 1 to ${max}.`)
  }
}

/** Commander would take the next flag for the name of the file. */
function parseFile(text: string): string {
  if (text !== '' && !text.startsWith('--')) return text
  throw new InvalidArgumentError('Expected the name of a file, or -.')
}

function someOf<Name extends string>(names: readonly Name[]): (list: string) => readonly Name[] {
  return (list) =>
    list.split(',').map((text) => {
      const name = names.find((each) => each === text)
      if (name !== undefined) return name
      throw new InvalidArgumentError(`Expected some of ${names.join(',')}.`)
    })
}

function parseRates(list: string): readonly number[] {
  return [...new Set(list.split(',').map(wholeUpTo(RATE_MAX)))].sort((a, b) => a - b)
}

function parsePoints(list: string): readonly TestnetSize[] {
  return list.split(',').map((text) => {
    const [shards = 0, validators = 0, accounts = defaultSize.accounts] = text
      .split('x')
      .map(Number)
    const isValid =
      /^[1-9]\d*(?:x[1-9]\d*){1,2}$/.test(text) &&
      shards <= SHARDS_MAX &&
      validators >= defaultSize.validators &&
      validators <= VALIDATORS_PER_SHARD_MAX &&
      accounts <= ACCOUNTS_MAX
    if (isValid) return { shards, validators, accounts }
    throw new InvalidArgumentError(
      `Expected points like 2x4,1x7x100000: 1 to ${SHARDS_MAX} shards, ${defaultSize.validators} to ${VALIDATORS_PER_SHARD_MAX} validators, 1 to ${ACCOUNTS_MAX} accounts.`,
    )
  })
}
