/**
 * The program of a load generator's pod. The operator starts an indexed Job with one pod for each
 * generator, and describes the load in the variable `SHARDNET_LOAD` (`load-pod.ts`). A testnet's
 * genesis and the workload's files (`mounted-load.ts`) are mounted. The pod runs its part of the
 * load with the functions of `runs/`, on a testnet or, through `chain-pod.ts`, on another chain.
 *
 * Several pods have to start together and give one result. The first pod is the `coordinator.ts`,
 * and each other one a `member.ts` that sends it HTTP requests. The first pod merges the counts of
 * all, and prints the figures into its log (`result-lines.ts`), from which the operator reads them.
 * So a pod needs no access to the API server. The verdict is the operator's work, since it knows
 * the faults and the safety check.
 *
 * `pod-server.ts` takes the members' requests, and tells whether the load has started. It also
 * receives the addresses of a successor network from the operator (`successors.ts`), so that a load
 * can go on across a resharding. Those of the first network are in its mounted address book. The
 * load follows the changes of both.
 */
import type { Target } from '@shardnet/node/follow'
import { followHttpAddresses, loadMountedGenesis } from '@shardnet/node/cluster-book'
import {
  ConfigError,
  ensureAccountTable,
  type Genesis,
  computeNetworkId,
  parseGenesis,
  parseJson,
  parseWithSchema,
} from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ChainInputError } from '../workload/profiles/chain-spec.ts'
import { resolveCriteria } from '../analysis/criteria.ts'
import { LoadMeter } from '../metrics/load-meter.ts'
import { type ListTargets, LoadError } from '../common/network.ts'
import type { LoadFigures } from '../result/result.ts'
import type { Trial } from '../result/search-shape.ts'
import {
  type LoadOptions,
  runLoadInGeneratorTeam,
  runSearch,
  type RunSearchOptions,
} from '../runs/runs.ts'
import {
  applySearchObjective,
  fitSearchToTestnet,
  planSearch,
  resolveSearchRequest,
  type SearchSpec,
} from '../search/search-spec.ts'
import { isEvmProfile } from '../workload/profiles/evm.ts'
import { isEvmWorkload } from '../workload/workload.ts'
import type { Share } from '../workload/share.ts'
import { runChainPod } from './chain-pod.ts'
import { Coordinator } from './coordinator.ts'
import { alone, type Rendezvous, RunAborted } from '../runs/rendezvous.ts'
import {
  BOOK_FOLDER,
  GENESIS_FOLDER,
  LOAD_METRICS_PORT,
  LOAD_PORT,
  loadExitCode as exitCode,
  LoadPod,
} from './load-pod.ts'
import { Member } from './member.ts'
import { PodServer } from './pod-server.ts'
import { encodeResultLines } from './result-lines.ts'
import { WorkloadError } from '../common/workload-error.ts'
import { readMountedLoad } from './mounted-load.ts'

/** The longest wait of a finished pod for a last scrape; Prometheus scrapes every 15 seconds. */
const END_SHOWN_WITHIN_MS = 20_000

/**
 * Runs a pod's part of a LoadTest; the first pod prints the figures of all for the operator.
 */
async function main(): Promise<void> {
  const pod = parseWithSchema(
    'SHARDNET_LOAD',
    LoadPod,
    parseJson('SHARDNET_LOAD', process.env['SHARDNET_LOAD'] ?? ''),
  )
  const share: Share = { index: readPodIndex(pod), of: pod.generators }
  const stop = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort())
  const { signal } = stop
  const { run, coordinator } = pod
  const first =
    share.of > 1 && share.index === 0 ? new Coordinator({ run, of: share.of, signal }) : null
  const server = new PodServer(run, first)
  await server.listen(LOAD_PORT)
  const meter = new LoadMeter()
  await meter.start(LOAD_METRICS_PORT)
  const rendezvous =
    share.of === 1 ? alone : (first ?? new Member({ coordinator, run, index: share.index, signal }))
  const place = share.of === 1 ? 'a pod of the cluster' : `${share.of} pods of the cluster`
  const host: Host = {
    facts: [{ name: 'place', value: place }],
    findSuccessor: server.findSuccessor,
    listTargets: server.listTargets,
    signal,
    onProgress: (progress) => {
      meter.onProgress(progress)
      reportProgress(progress.elapsedMs)
    },
    beforeStart: async () => {
      await rendezvous.start()
      server.started()
    },
  }
  const result =
    pod.chain === undefined
      ? await runOnTestnet(pod, share, rendezvous, host)
      : await runChainPod(pod, pod.chain, { share, rendezvous }, { ...host, onTrial })
  if (result === null) return
  for (const line of encodeResultLines(JSON.stringify(result))) process.stdout.write(`${line}\n`)
  server.ended()
  meter.onEnd()
  if (meter.isWatched) await meter.waitForScrape(END_SHOWN_WITHIN_MS)
}

/** The options that a pod adds to a load of any kind. */
type Host = Pick<
  LoadOptions,
  'facts' | 'findSuccessor' | 'listTargets' | 'signal' | 'onProgress' | 'beforeStart'
>

