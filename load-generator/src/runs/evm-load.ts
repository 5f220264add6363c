/** Loads on the Ethereum chains of a testnet. This module imports Ethereum's libraries. */
import { must } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import type { OpenDriver } from '../engine/driver.ts'
import type { Signed, Source } from '../drivers/chain/chain.ts'
import { Endpoint, RpcError, catchRpcError } from '../drivers/chain/endpoint.ts'
import {
  askAnyEndpoint,
  identifyEndpoints,
  runInterruptibly,
  type Network,
  buildChainNetwork,
} from '../drivers/chain/network.ts'
import { createSignedTransactionSource, parseSignedFile } from '../drivers/chain/signed-file.ts'
import { readBalances, hasCode } from '../drivers/evm/accounts.ts'
import { Receipt } from '../drivers/evm/evm-chain.ts'
import {
  ApplicationDriver,
  computeFundingBudget,
  evmChain,
  Funder,
  Key,
  parsePrivateKey,
  readGasPrices,
  Senders,
} from '../drivers/evm/index.ts'
import type { Volume } from '../drivers/evm/plan.ts'
import type { Hex } from '../drivers/evm/signing.ts'
import { EvmTestnetDriver } from '../drivers/evm/testnet-driver.ts'
import type { EngineOptions, OpenLoopOptions } from '../engine/run.ts'
import { LoadError } from '../common/network.ts'
import type { LoadFigures } from '../result/result.ts'
import type { KneeSearchOptions } from '../search/run-search.ts'
import type { Application } from '../workload/api/application.ts'
import { applications, isApplicationName } from '../workload/applications/table.ts'
import { type Arrivals, computeArrivalCountMax, peakRate } from '../workload/arrivals/arrivals.ts'
import { evmProfiles, isEvmProfile } from '../workload/profiles/evm.ts'
import { createModuleApplication } from '../workload/profiles/module.ts'
import { WorkloadError } from '../common/workload-error.ts'
import type { Workload } from '../workload/workload.ts'
import {
  createSessionDriver,
  findChainKnee,
  runScheduleShare,
  type ChainSession,
} from './session.ts'
import { ChainInputError, type ChainSpec } from '../workload/profiles/chain-spec.ts'
import { ALONE, shareSendingPlans, type GeneratorTeam } from './team.ts'

/**
 * The key of account 9 of the public test mnemonic. Tools take account 0, and a load must not use
 * up its nonces.
 */
const FUNDER_KEY = '0x2a871d0798f97d79848a013d4936a73bf4cc922c825d33c1cf7073dff6d409c6'
const EXPLAIN_MS_MAX = 5_000
const FoundFailure = z.object({
  found: z.tuple([
    z.object({ outcome: z.object({ status: z.literal('failed'), sentence: z.string() }) }),
  ]),
})
/**
 * The assumed block timing of a testnet's chain. Blocks follow the load, so it only sets how long
 * they are awaited.
 */
const TIMING = { blockMs: 100, isTimed: true, isIdle: false, lagBlocks: 0 }
/**
 * The interval between polls of an Ethereum chain's head: a minimum, and a time for each chain,
 * since one RPC node serves all.
 */
const POLL_MS = { min: 20, perChain: 5 }
/**
 * The transactions per second that each sender account of an Ethereum chain carries, and the least
 * and most senders.
 */
const SENDERS = { rate: 4, min: 10, max: 256 }

/** The URL and the number of a testnet's Ethereum chains, with a callback for messages. */
export interface EvmAccess {
  /** The URL of the testnet's RPC node, without a path. */
  readonly rpcNodeUrl: string
  readonly chains: number
  /** Receives a message for each step before the load, and for warnings. */
  readonly say: (text: string) => void
}

type Options = EngineOptions & { readonly evm?: EvmAccess | undefined }

/**
 * A load on a testnet's Ethereum chains whose senders are funded: its driver factory and its
 * network.
 */
interface Prepared {
  readonly openDriver: (onObstacle?: (reason: string) => void) => OpenDriver
  /** The network as the engine sees it, with each loaded Ethereum chain as one shard. */
  readonly network: EngineOptions['network']
}

/**
 * Runs one generator's part of a scheduled load on all Ethereum chains; the first gets all figures.
 * @throws {WorkloadError} if the workload does not fit the chains; {LoadError} if the RPC node does
 * not answer, or the senders cannot be funded.
 */
export function runEvmLoadShare(
  options: Options & OpenLoopOptions,
  team: GeneratorTeam,
): Promise<LoadFigures | null> {
  const { arrivals } = options
  return withChains(options, { arrivals, runs: 1 }, team, ({ openDriver, network }) =>
    runScheduleShare(openDriver(), { ...options, network }, team),
  )
}

