import { formatWei } from '../common/amount.ts'
import { formatCount, formatPercent, formatMs } from '../result/number-text.ts'
import type { BlockSample, ChainResult, EndpointLimit, Gas } from '../result/chain-shape.ts'
import type { Bottleneck } from '../result/resources-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import { meanOf } from './moments.ts'

const FULL_SHARE = 0.95
/** The minimum number of blocks and growth factor for a trend of the base fee. */
const TREND = { blocks: 5, factor: 1.02 }
/** The fractions at which full blocks, a rising fee or a full pool count as the bottleneck. */
const LIMITS = { fullBlocks: 0.8, raisingBlocks: 0.5, turnedAway: 0.02 }
/** A rate limit is the bottleneck if it paused requests for at least this share of a run. */
const PAUSED_SHARE = 0.02
/** A testnet's RPC node is the bottleneck if it lagged for at least this share of a run. */
const BEHIND_SHARE = 0.3
const SLOW_ANSWER_MS_MIN = 500

/**
 * Whether a block is at least 95 % full, or has no room for another of its average transactions.
 */
export function isBlockFull({
  used,
  limit,
  transactions,
}: Pick<BlockSample, 'used' | 'limit' | 'transactions'>): boolean {
  return transactions > 0 && (used >= FULL_SHARE * limit || limit - used < used / transactions)
}

/** Summarises the gas use and base fee of a run's blocks; null without blocks. */
export function summariseGas(
  blocks: readonly BlockSample[],
  blockMs: number | null,
  feeCapWei: number,
): Gas | null {
  const first = blocks[0]
  const last = blocks.at(-1)
  if (first === undefined || last === undefined || blockMs === null || blockMs <= 0) return null
  const mean = (of: (block: BlockSample) => number): number => meanOf(blocks.map(of))
  const used = mean((each) => each.used)
  const limit = mean((each) => each.limit)
  const transactions = mean((each) => each.transactions)
  const perTransaction =
    used > 0 && transactions > 0 ? Math.ceil(used / transactions - 0.001) : null
  // Unlike the usual interval, this one includes stalls.
  const spanMs = last.atMs - first.atMs
  const meanMs = spanMs > blockMs ? spanMs / (last.height - first.height) : blockMs
  return {
    perSecond: (used * 1_000) / meanMs,
    perTransaction,
    limit,
    usedShare: limit > 0 ? used / limit : 0,
    fullShare: mean((each) => Number(isBlockFull(each))),
    fullBlocksPerSecond: perTransaction && (Math.floor(limit / perTransaction) * 1_000) / blockMs,
    baseFee: analyseBaseFee(blocks, feeCapWei),
  }
}

/**
 * Finds the trend of the base fee. Under EIP-1559 the fee grows without bound while blocks are
 * fuller than their target on average. No RPC reports the target, but it lies below every block
 * that raised the fee. Growth alone proves nothing: a fee of a few wei, as on an idle chain, drifts
 * up by rounding.
 */
function analyseBaseFee(blocks: readonly BlockSample[], feeCapWei: number): Gas['baseFee'] {
  if (blocks.every(({ baseFee }) => baseFee === null)) return null
  const first = blocks[0]
  const last = blocks.at(-1)
  const firstWei = first?.baseFee ?? 0
  const lastWei = last?.nextBaseFee ?? last?.baseFee ?? 0
  const raising = blocks.filter(({ baseFee, nextBaseFee }) => (nextBaseFee ?? 0) > (baseFee ?? 0))
  const fillRatio = ({ used, limit }: BlockSample): number => used / limit
  const isAboveTarget = meanOf(blocks.map(fillRatio)) >= Math.min(...raising.map(fillRatio)) - 1e-9
  const isRising =
    blocks.length >= TREND.blocks && isAboveTarget && lastWei > TREND.factor * firstWei
  const isAtCap = blocks.some(({ baseFee }) => (baseFee ?? 0) > feeCapWei)
  const trend = isAtCap ? 'atCap' : isRising ? 'rising' : 'level'
  return { firstWei, lastWei, raisingShare: raising.length / blocks.length, trend }
}

/**
 * Describes the base fee's trend, as in `the base fee rises from 1gwei to 9gwei, with blocks 90 %
 * full`.
 */
export function describeBaseFee({ baseFee, usedShare }: Gas): string {
  if (baseFee === null) return 'there is no base fee'
  const from = formatWei(BigInt(Math.round(baseFee.firstWei)))
  const to = formatWei(BigInt(Math.round(baseFee.lastWei)))
  if (from === to && baseFee.trend === 'level')
    return `the base fee stays at ${from}, with blocks ${formatPercent(usedShare)} full`
  const verb = { level: 'goes', rising: 'rises', atCap: 'passes the fee cap on its way' }
  return `the base fee ${verb[baseFee.trend]} from ${from} to ${to}, with blocks ${formatPercent(usedShare)} full`
}

/**
 * Describes an endpoint's request limit: the calls that it rejected, its error message, and how the
 * generator adapted.
 */
export function describeEndpointLimit({
  endpoint,
  words,
  sends,
  reads,
  waitedMs,
}: EndpointLimit): string {
  const remedy =
    waitedMs > 0 ? `requests paused for ${formatMs(waitedMs)}` : 'batches were made smaller'
  return `${endpoint} turned away ${formatCount(sends)} sends and ${formatCount(reads)} reads (${words}), and ${remedy}`
}

type Load = Bottleneck['loads'][number]

/**
 * Finds the bottleneck of an EVM or CometBFT chain from the observations at its RPC. For a testnet
 * it also uses the validators' metrics, from which `result.bottleneck` was found.
 */
