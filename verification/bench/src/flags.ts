import { InputError, formatColumns } from '@shardnet/cli'
import { Command, InvalidArgumentError } from 'commander'
import { type BenchName, benches, benchNames, defaultBenches } from './benches.ts'
import { type BenchOptions, type ContractsPart, contractsParts } from './context.ts'
import { type LightRowName, lightRowNames, lightRows } from './light/rows.ts'
import { questions } from './questions.ts'
import { benchSections } from './sections.ts'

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

/** A command line that compares the peak throughput of this tree with a commit. */
export interface AgainstCommand {
  readonly kind: 'against'
  readonly commit: string
  readonly pairs: number
}

/** A command line that runs and records these questions of the benchmarks page. */
export interface PageCommand {
  readonly kind: 'page'
  readonly names: readonly string[]
}

interface Flags {
  readonly repeat?: number
  readonly json?: string
  readonly record?: true
  readonly page?: true
  readonly warmUp?: number
  readonly window?: number
  readonly rows?: readonly LightRowName[]
  readonly parts?: readonly ContractsPart[]
  readonly accounts?: readonly number[]
  readonly against?: string
}

/** Of `peers`, which holds all transactions of a run in memory. */
const SIGNED_SECONDS_MAX = 120
const FLAG_OF = {
  warmUpMs: '--warm-up',
  windowMs: '--window',
  rows: '--rows',
  parts: '--parts',
  accounts: '--accounts',
  against: '--against',
} as const satisfies Record<keyof BenchOptions, string>

/**
 * Parses the arguments of `npm run bench`.
 * @throws {CommanderError} for a malformed flag, and with exit code 0 after printing the help.
 * @throws {InputError} for an unknown bench, or flags that do not fit the named benches.
 */
export function parseCommand(
  args: readonly string[],
): MeasureCommand | AgainstCommand | PageCommand {
  const program = createProgram().parse(args, { from: 'user' })
  const flags = program.opts<Flags>()
  const refuseOthers = (purpose: string, allowed: readonly (keyof Flags)[]): void => {
    const clashes = program.options.filter((option) => {
      const name = option.attributeName()
      return name in flags && !allowed.some((each) => each === name)
    })
    if (clashes.length > 0)
      throw new InputError(clashes.map(({ long }) => `${long}: expected none with ${purpose}`))
  }
  if (flags.page) {
    refuseOthers('--page', ['page'])
    const all = questions.map(({ name }) => name)
    const names = program.args.map((text) => parseName(all, text))
    return { kind: 'page', names: names.length > 0 ? names : all }
  }
  const names = program.args.map((text) => parseName(benchNames, text))
  if (flags.against === undefined || ['light', 'resharding'].includes(names.join()))
    return measureCommand(names.length > 0 ? names : defaultBenches, flags)
  if (names.some((name) => name !== 'saturation'))
    throw new InputError([
      `--against: expected saturation, light or resharding alone, got ${names.join(' ')}`,
    ])
  refuseOthers('saturation --against', ['against', 'repeat'])
  return { kind: 'against', commit: flags.against, pairs: flags.repeat ?? 6 }
}

function reads(name: BenchName, option: keyof BenchOptions): boolean {
  return benches[name].options?.includes(option) ?? false
}

