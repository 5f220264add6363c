import type { V1ConfigMap, V1Volume, V1VolumeProjection } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import type { AddressBook } from '../plan/network/address-book.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import { READ_BY_GROUP } from './genesis-volume.ts'
import type { Manifest } from '../api/kubernetes-object.ts'
import { LABEL, networkLabels, NOT_BACKED_UP } from './labels.ts'
import { addressBookName, predecessorAddressBookName } from './names.ts'

/** The key of an address book in its ConfigMap. */
const ADDRESS_BOOK_KEY = 'peers.json'
/**
 * The maximum size of an address book. Its ConfigMap holds a mebibyte; the rest is for its
 * metadata.
 */
const BOOK_BYTES_MAX = 900_000
/**
 * The bytes allowed for one validator's entry in an address book, with an IP address or a cloud's
 * host name.
 */
const ENTRY_BYTES = 100

type Size = Pick<NetworkPlan, 'shards' | 'validatorsPerShard'>

function shardsPerBook({ validatorsPerShard }: Size): number {
  return Math.floor(BOOK_BYTES_MAX / (ENTRY_BYTES * validatorsPerShard))
}

/**
 * Counts the address books that a network has in each cluster. The count depends only on the
 * network's size, so pods can mount the books before they exist.
 */
export function countAddressBooks(network: Size): number {
  return Math.ceil(network.shards / shardsPerBook(network))
}

/** Returns the ConfigMap name of an address book, by its number. */
type NameOf = (book: number) => string

/**
 * Builds the ConfigMaps with one cluster's address books, for a network that spans several
 * clusters. Each holds whole shards. Pods read them again when they change.
 * @throws {RangeError} when the addresses are so long that one does not fit a ConfigMap.
 */
export function buildAddressBookConfigMaps(
  network: NetworkPlan,
  { local, exposedValidators }: AddressBook,
  context: BuildContext,
  nameOf: NameOf = (index) => addressBookName(network, index),
): readonly Manifest<V1ConfigMap>[] {
  const perBook = shardsPerBook(network)
  return Array.from({ length: countAddressBooks(network) }, (_, book): Manifest<V1ConfigMap> => {
    const isInBook = ({ shard }: { readonly shard: number }) => Math.floor(shard / perBook) === book
    const part = {
      local: local.filter(isInBook),
      exposedValidators: exposedValidators.filter(isInBook),
    }
    const text = JSON.stringify({ format: 1, ...part })
    if (text.length > BOOK_BYTES_MAX) throw new RangeError(tooLong(text.length))
    return {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: buildMetadata(
        nameOf(book),
        { ...networkLabels(network), [LABEL.part]: 'peers', ...NOT_BACKED_UP },
        context,
      ),
      data: { [ADDRESS_BOOK_KEY]: text },
    }
  })
}

function tooLong(bytes: number): string {
  return (
    `an address book of ${bytes} bytes does not fit a ConfigMap: give the machines of the other clusters ` +
    'addresses instead of long names, or the testnet fewer validators'
  )
}

/**
 * Returns the network and the naming function for a successor's address books of its predecessor:
 * they belong to the successor, but have the predecessor's size. Null for a network without a
 * predecessor.
 */
export function describePredecessorAddressBooks(
  successor: NetworkPlan,
): { readonly network: NetworkPlan; readonly nameOf: NameOf } | null {
  if (successor.predecessor === undefined) return null
  const { shards, validatorsPerShard } = successor.predecessor
  return {
    network: { ...successor, shards, validatorsPerShard },
    nameOf: (book) => predecessorAddressBookName(successor, book),
  }
}

/**
 * Builds the pod volume with a network's address books. It is empty while the network runs in one
 * cluster.
 */
export function buildAddressBookVolume(
  network: NetworkPlan,
  nameOf: NameOf = (index) => addressBookName(network, index),
): Wire<V1Volume> {
  const count = countAddressBooks(network)
  const name = 'peers'
  if (count === 1) {
    return { name, configMap: { name: nameOf(0), optional: true, defaultMode: READ_BY_GROUP } }
  }
  const sources = Array.from({ length: count }, (_, book): Wire<V1VolumeProjection> => ({
    configMap: {
      name: nameOf(book),
      optional: true,
      items: [{ key: ADDRESS_BOOK_KEY, path: `peers-${book}.json` }],
    },
  }))
  return { name, projected: { defaultMode: READ_BY_GROUP, sources } }
}
