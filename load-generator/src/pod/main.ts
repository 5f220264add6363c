/**
 * The program of a load generator's pod. The operator starts an indexed Job with one pod for each
 * generator, and describes the load in the variable `SHARDNET_LOAD` (`load-pod.ts`). A testnet's
 * genesis and the workload's files (`mounted-load.ts`) are mounted. The pod runs its part of the
 * load with the functions of `runs/`, on a testnet or, through `chain-pod.ts`, on another chain.
 * `run-pod.ts` has what every such pod does, also the operator's own for a `spec.program`.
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
 * load follows the changes of both. On a large testnet the generators confirm blocks for each other
 * (`block-sockets.ts`).
 */
import type { Target } from '@shardnet/node/follow'
import { followHttpAddresses, loadMountedGenesis } from '@shardnet/node/cluster-book'
import {
  ensureAccountTable,
  type Genesis,
  computeNetworkId,
  parseGenesis,
} from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { resolveCriteria } from '../analysis/criteria.ts'
import { type ListTargets, mergeValidatorAddresses } from '../common/network.ts'
import type { LoadFigures } from '../result/result.ts'
import { addRollCall } from '../runs/roll-call.ts'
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
import type { Rendezvous } from '../runs/rendezvous.ts'
import { BOOK_FOLDER, GENESIS_FOLDER, type LoadPod } from './load-pod.ts'
import { onTrial, type PodRun, runLoadPod } from './run-pod.ts'
import { readMountedLoad } from './mounted-load.ts'

async function runLoad(run: PodRun): Promise<string | null> {
  const { pod, team, host } = run
  const figures =
    pod.chain === undefined
      ? await runOnTestnet(pod, team.share, team.rendezvous, host)
      : await runChainPod(run, pod.chain)
  return figures && JSON.stringify(figures)
}

async function runOnTestnet(
  pod: LoadPod,
  share: Share,
  rendezvous: Rendezvous,
  host: PodRun['host'],
): Promise<LoadFigures | null> {
  // On Ethereum chains the generators meet later, when the first has funded the senders.
  const { profile } = pod.workload
  if (!isEvmProfile(profile) && profile !== 'module') await rendezvous.present()
  const options: LoadOptions = { ...host, ...(await readLoadOptions(pod, host.listTargets)) }
  // Only its file tells which kind of transactions a user's profile sends.
  if (profile === 'module' && !isEvmWorkload(options.workload)) await rendezvous.present()
  const figures = await (pod.search === undefined
    ? runLoadInGeneratorTeam(options, { share, rendezvous })
    : runSearch({ ...buildSearchOptions(options, pod.search), onTrial }))
  if (figures === null) return null
  const { networkId } = figures.resharding?.stages.at(-1) ?? options.network
  const targets = mergeValidatorAddresses([], options.listTargets?.(networkId))
  return addRollCall(figures, targets, options.signal)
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
  }
}

function say(text: string): void {
  process.stdout.write(`${text}\n`)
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

await runLoadPod(runLoad)