function createProgram(): Command {
  const list = formatColumns(benchNames.map((name) => [`  ${name}`, benches[name].summary]))
  const rows = formatColumns(lightRowNames.map((name) => [`  ${name}`, lightRows[name].label]))
  const page = formatColumns(questions.map(({ name, heading }) => [`  ${name}`, heading]))
  return new Command('npm run bench --')
    .description('Measures shardnet on this machine; see verification/docs/benchmark.md.')
    .argument('[NAME...]', `benches (default: ${defaultBenches.join(' ')})`)
    .option(
      '--repeat <N>',
      'repetitions (default: 1; 2 for contracts and client; 3 for light; 6 for saturation --against)',
      wholeUpTo(100),
    )
    .option('--json <FILE>', 'also write the result to FILE; - is standard output', parseFile)
    .option('--record', 'save the named benches for verification/docs/parts.md')
    .option(
      '--warm-up <SECONDS>',
      `${benchNames.filter((name) => reads(name, 'warmUpMs')).join(', ')}: unmeasured load`,
      wholeUpTo(SIGNED_SECONDS_MAX),
    )
    .option(
      '--window <SECONDS>',
      `${benchNames.filter((name) => reads(name, 'windowMs')).join(', ')}: measured load`,
      wholeUpTo(86_400),
    )
    .option('--rows <LIST>', 'light: only these rows, with commas', someOf(lightRowNames))
    .option(
      '--parts <LIST>',
      `contracts: only some of ${contractsParts.join(',')}`,
      someOf(contractsParts),
    )
    .option(
      '--accounts <LIST>',
      'resharding: sizes of the ledger (default: 10000,500000)',
      (list) => list.split(',').map(wholeUpTo(1_000_000)),
    )
    .option(
      '--against <COMMIT>',
      'saturation, light, resharding: compare with a commit or a checkout',
    )
    .option('--page', 'run and record the benchmarks page instead, or the sections named')
    .option('--operator', 'test the operator at scale instead; see --operator --help')
    .helpOption('--help', 'print this help')
    .addHelpText(
      'after',
      `\nBenches:\n${list}\n\nRows of light:\n${rows}\n\nSections of --page:\n${page}`,
    )
    .configureOutput({ outputError: () => undefined })
    .showSuggestionAfterError(false)
    .exitOverride()
}

function measureCommand(names: readonly BenchName[], flags: Flags): MeasureCommand {
  const { json, record, warmUp, window, rows, parts, accounts, against } = flags
  const repeat = flags.repeat ?? Math.max(...names.map((name) => benches[name].repeat ?? 1))
  const options: BenchOptions = {
    ...(warmUp === undefined ? {} : { warmUpMs: 1_000 * warmUp }),
    ...(window === undefined ? {} : { windowMs: 1_000 * window }),
    ...(rows === undefined ? {} : { rows }),
    ...(parts === undefined ? {} : { parts }),
    ...(accounts === undefined ? {} : { accounts }),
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
  if (names.includes('peers') && window !== undefined && window > SIGNED_SECONDS_MAX)
    problems.push(`--window: expected at most ${SIGNED_SECONDS_MAX} for peers, got ${window}`)
  const recordable = new Set(
    benchSections.flatMap(({ name, bench = name, shown }) => (shown ? bench : [])),
  )
  if (record && !names.every((name) => recordable.has(name)))
    problems.push(
      `--record: expected some of ${[...recordable].join(', ')}, got ${names.join(' ')}`,
    )
  if (record && parts !== undefined)
    problems.push('--record: expected all parts, because it replaces the table, got --parts')
  if (problems.length > 0) throw new InputError(problems)
  return { kind: 'measure', names, repeat, options, json, isRecorded: record === true }
}

/** The command line that repeats one bench of a command. */
export function commandLineOf(name: BenchName, { repeat, options }: MeasureCommand): string {
  const flags = (benches[name].options ?? []).flatMap((option) => {
    const value = options[option]
    if (value === undefined) return []
    if (typeof value === 'object') return [`${FLAG_OF[option]} ${value.join(',')}`]
    return [`${FLAG_OF[option]} ${typeof value === 'number' ? value / 1_000 : value}`]
  })
  if (repeat !== (benches[name].repeat ?? 1)) flags.push(`--repeat ${repeat}`)
  return ['npm run bench --', name, ...flags].join(' ')
}

function parseName<Name extends string>(names: readonly Name[], text: string): Name {
  const name = names.find((each) => each === text)
  if (name !== undefined) return name
  throw new InputError([`NAME: expected one of ${names.join(', ')}, got ${text}`])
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
