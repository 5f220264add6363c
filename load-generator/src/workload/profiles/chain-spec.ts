import type { LoadFigures } from '../../result/result.ts'
import { z } from 'zod'
import { findChainKind } from '../../common/chain-kinds.ts'
import type { LoadProblem } from '../../common/network.ts'
import { applications, isApplicationName } from '../applications/table.ts'
import { Amount } from '../../common/amount.ts'

/** The maximum number of sender accounts in a load on an EVM chain. */
export const ACCOUNTS_MAX = 20_000
/** The maximum number of endpoint URLs that a load accepts for one chain. */
export const ENDPOINTS_MAX = 128

const applicationNames = Object.keys(applications).filter(isApplicationName)

/** The workload profiles that each kind of chain supports; the first is its default. */
export const chainProfiles = {
  evm: ['transfer', 'erc20', 'call', 'signed', 'none', ...applicationNames],
  cometbft: ['kvstore', 'signed', 'none'],
  driver: ['driver', 'none'],
} as const

function matching(pattern: RegExp, lengthMax: number, form: string) {
  const text = z.string().max(lengthMax)
  return text.regex(pattern, { error: `expected ${form}` }).meta({ patternErrorMessage: form })
}

function whole(min: number, max: number) {
  const error = `expected a whole number from ${min} to ${max}`
  return z.int({ error }).min(min, { error }).max(max, { error })
}

/** Schema of the settings of a load on a chain that is not shardnet's. It holds no secret. */
export const ChainSpec = z.strictObject({
  kind: matching(
    /^(evm|cometbft|.+\.m?[jt]s)$/,
    253,
    'evm, cometbft or the .js file of a driver',
  ).describe(
    'The RPC that the endpoints speak: evm, cometbft, or the JavaScript file of a driver. In a cluster that is a key of workloadConfigMap.',
  ),
  chainId: z
    .string()
    .min(1)
    .max(64)
    .optional()
    .describe(
      'The id that the endpoints must report; required unless they are a development chain on loopback.',
    ),
  finality: z
    .enum(['latest', 'safe', 'finalized'])
    .optional()
    .describe('EVM: the block tag up to which blocks count as committed; latest if left out.'),
  confirmations: whole(1, 1_000)
    .optional()
    .describe('EVM, in place of finality: blocks that must be built on a block before it counts.'),
  quorum: whole(1, ENDPOINTS_MAX)
    .optional()
    .describe('Number of endpoints that must report a block; f + 1 of 3f + 1 if left out.'),
  profile: z
    .enum([...chainProfiles.evm, 'kvstore', 'driver'])
    .optional()
    .describe(
      `The kind of transactions to send. EVM: transfer (if left out), ${chainProfiles.evm.slice(1).join(', ')}. CometBFT: kvstore (if left out), signed or none, which only watches blocks. A driver: driver (if left out) or none.`,
    ),
  contract: matching(/^0x[0-9a-fA-F]{40}$/, 42, 'an address: 0x and 40 hexadecimal digits')
    .optional()
    .describe('For profile call: the address of the contract.'),
  data: matching(/^0x([0-9a-fA-F]{2})*$/, 65_536, '0x and pairs of hexadecimal digits')
    .optional()
    .describe('For profile call: the ABI-encoded input.'),
  gas: whole(21_000, 2_000_000_000)
    .optional()
    .describe('EVM: the gas limit of each transaction of the load; estimated if left out.'),
  accounts: whole(1, ACCOUNTS_MAX)
    .optional()
    .describe(
      'Number of sender accounts; if left out, the transactions per block, from 10 to 2,000.',
    ),
  spendMax: Amount.optional().describe(
    'Maximum amount that the funder may spend; required unless the endpoints are a development chain on loopback.',
  ),
  feeCap: Amount.optional().describe(
    'Maximum fee per unit of gas; 32 times the base fee plus twice the tip if left out.',
  ),
  tip: Amount.optional().describe(
    'Priority fee per unit of gas; the node’s suggestion if left out.',
  ),
  extraFee: Amount.optional().describe(
    'Amount set aside for a transfer’s fees beside gas, such as a rollup’s for data; measured if left out.',
  ),
})
export type ChainSpec = z.infer<typeof ChainSpec>

/** Thrown when the settings of a load on another chain are invalid. No sender was paid. */
export class ChainInputError extends Error {
  override readonly name = 'ChainInputError'
  /**
   * The invalid inputs. A path is a {@link ChainSpec} field, or `endpoints`, `header`, `funder`,
   * `file` or `duration`.
   */
  readonly problems: readonly LoadProblem[]

  constructor(problems: readonly LoadProblem[]) {
    super(
      problems.map((each) => `${each.path}: expected ${each.expected}, got ${each.got}`).join('\n'),
    )
    this.problems = problems
  }

  static of(path: string, expected: string, got: string): ChainInputError {
    return new ChainInputError([{ path, expected, got }])
  }
}

/**
 * The encoded transactions that a load has left for a write after it, which may be sent more than
 * once; or `unsigned` if the chain's own source can make new ones.
 */
