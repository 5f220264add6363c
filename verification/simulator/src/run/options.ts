import { Command, CommanderError, Option } from 'commander'
import { InputError } from '@shardnet/node/config'
import { integerIn, parseText, SEED_MAX } from './option-values.ts'
import type { ReplayOptions } from './run-one.ts'
import {
  contractsReshardNumberOf,
  contractsSeedOf,
  reconfigureSeedAt,
  reshardSeedAt,
  rpcNodeSeedAt,
} from './seed-rule.ts'

/** What the command line asks the simulator to do. */
export type SimulatorTask =
  | { readonly kind: 'help'; readonly text: string }
  | {
      readonly kind: 'seeds' | 'twins'
      readonly first: number
      readonly count: number
      /** `first` and `count` are among the seeds that reshard. */
      readonly isReshardOnly?: true
    }
  | ({ readonly kind: 'seed'; readonly seed: number } & ReplayOptions)
  | ({ readonly kind: 'twin'; readonly index: number } & ReplayOptions)
  | {
      readonly kind: 'mutants'
      /** A part of the names of the seeded bugs to run; empty for all. */
      readonly only: string
      readonly seedsMax: number
      readonly isQuick: boolean
    }

interface Options {
  readonly seed?: number
  readonly seeds?: number
  readonly twins?: number
  readonly twin?: number
  readonly first?: number
  readonly reshard?: true
  readonly reconfigure?: true
  readonly contracts?: true
  readonly rpcNode?: true
  readonly trace?: true
  readonly without?: string
  readonly mutants?: true
  readonly only?: string
  readonly quick?: true
  readonly within?: number
  readonly json?: string
}

const SEEDS_DEFAULT = 1_000
const MUTANT_SEEDS_DEFAULT = 2_000

/** Options that have a meaning only beside one of some others. */
const NEEDS: Readonly<Record<string, readonly string[]>> = {
  trace: ['seed', 'twin'],
  without: ['seed', 'twin'],
  only: ['mutants'],
  quick: ['mutants'],
  within: ['mutants'],
}

const EXIT_CODES = `
Exit codes: 0 every invariant held, 1 one was violated or a seeded bug was not caught, 2 bad input,
3 the simulator itself failed, 130 interrupted.`

/**
 * Parses the arguments of `npm run sim`. `json` is a file, `-` for standard output, or null.
 * @throws InputError with one line that names the flag and what was expected.
 */
export function parseOptions(words: readonly string[]): {
  readonly task: SimulatorTask
  readonly json: string | null
} {
  let help = ''
  const command = createCommand()
    .exitOverride()
    .configureOutput({ writeOut: (text) => void (help += text), outputError: () => {} })
  try {
    command.parse(words, { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    if (error.exitCode === 0) return { task: { kind: 'help', text: help.trimEnd() }, json: null }
    throw new InputError([error.message.replace(/^error: /, '').replace('\n', ' ')])
  }
  const options = command.opts<Options>()
  for (const [name, others] of Object.entries(NEEDS))
    if (name in options && !others.some((other) => other in options))
      throw new InputError([`--${name}: needs --${others.join(' or --')}`])
  return { task: taskOf(options), json: options.json ?? null }
}

function createCommand(): Command {
  const command = new Command('npm run sim --')
    .description(
      'Runs whole testnets in one process, with a clock, a network and disks that a seed decides, and checks every invariant (verification/docs/testing.md).',
    )
    .addHelpText('after', EXIT_CODES)
  const add = (flags: string, help: string, parse: (text: string) => unknown, not: string[] = []) =>
    command.addOption(new Option(flags, help).argParser(parse).conflicts(not))
  const notRanges = ['seed', 'twin', 'mutants']
  const seeds = `run n seeds on all cores (default ${SEEDS_DEFAULT})`
  add('--seeds <n>', seeds, integerIn(1), ['twins', ...notRanges])
  add('--twins <n>', 'run n Twins scenarios on all cores', integerIn(1), notRanges)
  add('--first <n>', 'the first of those seeds or scenarios (default 1)', integerIn(0), notRanges)
  const reshard = 'run only seeds that reshard; --seeds and --first count among these'
  command.addOption(new Option('--reshard', reshard).conflicts(['twins', ...notRanges]))
  const reconfigure = 'run seeds whose validators move between shards; --first counts among these'
  command.addOption(
    new Option('--reconfigure', reconfigure).conflicts(['reshard', 'twins', ...notRanges]),
  )
  const contracts =
    'give the worlds of those seeds Ethereum chains, and clients that call contracts'
  command.addOption(new Option('--contracts', contracts).conflicts(['twins', ...notRanges]))
  const rpcNode = 'run seeds whose testnets have an RPC node; --first counts among these'
  const otherKinds = ['reshard', 'reconfigure', 'contracts', 'twins', ...notRanges]
  command.addOption(new Option('--rpc-node', rpcNode).conflicts(otherKinds))
  add('--seed <n>', 'run one seed', integerIn(0), ['twin'])
  add('--twin <n>', 'run one Twins scenario', integerIn(0))
  command.option('--trace', 'with --seed or --twin: print every event')
  const without =
    'with --seed or --twin: leave out the faults that a shrunk failure lists; with --seed also all variants of one, such as kill or partition'
  add('--without <list>', without, parseText)
  add('--json <file>', 'write the result as JSON; - is standard output', parseText)
  const mutants = new Option('--mutants', 'plant each seeded bug, and require that it is caught')
  command
    .optionsGroup('Seeded bugs:')
    .addOption(mutants.conflicts(['seed', 'twin']))
    .option('--only <text>', 'only those whose name contains the text', parseText)
    .option('--quick', 'leave out those that take hundreds of seeds')
    .option('--within <n>', `seeds for each bug (default ${MUTANT_SEEDS_DEFAULT})`, integerIn(1))
  return command
}

/** The first seed of a range, or with `--reshard` its number among the seeds that reshard. */
function firstOf({ first = 1, reshard, reconfigure, contracts, rpcNode }: Options): number {
  if (rpcNode) return rpcNodeSeedAt(first)
  if (reshard) return contracts ? contractsReshardNumberOf(first) : first
  const seed = reconfigure ? reconfigureSeedAt(first) : first
  return contracts ? contractsSeedOf(seed) : seed
}

function taskOf(options: Options): SimulatorTask {
  const { seed, twin, twins, seeds = SEEDS_DEFAULT } = options
  const first = firstOf(options)
  const replay = { isTraced: options.trace === true, without: options.without?.split(',') ?? [] }
  if (seed !== undefined) return { kind: 'seed', seed, ...replay }
  if (twin !== undefined) return { kind: 'twin', index: twin, ...replay }
  if (options.mutants) {
    const { only = '', within = MUTANT_SEEDS_DEFAULT, quick = false } = options
    return { kind: 'mutants', only, seedsMax: within, isQuick: quick }
  }
  const count = twins ?? seeds
  if (options.reshard) {
    if (options.first === 0 || reshardSeedAt(first + count - 1) > SEED_MAX)
      throw new InputError([`--first: expected a range from 1 whose seeds end by ${SEED_MAX}`])
    return { kind: 'seeds', first, count, isReshardOnly: true }
  }
  if (first + count - 1 > SEED_MAX)
    throw new InputError([`--first: expected a range that ends at ${SEED_MAX} or before`])
  return { kind: twins === undefined ? 'seeds' : 'twins', first, count }
}