export function findChainBottleneck(result: LoadFigures, chain: ChainResult): Bottleneck {
  const { testnet } = chain
  const loads = [
    ...listRequestLimitLoads(result, chain),
    ...(testnet
      ? listTestnetLoads(result, chain, testnet.behindShare)
      : [...listGasLoads(chain), ...listNodeLoads(result, chain)]),
  ]
  const { generator, steadyState, counts } = result
  // A late generator is not to blame if the chain would have taken no more from a punctual one, or
  // if a full processor delayed it together with the validators.
  const isHeldUp = loads.some(
    ({ kind, load, limit }) =>
      ['requestLimit', 'gasLimit', 'pool', 'cpu'].includes(kind) && (load ?? 0) >= limit,
  )
  const isLate =
    generator.wasLimit && !generator.wasHeldBack && !isHeldUp && counts.unobserved === 0
  if (isLate && testnet && result.resources === null) {
    const text =
      'The load generator fell behind and no validator’s metrics could be read, so all of them may be short of CPU.'
    return { kind: 'unknown', text, loads }
  }
  if (isLate)
    return {
      kind: 'generator',
      text: `The load generator: ${generator.reasons.join('; ')}.`,
      loads,
    }
  const full = loads.find(({ kind, load, limit }) =>
    kind === 'baseFee' ? chain.gas?.baseFee?.trend !== 'level' : (load ?? 0) >= limit,
  )
  if (full !== undefined) {
    // If the RPC node lags on a saturated CPU, it needs a machine of its own, or a faster one.
    const lag = full.kind === 'cpu' && loads.find((each) => each.kind === 'rpc' && isAtLimit(each))
    return { kind: full.kind, text: `${full.text}.${lag ? ` ${lag.text}.` : ''}`, loads }
  }
  if (counts.unobserved > 0)
    return { kind: 'unknown', text: 'The outcome of some transactions was not observed.', loads }
  if (counts.committed === 0) return { kind: 'unknown', text: 'Nothing committed.', loads }
  if (!steadyState.causes.includes('backlogGrows') && counts.lost === 0)
    return {
      kind: 'none',
      text: testnet ? 'No resource was saturated.' : 'No bottleneck is visible to a client.',
      loads,
    }
  const why = counts.lostByAnswer
    ? 'The verdict quotes their last answers'
    : 'A client cannot see why'
  const text = `The nodes accepted more transactions than they put into blocks, which came every ${formatMs(steadyState.blockIntervalMs)}. ${why}.`
  return { kind: 'unknown', text, loads }
}

function isAtLimit({ load, limit }: Load): boolean {
  return (load ?? 0) >= limit
}

function listRequestLimitLoads({ window }: LoadFigures, { limits }: ChainResult): Load[] {
  return limits.map((each) => ({
    kind: 'requestLimit',
    load: Math.min(1, each.waitedMs / Math.max(1, window.toMs)),
    limit: PAUSED_SHARE,
    text: `A limit on requests: ${describeEndpointLimit(each)}`,
  }))
}

/**
 * Lists the resource loads of a testnet, the likeliest root cause first. The processor comes first,
 * since it slows the RPC node too, and the pool last, since any of the others fills it.
 */
function listTestnetLoads(
  result: LoadFigures,
  chain: ChainResult,
  behindShare: number | null,
): Load[] {
  const measured = result.bottleneck.loads
    .filter(({ kind }) => kind !== 'generator')
    .map((each) => {
      const name = each.kind === 'cpu' ? 'The processor' : 'The validators'
      return { ...each, text: `${name}: ${each.text}` }
    })
  const lag = `The RPC node, which executes every transaction again: it was more than a second behind the validators for ${formatPercent(behindShare ?? 0)} of the run`
  const node = listNodeLoads(result, chain)
  return [
    ...measured.filter(({ kind }) => kind === 'cpu'),
    { kind: 'rpc', load: behindShare, limit: BEHIND_SHARE, text: lag },
    ...node.filter(({ kind }) => kind === 'rpc'),
    ...listGasLoads(chain).filter(({ kind }) => kind === 'gasLimit'),
    ...measured.filter(({ kind }) => kind !== 'cpu'),
    ...node.filter(({ kind }) => kind === 'pool'),
  ]
}

function listGasLoads({ gas }: ChainResult): Load[] {
  if (gas === null) return []
  const text = `The gas limit: ${formatPercent(gas.fullShare)} of the blocks were full at ${formatCount(gas.limit)} gas`
  const limit: Load = { kind: 'gasLimit', load: gas.fullShare, limit: LIMITS.fullBlocks, text }
  if (gas.baseFee === null) return [limit]
  const fee = { load: gas.baseFee.raisingShare, text: describeBaseFee(gas).replace('the', 'The') }
  return [limit, { kind: 'baseFee', ...fee, limit: LIMITS.raisingBlocks }]
}

function listNodeLoads(
  { admission, counts, steadyState }: LoadFigures,
  chain: ChainResult,
): Load[] {
  const { dropped, answerP90Ms } = chain
  const slowMs = Math.max(SLOW_ANSWER_MS_MIN, steadyState.blockIntervalMs ?? 0)
  return [
    {
      kind: 'pool',
      load: Math.min(1, (admission.busy + dropped) / Math.max(1, counts.sent)),
      limit: LIMITS.turnedAway,
      text: `The transaction pool: it was full ${formatCount(admission.busy)} times, and dropped an accepted transaction ${formatCount(dropped)} times`,
    },
    {
      kind: 'rpc',
      load: answerP90Ms && answerP90Ms / slowMs,
      limit: 1,
      text: `${chain.testnet ? 'The RPC node' : 'The RPC'}: a tenth of the transactions waited more than ${formatMs(answerP90Ms)} for a free connection and an answer`,
    },
  ]
}
