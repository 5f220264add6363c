import { listPodPeerAddresses, loadMountedAddressBook } from '@shardnet/node/cluster-book'
import { existsSync } from 'node:fs'
import { PORTS } from '../objects/names.ts'

const READ_EVERY_MS = 1_000

/** The size of a program's network, and the means by which a pod finds its agents. */
export interface AgentDirectory {
  readonly validators: number
  /** The host of each validator of the same cluster, with `{shard}` and `{validator}` in it. */
  readonly peerHost: string
  /** The mount of the network's address book, which is missing or empty in a single cluster. */
  readonly bookFolder: string
}

/**
 * Follows the addresses of the agents' tunnels. The returned function gives a validator's present
 * `host:port`, or its last one if a later book leaves it out.
 */
export async function followAgentAddresses({ validators, peerHost, bookFolder }: AgentDirectory) {
  const size = { shards: 1, validatorsPerShard: validators }
  const addresses = new Map<number, string>()
  const read = async (): Promise<void> => {
    const book = existsSync(bookFolder) ? await loadMountedAddressBook(bookFolder) : null
    const listed = listPodPeerAddresses(size, `${peerHost}:${PORTS.p2p}`, book)
    // Until the first book every validator counts as local, which that book corrects.
    if (book !== null && !hasBook) addresses.clear()
    hasBook ||= book !== null
    for (const { validator, address } of listed) addresses.set(validator, address)
  }
  let hasBook = false
  await read()
  // A book that is read while it is being replaced is read again.
  setInterval(() => void read().catch(() => undefined), READ_EVERY_MS).unref()
  return (validator: number): string | undefined => addresses.get(validator)
}
