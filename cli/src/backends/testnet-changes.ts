import type { LoadResult } from '@shardnet/load-generator'
import { LocalError, statusOf, type TestnetStatus } from '@shardnet/operator/local'
import { isDeepStrictEqual } from 'node:util'
import { localPlace } from '../process/place.ts'

/** The fields whose change is a resharding, which a load follows and reports by itself. */
const RESHARDED = new Set(['shards', 'validatorsPerShard', 'protocol', 'reshard'])

interface Compared extends Pick<TestnetStatus, 'document' | 'networkId'> {
  readonly supervisor: object | null
  readonly generations: readonly {
    readonly networkId: string
    readonly network: { readonly predecessor?: { readonly networkId: string } | undefined }
  }[]
}

/** How a local testnet was changed under a load that has just ended, as deviations. */
export async function changesSince(before: TestnetStatus, result: LoadResult): Promise<string[]> {
  // Ctrl-C may have reached the testnet too.
  if (result.interrupted) return []
  try {
    return changesBetween(before, await statusOf(localPlace(), before.name))
  } catch (error) {
    if (!(error instanceof LocalError)) throw error
    return [`Whether the testnet changed during the load is unknown: ${error.message}`]
  }
}

/** How a testnet changed between two statuses, one sentence for each change. */
export function changesBetween(before: Compared, after: Compared): string[] {
  if (!isHeirOf(before.networkId, after.networkId, after))
    return ['The testnet was replaced during the load by one with an empty ledger']
  const [was, is]: readonly Record<string, unknown>[] = [before.document.spec, after.document.spec]
  const fields = Object.keys({ ...was, ...is })
    .filter((name) => !RESHARDED.has(name) && !isDeepStrictEqual(was?.[name], is?.[name]))
    .map((name) => `spec.${name}`)
  const isRunning = isDeepStrictEqual(before.supervisor, after.supervisor)
  return [
    ...(isRunning ? [] : ['The testnet was taken down, or its supervisor exited, during the load']),
    ...(fields.length === 0
      ? []
      : [`The Testnet was changed during the load: ${fields.join(', ')}`]),
  ]
}

function isHeirOf(first: string | null, id: string | null, status: Compared): boolean {
  if (id === first) return true
  const network = status.generations.find(({ networkId }) => networkId === id)?.network
  const predecessor = network?.predecessor?.networkId
  return predecessor !== undefined && isHeirOf(first, predecessor, status)
}
