import { must } from '@shardnet/protocol/primitives'
import { randomBytes } from 'node:crypto'
import { awaitEndpointAgreement } from '../drivers/chain/catch-up.ts'
import type { Chain, Source } from '../drivers/chain/chain.ts'
import { runInterruptibly, type Network, buildChainNetwork } from '../drivers/chain/network.ts'
import {
  createSignedTransactionSource,
  parseSignedFile,
  takeSpares,
} from '../drivers/chain/signed-file.ts'
import type { Prices } from '../drivers/evm/plan.ts'
import type { Senders } from '../drivers/evm/senders.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import type { Money } from '../result/chain-shape.ts'
import { describeFunderMoney } from '../verdict/chain-text.ts'
import type { LoadFigures } from '../result/result.ts'
import { applications, isApplicationName } from '../workload/applications/table.ts'
import { formatWei } from '../common/amount.ts'
import { type ChainTarget, describeBlockTiming, withConnectedChain } from './connect.ts'
import { openChain } from './open-chain.ts'
import { type ChainLoadOptions, runChainLoadOrSearch, type ChainSession } from './session.ts'
import {
  mustHaveEnoughTransactions,
  mustSpanEnoughBlocks,
  fitSearchToChain,
  buildTrialArrivals,
  computeLoadVolume,
} from './sizing.ts'
import {
  ChainInputError,
  type ChainInputs,
  type ChainSpec,
  findChainProblems,
} from '../workload/profiles/chain-spec.ts'
import { ALONE, shareSendingPlans, type GeneratorTeam } from './team.ts'

/** The time allowed for a fork to heal that may have begun with the last block of a run. */
const YOUNG_FORK_MS = 15_000

/** The source of a load that only watches. */
const NO_SOURCE: Source = { begin: async () => null, next: () => null, giveBack: () => undefined }

const loadEvm = () => import('../drivers/evm/index.ts')

/**
 * Loads a running chain, by a schedule or as a search, and counts from its blocks.
 * With a funder it pays senders first, and refunds their remaining money, also after an aborted
 * `signal` or an error. The figures have `chain`, and no key or part of a URL after the port.
 * @throws {ChainInputError} before any sender is paid; {LoadError} when the chain does not
 * answer or takes no payment.
 */
export async function runChainLoad(options: ChainLoadOptions): Promise<LoadFigures> {
  const result = await runChainLoadShare(options, ALONE)
  return must(result, 'the first generator has the figures')
}

/**
 * Runs one generator's part of {@link runChainLoad}. Returns the figures in the first generator,
 * and null in the others.
 */
export async function runChainLoadShare(
  options: ChainLoadOptions,
  team: GeneratorTeam,
): Promise<LoadFigures | null> {
  const { spec, inputs } = options
  mustBeValid(options, true)
  if (spec.profile === 'none' && options.search !== null)
    throw ChainInputError.of('profile', 'one that sends something in a search', 'none')
  const { chain } = await openChain(spec, inputs)
  const signal = AbortSignal.any([options.signal, ...(chain.broken ? [chain.broken] : [])])
  try {
    return await runOnChain({ ...options, signal }, chain, team)
  } finally {
    chain.close?.()
    // Whatever a run has found with a broken driver is void.
    chain.broken?.throwIfAborted()
  }
}

async function runOnChain(options: ChainLoadOptions, chain: Chain, team: GeneratorTeam) {
  const { inputs, arrivals, criteria, seed } = options
  const signed = inputs.file === undefined ? null : parseSignedFile(inputs.file, chain)
  const secret =
    inputs.funder === undefined ? null : (await loadEvm()).parsePrivateKey(inputs.funder)
  const run = async (network: Network) => {
    if (options.search === null) mustSpanEnoughBlocks(arrivals, criteria, network)
    if (secret !== null)
      return addLastingFork(await runFunded(options, network, secret, team), network, inputs)
    const search = options.search && fitSearchToChain(options.search, network)
    if (signed !== null)
      mustHaveEnoughTransactions(
        signed.length,
        search === null ? arrivals : buildTrialArrivals(search.rateMin, search),
        seed,
      )
    const source =
      signed === null
        ? (chain.openSource?.(team.share) ?? NO_SOURCE)
        : createSignedTransactionSource(signed)
    await team.rendezvous.present()
    const session = { network, source, senders: null }
    const measured = await runChainLoadOrSearch(options, session, search, team)
    const result = await addLastingFork(measured, network, inputs)
    if (result === null) return null
    const unsigned = options.spec.profile === 'none' ? [] : 'unsigned'
    await inputs.afterLoad?.(result, signed ? await takeSpares(source, options.signal) : unsigned)
    return addReview(result, network, options)
  }
  return withConnectedChain(options, chain, run, team.share)
}