/** Searches for the highest rate of all Ethereum chains together. @throws as `runEvmLoadShare`. */
export function runEvmSearch(options: Options & KneeSearchOptions): Promise<LoadFigures> {
  const { rateMax: rate, trialMs: forMs, trialsMax: runs } = options.search
  const arrivals = { process: 'poisson', schedule: [{ rate, forMs }] } as const
  return withChains(options, { arrivals, runs }, ALONE, ({ openDriver, network }) =>
    findChainKnee(openDriver, { ...options, network }),
  )
}

/**
 * The size of a load, by which its senders are funded: the arrivals of its largest run, and its
 * maximum number of runs.
 */
interface Size {
  readonly arrivals: Arrivals
  readonly runs: number
}

async function withChains<Result>(
  options: Options,
  size: Size,
  team: GeneratorTeam,
  work: (prepared: Prepared) => Promise<Result>,
): Promise<Result> {
  const { workload, signal, network } = options
  const { rpcNodeUrl, chains: count, say } = must(options.evm, 'the testnet has Ethereum chains')
  const spec = buildChainSpec(workload)
  const application = await loadApplication(workload)
  const isApplication = application !== null
  const endpoints = Array.from(
    { length: spec.profile === 'signed' ? 1 : count },
    (_, index) => new Endpoint(new URL(`${rpcNodeUrl}/evm/${index}`), evmChain.callsMax, { say }),
  )
  try {
    const [indexes, sessions] = await runInterruptibly({ endpoints }, signal, async () => {
      const all = await Promise.all(
        endpoints.map((each) => connectTestnetChain(each, spec, endpoints.length, say)),
      )
      const loaded = await chainsToLoad(all, spec)
      const ready = await (spec.profile === 'signed'
        ? createSignedSessions(loaded, workload, team)
        : createFundedSessions(loaded, { spec, say, signal, isApplication }, size, team))
      return [loaded.map((each) => all.indexOf(each)), ready] as const
    })
    const openDriver: Prepared['openDriver'] = (onObstacle) => (context) => {
      const open = (sources: readonly Source[]) => {
        const chains = sessions.map((session, shard) => {
          // All chains have one endpoint, so the first warns for all.
          const described = {
            spec,
            seed: workload.seed,
            shard,
            ...(shard === 0 && { say }),
            ...(isApplication && { profile: workload.profile }),
          }
          const own = { ...session, source: sources[shard] ?? session.source }
          return {
            index: indexes[shard] ?? 0,
            open: createSessionDriver(described, own, onObstacle),
          }
        })
        return new EvmTestnetDriver({ rpcNodeUrl, shards: network.shards, chains }, context)
      }
      if (application === null) return open([])
      const chains = sessions.flatMap(({ network: each, source }) =>
        source instanceof Senders ? { network: each, senders: source } : [],
      )
      const name = workload.module?.file ?? workload.profile
      const explain = (hash: string) => fetchFailureReason(rpcNodeUrl, hash)
      return new ApplicationDriver({ name, application, chains, open, explain }, context)
    }
    return await work({ openDriver, network: { ...network, shards: sessions.length } })
  } catch (error) {
    if (!(error instanceof ChainInputError)) throw error
    throw new WorkloadError(
      error.problems.map((each) => ({ ...each, path: `spec.workload.${each.path}` })),
    )
  } finally {
    for (const endpoint of endpoints) endpoint.close()
  }
}

/** Fetches the RPC node's explanation of a failed transaction; null if it gives none in time. */
async function fetchFailureReason(rpcNodeUrl: string, hash: string): Promise<string | null> {
  const signal = AbortSignal.timeout(EXPLAIN_MS_MAX)
  return fetch(`${rpcNodeUrl}/api/search?ethereum&q=${hash}`, { signal })
    .then(async (response) => FoundFailure.parse(await response.json()).found[0].outcome.sentence)
    .catch(() => null)
}

/** Loads a workload's application; null if it is none. @throws {WorkloadError} */
async function loadApplication({ profile, module }: Workload): Promise<Application | null> {
  if (module !== undefined) return createModuleApplication(module)
  return isApplicationName(profile) ? applications[profile].load() : null
}

function buildChainSpec({ profile, contract, data, gas = 0 }: Workload): ChainSpec {
  if (!isEvmProfile(profile) || isApplicationName(profile)) return { kind: 'evm' }
  const { sends } = evmProfiles[profile]
  const call = sends === 'call' ? { contract, data, ...(gas > 0 && { gas }) } : {}
  return { kind: 'evm', profile: sends, ...call }
}

/**
 * Connects to one Ethereum chain of a testnet, whose blocks are final at once, and identifies it.
 * @param chains how many chains its node serves.
 */