export type Spares =
  | readonly { readonly id: string; readonly wire: string; readonly bytes: number }[]
  | 'unsigned'

/** The inputs of a load that are kept out of {@link ChainSpec} because they may be secret. */
export interface ChainInputs {
  readonly endpoints: readonly string[]
  /** The endpoints' names in messages and results; by default their origins. */
  readonly names?: readonly string[]
  /**
   * Whether the run has started the nodes from one genesis, so that different first blocks are a
   * fork and no mistake, and their money is worth nothing.
   */
  readonly isOneNetwork?: boolean
  /**
   * Ends the faults and awaits the nodes' recovery, before a refund and before a driver's blocks
   * are read again. A funder pays for one of the spare transactions.
   */
  readonly afterLoad?: (figures: LoadFigures, spares: Spares) => Promise<unknown>
  /** HTTP headers for all endpoints, each as `Name: value`. */
  readonly headers?: readonly string[]
  /** The funder's private key, in hexadecimal. */
  readonly funder?: string | undefined
  /** The text of a file of signed transactions. */
  readonly file?: string | undefined
  /** The path of the driver that `kind` names, if that is not relative to this process. */
  readonly driverFile?: string | undefined
}

export function resolveChainProfile({
  kind,
  profile,
}: ChainSpec): NonNullable<ChainSpec['profile']> {
  return profile ?? chainProfiles[findChainKind(kind).name][0]
}

/** Whether the load signs with accounts that a funder has to pay. */
export function needsFunder({ kind, profile }: ChainSpec): boolean {
  return findChainKind(kind).isFunded && profile !== 'signed' && profile !== 'none'
}

/** Splits the text of a target file or Secret into URLs and header lines (`Name: value`). */
export function parseEndpointList(text = ''): { endpoints: string[]; headers: string[] } {
  const lines = text.split('\n').map((line) => line.trim())
  const headers = lines.filter((line) => /^[\w-]+:\s/.test(line))
  const endpoints = lines.flatMap((line) =>
    headers.includes(line) ? [] : (line.match(/\S+/g) ?? []),
  )
  return { endpoints, headers }
}

/** Parses `Name: value`. Returns null if the text is not a valid HTTP header. */
export function parseHttpHeader(text: string): readonly [name: string, value: string] | null {
  const [, name, value] = /^([\w-]+):[ \t]*([!-~][ -~]*)$/.exec(text.trim()) ?? []
  return name === undefined || value === undefined ? null : [name, value]
}

/**
 * Parses an endpoint given as an HTTP(S) URL, as `host:port`, or with `tcp://` as CometBFT writes
 * it; null for any other text.
 */
export function parseEndpointUrl(text: string): URL | null {
  const isBare = /^[^/]+:\d+(?:[/?]|$)/.test(text)
  const url = URL.parse(isBare ? `http://${text}` : text.replace(/^tcp:/i, 'http:'))
  if (url === null || !/^https?:$/.test(url.protocol)) return null
  try {
    decodeURIComponent(`${url.username}:${url.password}`)
    return url
  } catch {
    return null
  }
}

/**
 * Formats the part of an endpoint's URL that holds no token: scheme, host and port. A provider may
 * put one into a host's name too, so of an HTTPS host only the last two labels are shown.
 */
export function formatEndpointUrl({ origin }: URL): string {
  return origin.replace(/^https:\/\/.+(\.[^.]+\.[a-z][^.]*\.?)$/, 'https://…$1')
}

/**
 * Validates the settings of a load on another chain without contacting a node. No problem quotes a
 * secret part of a URL or a key.
 * @param spends false for a refund, which needs no `spendMax`.
 */
export function findChainProblems(
  spec: ChainSpec,
  inputs: ChainInputs,
  spends = true,
): LoadProblem[] {
  const { name, isFinal, isDriver } = findChainKind(spec.kind)
  const profile = resolveChainProfile(spec)
  if (!chainProfiles[name].some((each) => each === profile))
    return [{ path: 'profile', expected: `one of ${chainProfiles[name].join(', ')}`, got: profile }]
  const given = { ...spec, ...inputs }
  const urls = inputs.endpoints.map(parseEndpointUrl)
  const isRemote = urls.some((url) => url !== null && !isLoopbackUrl(url))
  const isFunded = needsFunder(spec)
  const needs = (applies: boolean, path: keyof typeof given, expected: string) =>
    applies && given[path] === undefined ? [{ path, expected, got: 'none' }] : []
  const refuses = (applies: boolean, paths: readonly (keyof typeof given)[], beside: string) =>
    paths
      .filter((path) => applies && given[path] !== undefined)
      .map((path) => ({ path, expected: `no value together with ${beside}`, got: 'one' }))
  return [
    ...findEndpointProblems(inputs.endpoints, spec),
    ...(inputs.headers ?? []).flatMap((text, index) =>
      parseHttpHeader(text) === null
        ? {
            path: 'header',
            expected: '"Name: value" in ASCII',
            got: `something else at position ${index + 1}`,
          }
        : [],
    ),
    ...(isRemote && !isDriver ? findMissingGuards(spec, spends, REMOTE) : []),
    ...needs(isFunded, 'funder', 'the private key of an account that pays for the load'),
    ...needs(profile === 'call', 'contract', 'the address of the contract to call'),
    ...needs(profile === 'signed', 'file', 'a file of signed transactions'),
    ...refuses(!isFunded, ['funder', 'accounts', 'spendMax'], `profile ${profile}`),
    ...refuses(!isFunded, ['feeCap', 'tip', 'extraFee', 'gas'], `profile ${profile}`),
    ...refuses(isApplicationName(profile), ['gas'], `profile ${profile}`),
    ...refuses(profile !== 'call', ['contract', 'data'], `profile ${profile}`),
    ...refuses(profile !== 'signed', ['file'], `profile ${profile}`),
    ...refuses(isFinal, ['finality', 'confirmations'], `${spec.kind}, whose blocks are final`),
    ...(isDriver && inputs.headers?.length
      ? [
          {
            path: 'header',
            expected: 'none with a driver, which makes its own requests',
            got: 'one',
          },
        ]
      : []),
    ...refuses(spec.finality !== undefined, ['confirmations'], 'a finality tag'),
  ]
}