/** Adds to a run's figures what its chain finds when it looks back on the load. */
async function addReview(
  result: LoadFigures,
  { chain, endpoints }: Network,
  { signal }: ChainLoadOptions,
) {
  if (!result.chain || result.interrupted || chain.review === undefined) return result
  if (result.chain.agreement.findings.length > 0) return result
  const { findings, deviations, extent } = await chain.review(endpoints, result, signal)
  const agreement = { ...result.chain.agreement, findings: [...findings] }
  const notes = deviations.map((text) => {
    return { kind: 'note', atMs: result.elapsedMs, text, deviation: true } as const
  })
  return {
    ...result,
    events: [...result.events, ...notes],
    interrupted: signal.aborted,
    chain: { ...result.chain, agreement, review: extent },
  }
}

/**
 * Adds to a run's figures a fork between the chain's endpoints that outlasts the run, if there is
 * one. The run compares only new blocks, and so misses a node that has stayed on an older one. A
 * fork that is not final has had the minute after the last send to heal, and the nodes of
 * `spec.program` get their own time for that.
 */
async function addLastingFork(result: LoadFigures | null, network: Network, inputs: ChainInputs) {
  const { isFinal, endpoints } = network
  if (!result?.chain || result.interrupted || endpoints.length === 1) return result
  if (!isFinal && (result.chain.agreement.openFork === null || inputs.isOneNetwork)) return result
  const untilMs = performance.now() + (isFinal ? 0 : YOUNG_FORK_MS)
  const { fork } = await awaitEndpointAgreement(network, {
    isFinal,
    heightFor: (highest) => highest,
    mayWait: async () => performance.now() < untilMs,
  })
  if (fork === null) return result
  const agreement = { ...result.chain.agreement, findings: [fork] }
  return { ...result, chain: { ...result.chain, agreement } }
}

/**
 * Returns the remaining money of earlier loads' senders on an EVM chain to the funder, as after a
 * crash.
 * @throws as {@link runChainLoad}.
 */
export async function refundSenders(target: ChainTarget): Promise<Money | null> {
  mustBeValid(target, false)
  const { evmChain, Funder, Key, parsePrivateKey } = await loadEvm()
  const secret = parsePrivateKey(target.inputs.funder ?? '')
  return withConnectedChain({ ...target, isRefund: true }, evmChain, async (network) => {
    const key = new Key(secret, Number(network.chainId))
    const funder = new Funder(network, key, target.spec, target.say)
    await runInterruptibly(network, target.signal, () => funder.findSenders(target.signal))
    return funder.refund()
  })
}

/**
 * Generates the private key and address of a funder on an EVM chain, for a genesis that is yet to
 * be written.
 */
export async function generateFunderKey(): Promise<{
  readonly secret: string
  readonly address: string
}> {
  const { Key } = await loadEvm()
  const secret = randomBytes(32)
  return { secret: secret.toString('hex'), address: new Key(secret, 1).address }
}

function mustBeValid({ spec, inputs }: ChainTarget, spends: boolean): void {
  const problems = findChainProblems(spec, inputs, spends)
  if (problems.length > 0) throw new ChainInputError(problems)
}

