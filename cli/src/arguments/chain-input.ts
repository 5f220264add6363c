import {
  parseEndpointList,
  ChainInputError,
  type ChainInputs,
  chainProfiles,
  ChainSpec,
  formatEndpointUrl,
  parseEndpointUrl,
  type LoadProblem,
  findChainKind,
  findChainProblems,
} from '@shardnet/load-generator/schema'
import type { LoadTest, Program } from '@shardnet/operator/api'
import { hasOwnWorkload } from '@shardnet/operator/plan'
import { basename, isAbsolute, join } from 'node:path'
import { type ChainFlags, formatFlagName } from './chain-flags.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { resolveUserPath } from '../process/place.ts'
import { readFileArgument, readTransactionsFile } from './typed-file.ts'

type Flags = ChainFlags & { readonly target?: readonly string[] }

const FLAG_OF_PATH: Readonly<Record<string, string>> = {
  kind: '--chain',
  endpoints: '--target',
  funder: '--key-file',
}
const DRIVER_BYTES_MAX = 1_000_000
const NUMBERS = new Set(['confirmations', 'quorum', 'gas', 'accounts'])
const SHARDNET_ONLY_FLAGS = ['name', 'crossShard', 'replay']
/** Longest invalid value that an error repeats. A longer one may be a misplaced private key. */
const SHOWN_LENGTH_MAX = 50

/** Formats a problem of a load on another chain as one line that names the flag to change. */
function formatChainProblem({ path, expected, got }: LoadProblem): string {
  return formatFlagProblem(FLAG_OF_PATH[path] ?? formatFlagName(path), expected, got)
}

/**
 * Awaits work on an EVM or CometBFT chain, and converts its `ChainInputError` to an `InputError`.
 * @throws {InputError} with a line for each problem that the chain's nodes revealed.
 */
export function convertChainInputErrors<T>(work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    if (!(error instanceof ChainInputError)) throw error
    throw new InputError(error.problems.map(formatChainProblem))
  })
}

/**
 * Reads the description of an EVM or CometBFT chain from `spec.chain`, the flags that override it,
 * and the files that the flags name.
 * @throws {InputError} with the problems that show without asking a node.
 */
export function readChainInput(
  flags: Flags,
  loadTest: LoadTest,
): { spec: ChainSpec; inputs: ChainInputs } {
  const problems = checkShardnetOnlyInput(flags, loadTest)
  const spec = parseSpec(flags, loadTest, problems)
  const listed = parseEndpointList(readSecret(flags.targetFile, '--target-file', problems))
  const funder = readSecret(flags.keyFile, '--key-file', problems)
  if (spec === null || problems.length > 0) throw new InputError(problems)
  const typed = flags.target?.flatMap((text) => text.split(','))
  const endpoints = [...(typed ?? loadTest.spec.chain?.endpoints ?? []), ...listed.endpoints]
  const file = flags.file === undefined ? undefined : readTransactionsFile(flags.file, '--file')
  const headers = [...(flags.header ?? []), ...listed.headers]
  const inputs = { endpoints, headers, funder, file, driverFile: resolveUserPath(spec.kind) }
  throwIfProblems(findChainProblems(spec, inputs, flags.refund !== true).map(formatChainProblem))
  if (flags.refund === true && funder === undefined)
    throwIfProblems([formatFlagProblem('--refund', '--chain evm and --key-file as well', 'no key')])
  return { spec, inputs }
}

/**
 * Reads the driver of a LoadTest's chain, or of its testnet's program, as the data of a ConfigMap.
 * Returns null if there is none, or the LoadTest names a ConfigMap itself.
 * @param folder that of the program's manifest.
 * @throws {InputError} if it cannot be read, or no ConfigMap holds it.
 */
