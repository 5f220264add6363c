import type { Problem } from '@shardnet/node/config'
import {
  API_VERSION,
  checkDocument,
  type FaultPlan,
  hasProblems,
  parseFaults,
} from '@shardnet/operator/api'
import { chainsOf, problemsOfSelector } from '@shardnet/operator/plan'
import { flagProblem, InputError } from '../process/input-error.ts'
import { localPlace } from '../process/place.ts'
import { parseSettings, withSettings } from './fields.ts'
import { readTyped } from './typed-file.ts'
import { parseValidator, VALIDATOR_EXPECTED } from './typed-validator.ts'

/** The flags that describe a fault, as unparsed text. */
export interface FaultFlags {
  readonly name?: string
  readonly all?: boolean
  readonly shard?: string
  readonly chain?: string
  readonly validator?: string
  readonly role?: string
  readonly at?: string
  readonly for?: string
  readonly latency?: string
  readonly jitter?: string
  readonly share?: string
  readonly bytesPerSecond?: string
  readonly direction?: string
}

/** Finds the testnet that faults are for. */
export interface TestnetLookup {
  /**
   * The name of the testnet that is meant. Without any `typed`, it is the only one.
   * @param typed all that name it, such as an argument and `--name`.
   * @throws {InputError} when those differ, or it cannot be told which testnet is meant.
   */
  nameOf(...typed: readonly (string | undefined)[]): Promise<string>
  /** The network that serves, or else the one that the testnet's document asks for. */
  network(name: string): Promise<Layout>
}

interface Layout {
  readonly generation?: number
  readonly shards: number
  readonly evm?: { readonly chains: number; readonly chainId: number } | undefined
  readonly validatorsPerShard: number
}

/**
 * The shards that hold Ethereum chains at present, each given by its index or its chain id.
 * @param shards what was given as shards, which excludes chains.
 * @throws {InputError} which names `flag`.
 */
export function shardsOfChains(
  flag: string,
  typed: readonly unknown[],
  shards: unknown,
  network: Layout,
): number[] {
  const chains = chainsOf(network)
  const refuse = (expected: string): never => {
    throw new InputError([flagProblem(flag, expected, JSON.stringify(typed.join(',')))])
  }
  if (shards !== undefined) refuse('either chains or shards')
  const [first, last] = [chains[0], chains.at(-1)]
  if (first === undefined || last === undefined)
    return refuse('none, because the testnet runs no Ethereum chains')
  const expected = `indexes from 0 to ${last.index}, or ids from ${first.chainId} to ${last.chainId}`
  const shardOf = (text: string) =>
    chains.find(({ index, chainId }) => text === `${index}` || text === `${chainId}`)?.shard
  if (typed.length === 0) refuse(expected)
  return [...new Set(typed.map((each) => shardOf(String(each)) ?? refuse(expected)))]
}

/** The flag for each field of a Fault, so that errors name the flag. */
const flagOfField: Readonly<Record<string, string>> = {
  selector: 'VALIDATOR, --shard, --validator, --role or --all',
  all: '--all',
  shards: '--shard',
  validators: '--validator',
  role: '--role',
  at: '--at',
  for: '--for',
  latency: '--latency',
  jitter: '--jitter',
  share: '--share',
  bytesPerSecond: '--bytes-per-second',
  direction: '--direction',
}

/** What errors say was expected, for flags that are spelled differently from their fields. */
const expectationOfFlag: Readonly<Record<string, string>> = {
  selector: 'one of them, to select the validators, such as 0/1',
  all: 'either --all or VALIDATOR, --shard, --validator and --role: it selects every validator',
  role: 'one of proposer, minority',
  direction: 'one of both, outbound, inbound',
}

/** What errors say was expected of a flag that the action needs, and that is missing. */
const expectationOfMissing: Readonly<Record<string, string>> = {
  for: 'the duration of the fault, such as 30s',
  latency: 'the latency to add, such as 100ms',
  share: 'the share of messages to drop, such as 5%',
  bytesPerSecond: 'the limit of each link, such as 64Ki',
}

/** The values of `--role` and `--direction` as a Fault spells them. */
const valueOfWord: Readonly<Record<string, string>> = {
  proposer: 'Proposer',
  minority: 'FaultyMinority',
  both: 'Both',
  outbound: 'Outbound',
  inbound: 'Inbound',
}

/**
 * The faults that flags describe, and their testnet. A selector crosses shards with indexes, so
 * validators that are named one by one take a fault for each of their shards.
 * @param typed the VALIDATOR arguments, which add to those of `--validator`.
 * @throws {InputError} with every problem of the flags.
 */