async function runFunded(
  options: ChainLoadOptions,
  found: Network,
  secret: Uint8Array,
  team: GeneratorTeam,
) {
  const { spec, arrivals, criteria, signal, say } = options
  const { afterLoad } = options.inputs
  const evm = await loadEvm()
  const key = new evm.Key(secret, Number(found.chainId))
  if (team.share.index > 0) {
    const plan = must((await shareSendingPlans(team, []))[0], 'the first generator has a plan')
    const network = buildChainNetwork({ ...found, ...plan.timing }, spec)
    const source = new evm.Senders(network, key, plan, team.share)
    return runChainLoadOrSearch(options, await createSession(spec, network, source), null, team)
  }
  const planFunding = (prices: Prices, network: Network) => {
    const search =
      options.search && fitSearchToChain(options.search, network, estimateCapacity(prices, network))
    const volume = computeLoadVolume(arrivals, search, team.share.of)
    const budget = evm.computeFundingBudget(
      prices,
      { ...volume, hasSpare: afterLoad !== undefined },
      { ...network, funder: key.address },
      spec,
    )
    return { search, volume, budget }
  }
  const funder = new evm.Funder(found, key, spec, say)
  const [prices, network] = await runInterruptibly(found, signal, async () => {
    const quoted = await evm.readGasPrices(found, key, spec)
    // This throws before anything is signed if the load costs too much. The plan is made again
    // after the trial transfer, which may change prices and block timing.
    const { spare } = planFunding(quoted, found).budget
    await funder.findSenders(signal)
    say('Trying a transfer from the funder to itself.')
    return funder.prepare(quoted, signal, spare)
  })
  if (!found.isTimed) say(describeBlockTiming(network))
  if (options.search === null) mustSpanEnoughBlocks(arrivals, criteria, network)
  const { search, volume, budget } = planFunding(prices, network)
  if (search === null) warnOfCapacity(volume.peakRate, prices, network, say)
  say(
    `Funding ${formatCount(budget.accounts)} senders with at most ${formatWei(budget.total)} from ${key.address}.`,
  )
  let settle: (() => Promise<unknown>) | undefined
  let result: LoadFigures | null
  try {
    const { blockMs, isTimed, isIdle, lagBlocks } = network
    const timing = { blockMs, isTimed, isIdle, lagBlocks }
    const plan = { ...(await funder.fund(prices, budget, signal)), timing }
    const spares = afterLoad === undefined ? [] : [await funder.signSpare(prices)]
    await shareSendingPlans(team, [plan])
    const source = new evm.Senders(network, key, plan, team.share)
    settle = () => source.settle()
    result = await runChainLoadOrSearch(
      options,
      await createSession(spec, network, source),
      search,
      team,
    )
    if (result !== null) await afterLoad?.(result, spares)
  } catch (error) {
    const money = await funder.refund(settle)
    if (money !== null) say(`${describeFunderMoney(money)}.`)
    throw error
  }
  say('Returning the senders’ remaining funds to the funder.')
  const money = await funder.refund(settle)
  return result && { ...result, chain: result.chain && { ...result.chain, money } }
}

async function createSession(
  { profile: name }: ChainSpec,
  network: Network,
  senders: Senders,
): Promise<ChainSession> {
  const session = { network, source: senders, senders: senders.facts }
  if (!isApplicationName(name)) return session
  const { ApplicationDriver } = await loadEvm()
  const application = await applications[name].load()
  const load = { name, application, chains: [{ network, senders }] }
  return {
    ...session,
    wrap: (open) => (context) =>
      new ApplicationDriver(
        { ...load, open: ([source = senders]) => open(source)(context) },
        context,
      ),
  }
}

function estimateCapacity({ gasLimit, gasUsed, draft }: Prices, { blockMs, isIdle }: Network) {
  const perSecond = (gas: bigint) =>
    isIdle ? Infinity : (Math.max(1, Math.floor(gasLimit / Number(gas))) * 1_000) / blockMs
  return [perSecond(draft.gas), perSecond(gasUsed)] as const
}

function warnOfCapacity(
  rate: number,
  prices: Prices,
  network: Network,
  say: ChainTarget['say'],
): void {
  const [, most] = estimateCapacity(prices, network)
  if (rate <= most) return
  const arithmetic = `${formatCount(prices.gasLimit)} gas a block ÷ ${formatCount(Number(prices.gasUsed))} a transaction ÷ ${formatMs(network.blockMs)}`
  say(
    `Warning: ${formatCount(rate)}/s is more than blocks hold: ${arithmetic} = ${formatCount(most)}/s.`,
  )
}