export function packDriver({ spec }: LoadTest, program: Program | undefined, folder = '.') {
  const file = (spec.chain ?? program?.chain)?.kind
  if (!file || !findChainKind(file).isDriver || spec.workloadConfigMap !== undefined) return null
  const field = spec.chain ? 'spec.chain.kind' : 'spec.program.chain.kind'
  const bytes = Buffer.from(readFileArgument(isAbsolute(file) ? file : join(folder, file), field))
  const key = basename(file)
  if (bytes.length <= DRIVER_BYTES_MAX && /^[-.\w]+$/.test(key)) return { [key]: bytes }
  const expected = 'for a cluster a file below 1 MB, named with letters, digits and -._'
  throw new InputError([formatFlagProblem(field, expected, `${key} with ${bytes.length} bytes`)])
}

/** Hides API tokens in a command line: cuts each URL to its origin and each header to its name. */
export function redactTokens(
  words: readonly string[],
  { target = [], header = [] }: Flags,
): string[] {
  const redactUrl = (text: string): string => {
    const url = parseEndpointUrl(text)
    const shown = url === null ? '' : formatEndpointUrl(url)
    return url?.href === `${shown}/` ? text : `${shown}/…`
  }
  return words.map((word) => {
    const flag = /^--(?:target|header)=/.exec(word)?.[0] ?? ''
    const value = word.slice(flag.length)
    if (header.includes(value)) return `${flag}${value.split(':')[0]}: …`
    return target.includes(value) ? flag + value.split(',').map(redactUrl).join(',') : word
  })
}

function parseSpec(
  flags: Flags,
  { spec: { chain } }: LoadTest,
  problems: string[],
): ChainSpec | null {
  const typed = new Map(Object.entries({ ...chain, ...flags, kind: flags.chain ?? chain?.kind }))
  const fields = Object.keys(ChainSpec.shape).flatMap((name) => {
    const text = typed.get(name)
    if (typeof text !== 'string') return typeof text === 'number' ? [[name, text]] : []
    return [[name, NUMBERS.has(name) && /^\d+$/.test(text) ? Number(text) : text]]
  })
  const { data, error } = ChainSpec.safeParse(Object.fromEntries(fields))
  for (const issue of error?.issues ?? []) {
    const path = String(issue.path[0])
    const text = JSON.stringify(typed.get(path)) ?? 'none'
    const profiles = chainProfiles[findChainKind(flags.chain ?? chain?.kind ?? 'evm').name]
    const expected =
      issue.code === 'invalid_value'
        ? `one of ${(path === 'profile' ? profiles : issue.values).join(', ')}`
        : issue.message.replace(/^.*?expected /, '')
    const got = text.length > SHOWN_LENGTH_MAX ? `${text.length - 2} characters` : text
    problems.push(formatChainProblem({ path, expected, got }))
  }
  return data ?? null
}

/**
 * Checks that FILE is readable.
 * @throws {InputError} that omits the argument, which may be a key or a URL passed without its
 * flag.
 */
export function requireReadableFile(file: string | undefined): void {
  const problems: string[] = []
  readSecret(file, 'FILE', problems)
  throwIfProblems(problems)
}

/** Reads a file of secrets. A problem omits the file's name, which may be the secret itself. */
function readSecret(
  file: string | undefined,
  flag: string,
  problems: string[],
): string | undefined {
  try {
    return file === undefined ? undefined : readFileArgument(file, flag)
  } catch {
    problems.push(formatFlagProblem(flag, 'the name of a readable file, or -', 'something else'))
    return undefined
  }
}

function checkShardnetOnlyInput(flags: Flags, loadTest: LoadTest): string[] {
  const { spec } = loadTest
  const isOwn = hasOwnWorkload(loadTest)
  const typed = SHARDNET_ONLY_FLAGS.filter((name) => Object.hasOwn(flags, name)).map(formatFlagName)
  const names = [
    ...typed,
    ...(isOwn && typed.length === 0 ? ['spec.workload'] : []),
    ...(spec.faults.length > 0 ? ['spec.faults'] : []),
  ]
  return names.map((name) =>
    formatFlagProblem(name, 'none with --chain: it is for testnets of shardnet', 'one'),
  )
}