async function runOnTestnet(
  pod: LoadPod,
  share: Share,
  rendezvous: Rendezvous,
  host: Host,
): Promise<LoadFigures | null> {
  // On Ethereum chains the generators meet later, when the first has funded the senders.
  const { profile } = pod.workload
  if (!isEvmProfile(profile) && profile !== 'module') await rendezvous.present()
  const options: LoadOptions = { ...host, ...(await readLoadOptions(pod, host.listTargets)) }
  // Only its file tells which kind of transactions a user's profile sends.
  if (profile === 'module' && !isEvmWorkload(options.workload)) await rendezvous.present()
  if (pod.search !== undefined) return runSearch(buildSearchOptions(options, pod.search))
  return runLoadInGeneratorTeam(options, { share, rendezvous })
}

/**
 * Builds the options of a search for the highest rate from a pod's load options and
 * `spec.search`.
 */
function buildSearchOptions(options: LoadOptions, spec: SearchSpec): RunSearchOptions {
  const { shards } = options.network
  const isPlaced = options.workload.placement !== undefined
  const request = fitSearchToTestnet(resolveSearchRequest(spec), { shards, isPlaced })
  return {
    ...options,
    ...planSearch(request),
    criteria: applySearchObjective(options.criteria, request),
    onTrial,
  }
}

function say(text: string): void {
  process.stdout.write(`${text}\n`)
}

function onTrial({ number, rate, outcome, reason }: Trial): void {
  process.stdout.write(`trial ${number}: ${rate}/s ${outcome}: ${reason}\n`)
}

/** This pod's index among the generators, which its Job assigns. */
function readPodIndex({ generators }: LoadPod): number {
  const text = process.env['JOB_COMPLETION_INDEX'] ?? '0'
  const index = Number(text)
  if (Number.isInteger(index) && index >= 0 && index < generators) return index
  const expected = `a number from 0 to ${generators - 1}`
  throw new ConfigError('environment', [{ path: 'JOB_COMPLETION_INDEX', expected, got: text }])
}

async function readLoadOptions(
  pod: LoadPod,
  listSuccessorTargets: ListTargets | undefined,
): Promise<Omit<LoadOptions, 'signal' | 'onProgress'>> {
  const genesis = parseGenesis(await loadMountedGenesis(GENESIS_FOLDER, pod.genesisParts))
  const { seed, shards, validatorsPerShard, accounts, evm } = genesis
  const plan = { seed, shards: accounts.shards, perShard: accounts.perShard }
  // A load works on a successor whose shards have fewer than two accounts each.
  const spread = Math.floor((accounts.shards * accounts.perShard) / shards)
  const accountsPerShard = Math.max(spread, Math.min(2, accounts.perShard))
  const { payloadBytesMax, blockIntervalMs } = genesis.protocol
  const place = { shards, accountsPerShard, payloadBytesMax, blockIntervalMs }
  const kernel = SignatureKernel.load()
  const table = await ensureAccountTable(join(tmpdir(), 'accounts'), plan, (seeds) =>
    kernel.derivePublicKeys(seeds),
  )
  const networkId = computeNetworkId(genesis)
  const listFirstTargets = await followTargets(pod, genesis)
  return {
    network: {
      name: pod.testnet,
      networkId,
      shards,
      validatorsPerShard,
      protocol: genesis.protocol,
      accounts: { shards: accounts.shards, perShard: accounts.perShard },
      genesisSeed: seed,
      accountTable: await readFile(table.file),
    },
    targets: listFirstTargets(),
    listTargets: (id) =>
      id === networkId ? listFirstTargets() : (listSuccessorTargets?.(id) ?? []),
    evm: evm && { rpcNodeUrl: pod.rpcNodeUrl, chains: evm.chains, say },
    ...readMountedLoad(pod, { ...place, hasEvm: evm !== undefined }),
    criteria: resolveCriteria(pod.criteria),
    entries: pod.entries,
    accounts: 'used',
    command: 'LoadTest',
  }
}

let reportedAtMs = Number.NEGATIVE_INFINITY
const REPORT_EVERY_MS = 10_000

function reportProgress(elapsedMs: number): void {
  if (elapsedMs - reportedAtMs < REPORT_EVERY_MS) return
  reportedAtMs = elapsedMs
  process.stdout.write(`${Math.round(elapsedMs / 1_000)} s of load\n`)
}

/**
 * Returns a function that lists the current addresses of the validators of the network on which the
 * load begins.
 */
async function followTargets({ httpHost }: LoadPod, genesis: Genesis) {
  const listAddresses = await followHttpAddresses(BOOK_FOLDER, genesis, httpHost, (error) =>
    say(`the changed address book is ignored: ${String(error)}`),
  )
  return (): readonly Target[] =>
    listAddresses().map(({ shard, validator, address }) => {
      return { shard, validator, httpAddress: address }
    })
}

try {
  await main()
  process.exit(exitCode.ok)
} catch (error) {
  const [code, text] = describeExit(error)
  process.stderr.write(`${text}\n`)
  process.exit(code)
}

function describeExit(error: unknown): readonly [code: number, text: string] {
  if (!(error instanceof Error)) return [exitCode.failed, String(error)]
  if (error instanceof RunAborted) return [exitCode.aborted, error.message]
  if (error.name === 'AbortError') return [exitCode.aborted, 'stopped before the start']
  if ([ConfigError, ChainInputError, WorkloadError].some((kind) => error instanceof kind))
    return [exitCode.badInput, error.message]
  if (error instanceof LoadError) return [exitCode.platform, error.message]
  return [exitCode.failed, error.stack ?? error.message]
}