const REMOTE = 'an endpoint is on another machine'
/** The default chain ids of geth --dev, and of anvil and Hardhat. */
const DEVELOPMENT_IDS = new Set(['1337', '31337'])
/** Matches the client versions of the nodes whose money is worth nothing under any chain id. */
const DEVELOPMENT_CLIENT = /^(?:anvil|HardhatNetwork|edr|shardnet)\//

/**
 * Lists the settings that a load with a funder lacks, given what its endpoints say they are. An
 * address on loopback proves nothing, since it may be a forwarded port or a real network's node.
 * @param spends false for a refund, which needs no `spendMax`.
 */
export function findMoneyProblems(
  spec: ChainSpec,
  identities: readonly { readonly chainId: string; readonly client: string }[],
  spends: boolean,
): LoadProblem[] {
  const real = identities.find(
    ({ chainId, client }) => !DEVELOPMENT_IDS.has(chainId) && !DEVELOPMENT_CLIENT.test(client),
  )
  if (real === undefined || !needsFunder(spec)) return []
  return findMissingGuards(spec, spends, `the money of chain ${real.chainId} may be real`)
}

/** Lists which of `chainId` and `spendMax` a load lacks that needs them for this reason. */
function findMissingGuards(spec: ChainSpec, spends: boolean, reason: string): LoadProblem[] {
  const needs = (path: 'chainId' | 'spendMax', what: string) =>
    spec[path] === undefined ? [{ path, expected: `${what}, since ${reason}`, got: 'none' }] : []
  return [
    ...needs('chainId', 'the id of the chain that you mean'),
    ...(spends && needsFunder(spec) ? needs('spendMax', 'an amount such as 10ether') : []),
  ]
}

function findEndpointProblems(texts: readonly string[], { quorum = 1 }: ChainSpec): LoadProblem[] {
  const urls = texts.map(parseEndpointUrl)
  const path = 'endpoints'
  const { length } = urls
  if (length === 0 || length > ENDPOINTS_MAX)
    return [{ path, expected: `1 to ${ENDPOINTS_MAX} URLs of nodes`, got: String(length) }]
  const problems = urls.flatMap((url, index) => {
    const expected = 'an HTTP URL such as http://10.0.0.7:8545 or https://host/path'
    if (url === null)
      return {
        path,
        expected,
        got: `${describeUrlFlaw(texts[index] ?? '')} at position ${index + 1}`,
      }
    const isNew = urls.findIndex((each) => each?.href === url.href) === index
    return isNew ? [] : { path, expected: 'each URL once', got: `${formatEndpointUrl(url)} again` }
  })
  const expected = `at most ${length}, the number of endpoints`
  return quorum > length
    ? [...problems, { path: 'quorum', expected, got: String(quorum) }]
    : problems
}

/** Describes why a text is not a valid endpoint, without quoting it, since it may be secret. */
function describeUrlFlaw(text: string): string {
  if (/^wss?:/i.test(text)) return 'a WebSocket URL (take the node’s HTTP port)'
  if (/^unix:|\.(?:ipc|sock)$/i.test(text)) return 'a socket file (take the node’s HTTP port)'
  const scheme = /^([a-z]{2,8}):\/\//i.exec(text)?.[1]
  if (scheme === undefined) return 'an address with neither scheme nor port'
  if (!/^(?:https?|tcp)$/i.test(scheme)) return `the scheme ${scheme}`
  return text.includes('@') ? 'an invalid URL (percent-encode its password)' : 'an invalid URL'
}

function isLoopbackUrl({ hostname }: URL): boolean {
  return /^(?:127(?:\.\d+){3}|0\.0\.0\.0|localhost|\[::1\])$/.test(hostname)
}