export async function faultsOfFlags(
  testnets: TestnetLookup,
  action: string,
  typed: readonly string[],
  typedFlags: FaultFlags,
): Promise<{ readonly name: string; readonly faults: readonly FaultPlan[] }> {
  const given = typed.flatMap((text) => text.split(','))
  const parts = [...given, ...(typedFlags.validator?.split(',') ?? [])]
  const label = given.length > 0 ? 'VALIDATOR' : '--validator'
  const parsed = await Promise.all(parts.map((part) => parseValidator(localPlace(), part)))
  const wrong = given.filter((_, index) => parsed[index] === null)
  if (wrong.length > 0)
    throw new InputError(
      wrong.map((text) => flagProblem(label, VALIDATOR_EXPECTED, JSON.stringify(text))),
    )
  const named = parsed.filter((each) => each !== null)
  const name = await testnets.nameOf(typedFlags.name, ...named.map(({ testnet }) => testnet))
  const flags = await withShardsOfChains(typedFlags, testnets, name)
  if (named.length === 0) {
    const fault = faultOf(action, name, flags)
    const problems = problemsOfSelector(fault, (await layoutOf(testnets, name)).committees)
    if (problems.length > 0) throw flagErrorOf(problems)
    return { name, faults: [fault] }
  }
  const refuse = (flag: string, expected: string, got = parts.join(',')) =>
    new InputError([flagProblem(flag, expected, JSON.stringify(got))])
  if (named.length < parts.length)
    throw refuse('--validator', `either only indexes, or in every item ${VALIDATOR_EXPECTED}`)
  if (flags.shard !== undefined)
    throw refuse(
      flags.chain === undefined ? '--shard' : '--chain',
      `none when ${label} already names the shard`,
      flags.chain ?? flags.shard,
    )
  const { serving, committees, size } = await layoutOf(testnets, name)
  if (named.some(({ generation = serving }) => generation !== serving))
    throw refuse(label, `validators of the serving generation ${serving}`)
  const absent = named.findIndex(
    (each) => each.shard >= committees.length || each.validator >= size,
  )
  if (absent >= 0)
    throw refuse(
      label,
      `a shard below ${committees.length} and an index below ${size}`,
      parts[absent],
    )
  const faults = [...Map.groupBy(named, ({ shard }) => shard)].map(([shard, members]) => {
    const indexes = new Set(members.map(({ validator }) => validator))
    const selector = { shard: String(shard), validator: [...indexes].join(',') }
    return faultOf(action, name, { ...flags, ...selector })
  })
  return { name, faults }
}

/** The flags with the shards that `--chain` stands for. */
async function withShardsOfChains(flags: FaultFlags, testnets: TestnetLookup, name: string) {
  if (flags.chain === undefined) return flags
  const network = await testnets.network(name)
  const shards = shardsOfChains('--chain', flags.chain.split(','), flags.shard, network)
  return { ...flags, shard: shards.join(',') }
}

/** The Faults of a file, each with `--set` on top. @throws {InputError} with every problem. */
export function faultsOfFile(file: string, set: readonly string[] | undefined) {
  const problems: string[] = []
  const settings = parseSettings(set, ['Fault'], problems)
  const specs = parseFaults(readTyped(file), file).flatMap(
    ({ testnet, plan }) =>
      withSettings(faultDocument({ testnet, ...plan }), settings, problems)?.spec ?? [],
  )
  if (problems.length > 0) throw new InputError([...new Set(problems)])
  return specs.map(({ testnet, ...plan }) => ({ testnet, plan }))
}

/** The document of a fault that has no name of its own. */
export function faultDocument<Spec extends { readonly action: string }>(spec: Spec) {
  return { apiVersion: API_VERSION, kind: 'Fault', metadata: { name: spec.action }, spec } as const
}

/** The serving generation of a testnet, its committees, and the size of each. */
async function layoutOf(testnets: TestnetLookup, name: string) {
  const { generation, shards, validatorsPerShard: size } = await testnets.network(name)
  const committees = Array.from({ length: shards }, (_, shard) => ({ shard, size, proposer: null }))
  return { serving: generation, committees, size }
}

/** The error for problems of a Fault's fields, which names the flags that set them. */
function flagErrorOf(problems: readonly Problem[]): InputError {
  return new InputError(
    problems.map(({ path, expected, got }) => {
      const field = path.replace(/^(spec\.)?(selector\.)?/, '').replace(/\[\d+\]$/, '')
      const typed = field === 'selector' ? 'nothing' : field === 'all' ? 'both' : got
      const own = (got === 'nothing' ? expectationOfMissing : expectationOfFlag)[field]
      return flagProblem(flagOfField[field] ?? path, own ?? expected, typed)
    }),
  )
}

function faultOf(action: string, testnet: string, flags: FaultFlags): FaultPlan {
  const { role, direction } = flags
  const found = checkDocument(
    faultDocument({
      testnet,
      action,
      selector: {
        ...(flags.all === true ? { all: true } : {}),
        ...listField('shards', flags.shard),
        ...listField('validators', flags.validator),
        ...(role === undefined ? {} : { role: valueOfWord[role] ?? role }),
      },
      at: flags.at,
      for: flags.for,
      latency: flags.latency,
      jitter: flags.jitter,
      share: flags.share,
      bytesPerSecond: flags.bytesPerSecond,
      ...(direction === undefined ? {} : { direction: valueOfWord[direction] ?? direction }),
    }),
  )
  if (hasProblems(found)) throw flagErrorOf(found)
  if (found.kind !== 'Fault') throw new InputError(['a fault was expected'])
  const { testnet: _, ...plan } = found.spec
  return plan
}

/** Parses a comma-separated list of numbers. Other text is kept for the schema to reject. */
function listField(field: string, text: string | undefined): Readonly<Record<string, unknown>> {
  if (text === undefined) return {}
  const each = text.split(',').map((part) => (/^[0-9]{1,9}$/.test(part) ? Number(part) : part))
  return { [field]: each }
}
