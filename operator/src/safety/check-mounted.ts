import { auditRunningPiece } from '@shardnet/audit'
import type { RunningPiece } from '@shardnet/audit/pieces'
import { followHttpAddresses, loadMountedGenesis } from '@shardnet/node/cluster-book'
import {
  deriveShardAccounts,
  computeNetworkId,
  parseGenesis,
  deriveBearerToken,
} from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { existsSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DATA_SECRET_KEY, SAFETY_PATHS, type SafetyPod } from './safety-pod.ts'

type Mounted = Awaited<ReturnType<typeof loadMounted>>[number]

/**
 * Checks one piece of the running testnet that a pod's configuration and mounts describe. Returns
 * null if the generation that served is gone.
 */
export async function checkMountedPiece(
  pod: SafetyPod,
  index: number,
): Promise<RunningPiece | null> {
  const mounted = (await Promise.all(pod.generations.map(loadMounted))).flat()
  const generations = listLineage(mounted.at(-1), mounted)
  const serving = generations.find(({ generation }) => generation >= pod.serving)
  if (serving === undefined) return null
  const deriveKeys = (seeds: Uint8Array) => SignatureKernel.load().derivePublicKeys(seeds)
  return auditRunningPiece({
    piece: { index, count: pod.pieces },
    orderedMs: pod.orderedMs,
    generations,
    serving: serving.generation,
    loadAccounts: ({ seed, accounts }, shards) =>
      Promise.resolve(
        shards.map((shard) => deriveShardAccounts({ ...accounts, seed }, deriveKeys, shard)),
      ),
    folder: join(SAFETY_PATHS.scratch, 'copies'),
    bytesMax: pod.bytesMax,
  })
}

/**
 * Loads a generation from the files mounted in a safety check's pod; empty if it was removed before
 * the pod started.
 */
async function loadMounted({
  generation,
  genesisParts,
  httpHost,
  mayLackTls,
}: SafetyPod['generations'][number]) {
  const folder = SAFETY_PATHS.genesis(generation)
  const books = SAFETY_PATHS.book(generation)
  if (!existsSync(join(folder, 'genesis-0'))) return []
  const text = await loadMountedGenesis(folder, genesisParts)
  const genesis = parseGenesis(text)
  const genesisFile = join(SAFETY_PATHS.scratch, `genesis-${generation}.json`)
  await writeFile(genesisFile, text)
  const listAddresses = await followHttpAddresses(books, genesis, httpHost, (error) =>
    process.stdout.write(`the changed address book is ignored: ${String(error)}\n`),
  )
  const secret = readFileSync(join(SAFETY_PATHS.tokens, DATA_SECRET_KEY), 'utf8')
  const listValidators = () =>
    listAddresses().map((one) => ({
      ...one,
      mayLackTls,
      token: deriveBearerToken(secret, { ...one, generation }),
    }))
  return [{ generation, genesis, genesisFile, listValidators }]
}

/** A generation and its predecessors, oldest first. */
function listLineage(last: Mounted | undefined, all: readonly Mounted[]): readonly Mounted[] {
  if (last === undefined) return []
  const before = all.find(({ genesis }) => computeNetworkId(genesis) === last.genesis.predecessor)
  return [...listLineage(before, all), last]
}