export async function connectTestnetChain(
  endpoint: Endpoint,
  spec: ChainSpec,
  chains: number,
  say: (text: string) => void,
): Promise<Network> {
  // `rpc-node-watch.ts` tells when the RPC node is behind.
  const chain = { ...evmChain, keepsAccepted: true, isSyncing: () => Promise.resolve(false) }
  const access = {
    chain,
    endpoints: [endpoint],
    quorum: 1,
    tag: 'latest',
    confirmations: 0,
  } as const
  const identities = await identifyEndpoints(access, spec, say).catch((error: unknown) => {
    if (!(error instanceof ChainInputError)) throw error
    throw new LoadError('unreachable', `A chain is not served: ${error.problems[0]?.got}.`)
  })
  const pollMs = Math.max(POLL_MS.min, POLL_MS.perChain * chains)
  return { ...buildChainNetwork({ ...access, ...TIMING, identities }, spec), isFinal: true, pollMs }
}

/**
 * Selects the Ethereum chains that take load: all, or for a contract call those on which the
 * contract is deployed.
 */
async function chainsToLoad(all: readonly Network[], { contract }: ChainSpec) {
  if (contract === undefined) return all
  const isDeployed = await Promise.all(all.map((each) => hasCode(each, contract as Hex)))
  if (isDeployed.includes(true)) return all.filter((_, index) => isDeployed[index])
  const got = `${contract}, which has no code on any chain`
  throw ChainInputError.of('contract', 'a contract (deploy it first)', got)
}

async function createSignedSessions(
  networks: readonly Network[],
  { signed = '' }: Workload,
  { rendezvous }: GeneratorTeam,
): Promise<ChainSession[]> {
  const transactions = parseSignedFile(signed, evmChain)
  await Promise.all(networks.map((network) => mustBeUnused(network, transactions)))
  await rendezvous.present()
  return networks.map((network) => ({
    network,
    source: createSignedTransactionSource(transactions),
    senders: null,
  }))
}

/**
 * Checks that the first of a file's signed transactions is in no block yet. The RPC node would
 * accept it again, and it would count as lost.
 */
async function mustBeUnused(network: Network, [first]: readonly Signed[]): Promise<void> {
  if (first === undefined) return
  const receipt = await askAnyEndpoint(network, (each) =>
    each.read(Receipt.nullable(), 'eth_getTransactionReceipt', [first.id]).catch(catchRpcError),
  )
  if (receipt === null || receipt instanceof RpcError) return
  const expected = 'transactions that were not sent before (sign them with the next nonces)'
  const got = `a file whose first transaction is in block ${receipt.blockNumber}`
  throw ChainInputError.of('file', expected, got)
}

/**
 * Funds the senders of each chain, and returns a session for each. The senders keep their remaining
 * money, which the next load tops up.
 */
export async function createFundedSessions(
  networks: readonly Network[],
  {
    spec,
    say,
    signal,
    isApplication,
  }: Pick<EvmAccess, 'say'> & { spec: ChainSpec; signal: AbortSignal; isApplication?: boolean },
  { arrivals, runs }: Size,
  team: GeneratorTeam,
): Promise<ChainSession[]> {
  const createFunderKey = ({ chainId }: Network) =>
    new Key(parsePrivateKey(FUNDER_KEY), Number(chainId))
  const volume: Volume = {
    peakRate: peakRate(arrivals) / networks.length,
    count: Math.ceil(computeArrivalCountMax(arrivals) / networks.length),
    runs,
    generators: team.share.of,
  }
  const wanted = Math.ceil(volume.peakRate / SENDERS.rate)
  const accounts = Math.min(
    SENDERS.max * team.share.of,
    Math.max(SENDERS.min * team.share.of, wanted),
  )
  const fund = async (network: Network) => {
    const key = createFunderKey(network)
    await mustHaveEther(network, key)
    const prices = await readGasPrices(network, key, spec, isApplication)
    const budget = computeFundingBudget(
      prices,
      volume,
      { ...network, funder: key.address },
      { accounts },
    )
    const plan = await new Funder(network, key, spec, say).fund(prices, budget, signal)
    return { ...plan, timing: TIMING }
  }
  const where = networks.length === 1 ? 'one chain' : `each of ${networks.length} chains`
  say(`Funding ${accounts} senders on ${where}.`)
  const own = team.share.index === 0 ? await Promise.all(networks.map(fund)) : []
  const plans = await shareSendingPlans(team, own)
  return networks.map((network, place) => {
    const plan = must(plans[place], 'all generators load the same chains')
    const source = new Senders(network, createFunderKey(network), plan, team.share)
    return { network, source, senders: source.facts }
  })
}

async function mustHaveEther(network: Network, key: Key): Promise<void> {
  const [balance] = await readBalances(network, [key])
  if (balance !== 0n) return
  const text = `${key.address}, account 9 of the test mnemonic, pays for a load and has no ether on chain ${network.chainId}. Send it some, or add it to spec.genesis.evm.alloc.`
  throw new LoadError('accounts', text)
}
