import type { V1ConfigMap } from '@kubernetes/client-node'
import type { NetworkPlan } from '../plan/network-plan.ts'
import { type BuildContext, metadataOf } from './build-context.ts'
import type { Manifest } from './kubernetes-object.ts'
import { LABEL, networkLabels } from './labels.ts'
import { genesisName } from './names.ts'

/** A ConfigMap holds a mebibyte; the rest is for its metadata. */
const PART_BYTES_MAX = 900_000
/**
 * Of one validator's entry, compressed: two keys and a proof that do not compress, and what is
 * around them.
 */
const VALIDATOR_BYTES_MAX = 240
const REST_BYTES_MAX = 4_096

/** Key of the bytes in each part. */
export const GENESIS_KEY = 'genesis'
/**
 * Annotation with the network's plan, from which the operator knows after a restart what it made.
 */
export const NETWORK_ANNOTATION = 'shardnet.dev/network'
export const NETWORK_ID_ANNOTATION = 'shardnet.dev/network-id'
/** Annotation with the public key that may ask for a resharding. An older genesis has none. */
export const OWNER_KEY_ANNOTATION = 'shardnet.dev/owner-key'
/** Annotation on the hub's first part: the `spec.placement` of the generation. */
export const PLACEMENT_ANNOTATION = 'shardnet.dev/placement'
/** Annotation on the hub's first part of a successor: its `AttemptRecord`. */
export const ATTEMPT_ANNOTATION = 'shardnet.dev/attempt'
/** Annotation on the first part, from before anything of the generation is removed. */
export const ENDING_ANNOTATION = 'shardnet.dev/ending'

/**
 * In how many parts a genesis travels: a function of its size alone, so that pods know it before it
 * exists.
 */
export function genesisParts(network: Pick<NetworkPlan, 'shards' | 'validatorsPerShard'>): number {
  const bytes = REST_BYTES_MAX + network.shards * network.validatorsPerShard * VALIDATOR_BYTES_MAX
  return Math.ceil(bytes / PART_BYTES_MAX)
}

/** The genesis of one network generation, with its plan and network id. */
export interface NetworkGenesis {
  readonly network: NetworkPlan
  readonly networkId: string
  readonly ownerKey: string
  /** The file that validators read, compressed: at 41,440 validators the text is 19 MB. */
  readonly genesis: Uint8Array
}

/**
 * A patch that adds annotations to the first genesis ConfigMap, for a separate field manager. It
 * identifies the generation even if that ConfigMap was deleted.
 */
export function genesisMark(
  network: NetworkPlan,
  marks: Readonly<Record<string, string>>,
  context: BuildContext,
): Manifest<V1ConfigMap> {
  const labels = { ...networkLabels(network), [LABEL.part]: 'genesis' }
  const annotations = { [NETWORK_ANNOTATION]: JSON.stringify(network), ...marks }
  const metadata = metadataOf(genesisName(network, 0), labels, context)
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...metadata, annotations } }
}

/**
 * The genesis of a network, compressed, in parts that fit a ConfigMap each. Immutable: a network
 * never changes.
 */
export function genesisConfigMaps(
  built: NetworkGenesis,
  context: BuildContext,
): readonly Manifest<V1ConfigMap>[] {
  const { network, networkId, ownerKey, genesis } = built
  const bytes = Buffer.from(genesis.buffer, genesis.byteOffset, genesis.byteLength)
  const count = genesisParts(network)
  const size = Math.ceil(bytes.length / count)
  if (size > PART_BYTES_MAX) {
    throw new RangeError(`a genesis of ${bytes.length} bytes does not fit ${count} ConfigMaps`)
  }
  return Array.from({ length: count }, (_, part): Manifest<V1ConfigMap> => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      ...metadataOf(
        genesisName(network, part),
        { ...networkLabels(network), [LABEL.part]: 'genesis' },
        context,
      ),
      annotations: {
        [NETWORK_ANNOTATION]: JSON.stringify(network),
        [NETWORK_ID_ANNOTATION]: networkId,
        [OWNER_KEY_ANNOTATION]: ownerKey,
      },
    },
    immutable: true,
    binaryData: {
      [GENESIS_KEY]: bytes.subarray(part * size, (part + 1) * size).toString('base64'),
    },
  }))
}
