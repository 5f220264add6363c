import type { V1ConfigMap, V1Volume, V1VolumeProjection } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import type { AddressBook } from '../plan/network/address-book.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { type BuildContext, metadataOf } from './build-context.ts'
import { READ_BY_GROUP } from './genesis-volume.ts'
import type { Manifest } from '../api/kubernetes-object.ts'
import { LABEL, networkLabels } from './labels.ts'
import { addressBookName, predecessorBookName } from './names.ts'

/** Key of a book in its ConfigMap. */
const ADDRESS_BOOK_KEY = 'peers.json'
/** A ConfigMap holds a mebibyte; the rest is for its metadata. */
const BOOK_BYTES_MAX = 900_000
/** The bytes allowed for one validator's entry, with an IP address or a cloud's host name. */
const ENTRY_BYTES = 100

type Size = Pick<NetworkPlan, 'shards' | 'validatorsPerShard'>

function shardsPerBook({ validatorsPerShard }: Size): number {
  return Math.floor(BOOK_BYTES_MAX / (ENTRY_BYTES * validatorsPerShard))
}

/**
 * How many books a network has in each cluster: a function of its size alone, so that pods mount
 * them before they exist.
 */
export function addressBooks(network: Size): number {
  return Math.ceil(network.shards / shardsPerBook(network))
}

/** What a book is called, by its number. */
type NameOf = (book: number) => string

/**
 * The address books of one cluster of a network that lies in several, each with some shards as a
 * whole. Pods read them again when they change.
 * @throws {RangeError} when the addresses are so long that one does not fit a ConfigMap.
 */
export function addressBookConfigMaps(
  network: NetworkPlan,
  { local, exposedValidators }: AddressBook,
  context: BuildContext,
  nameOf: NameOf = (index) => addressBookName(network, index),
): readonly Manifest<V1ConfigMap>[] {
  const perBook = shardsPerBook(network)
  return Array.from({ length: addressBooks(network) }, (_, book): Manifest<V1ConfigMap> => {
    const isIn = ({ shard }: { readonly shard: number }) => Math.floor(shard / perBook) === book
    const part = { local: local.filter(isIn), exposedValidators: exposedValidators.filter(isIn) }
    const text = JSON.stringify({ format: 1, ...part })
    if (text.length > BOOK_BYTES_MAX) throw new RangeError(tooLong(text.length))
    return {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: metadataOf(
        nameOf(book),
        { ...networkLabels(network), [LABEL.part]: 'peers' },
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
 * A successor's books of its predecessor, as the functions here take them: they belong to the
 * successor, and have the predecessor's size. Null for a network without a predecessor.
 */
export function predecessorBooks(
  successor: NetworkPlan,
): { readonly network: NetworkPlan; readonly nameOf: NameOf } | null {
  if (successor.predecessor === undefined) return null
  const { shards, validatorsPerShard } = successor.predecessor
  return {
    network: { ...successor, shards, validatorsPerShard },
    nameOf: (book) => predecessorBookName(successor, book),
  }
}

/** The books as one folder of a pod, which is empty while the network lies in one cluster. */
export function addressBookVolume(
  network: NetworkPlan,
  nameOf: NameOf = (index) => addressBookName(network, index),
): Wire<V1Volume> {
  const count = addressBooks(network)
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
