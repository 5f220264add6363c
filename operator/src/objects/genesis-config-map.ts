import type { V1ConfigMap } from '@kubernetes/client-node'
import { EVM_ALLOC_BYTES_MAX } from '@shardnet/client/genesis'
import { type Genesis, computeNetworkId } from '@shardnet/node/config'
import { gzipSync } from 'node:zlib'
import { ARCHIVE_BYTES_MAX } from '../api/agent-config.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import type { KubernetesObject, Manifest, ObjectMetadata } from '../api/kubernetes-object.ts'
import { LABEL, networkLabels } from './labels.ts'
import { genesisName } from './names.ts'

/**
 * The maximum size of one part of a compressed genesis. Its ConfigMap holds a mebibyte; the rest is
 * for its metadata.
 */
const PART_BYTES_MAX = 900_000
/** Maximum compressed bytes of one validator's key record, mostly two keys and a proof. */
const VALIDATOR_BYTES_MAX = 240
const REST_BYTES_MAX = 4_096

/** The key of the genesis bytes in each genesis ConfigMap. */
export const GENESIS_KEY = 'genesis'
/**
 * The ConfigMap key that is used instead of {@link GENESIS_KEY} during a ceremony. It holds the
 * parameters, and then the registry.
 */
export const DRAFT_KEY = 'draft'
/**
 * The annotation that marks a genesis without a dealer. Its bytes cannot be rebuilt, so the hub's
 * cache keeps them.
 */
export const KEYS_ANNOTATION = 'shardnet.dev/keys'
/**
 * The annotation with the network's plan, from which a restarted operator knows the generations
 * that it has created.
 */
export const NETWORK_ANNOTATION = 'shardnet.dev/network'
export const NETWORK_ID_ANNOTATION = 'shardnet.dev/network-id'
/** Annotation with the public key that may ask for a resharding. */
export const OWNER_KEY_ANNOTATION = 'shardnet.dev/owner-key'
/**
 * The annotation with a generation's `spec.placement`, on its first genesis ConfigMap in the hub.
 */
export const PLACEMENT_ANNOTATION = 'shardnet.dev/placement'
/**
 * The annotation with a generation's overridden fields, separated by commas, on its first genesis
 * ConfigMap in the hub.
 */
export const OVERRIDDEN_ANNOTATION = 'shardnet.dev/overridden'
/** The annotation with a successor's `AttemptRecord`, on its first genesis ConfigMap in the hub. */
export const ATTEMPT_ANNOTATION = 'shardnet.dev/attempt'
/**
 * The annotation with the `CutRecord` of a successor that has served, on its first genesis
 * ConfigMap in the hub.
 */
export const CUT_ANNOTATION = 'shardnet.dev/cut-check'
/**
 * The annotation that marks a generation for removal. It is set on the first genesis ConfigMap
 * before anything is deleted.
 */
export const ENDING_ANNOTATION = 'shardnet.dev/ending'

/**
 * The annotation with the sets of a generation whose validators have run, on its first genesis
 * ConfigMap in the hub: their `placementKey`s, separated by spaces.
 */
export const STARTED_ANNOTATION = 'shardnet.dev/started-sets'

/** Reads the {@link STARTED_ANNOTATION} of a generation's record; undefined if it has none. */
export function readStartedSets(record: ObjectMetadata | undefined): Set<string> | undefined {
  const text = record?.annotations?.[STARTED_ANNOTATION]
  return text === undefined ? undefined : new Set(text.split(' ').filter(Boolean))
}

/** Formats the value of a {@link STARTED_ANNOTATION}. */
export function formatStartedSets(sets: ReadonlySet<string>): string {
  return [...sets].sort().join(' ')
}

/**
 * Counts the ConfigMaps over which a genesis is split. The count depends only on the network's
 * size, so pods know it before the genesis exists.
 */
export function countGenesisParts(
  network: Pick<NetworkPlan, 'shards' | 'validatorsPerShard' | 'evm' | 'setup'>,
): number {
  if (network.setup !== undefined) return Math.ceil(ARCHIVE_BYTES_MAX / PART_BYTES_MAX)
  const rest = REST_BYTES_MAX + (network.evm === undefined ? 0 : EVM_ALLOC_BYTES_MAX)
  const bytes = rest + network.shards * network.validatorsPerShard * VALIDATOR_BYTES_MAX
  return Math.ceil(bytes / PART_BYTES_MAX)
}

/** The genesis of one network generation, with its plan and network id. */
export interface NetworkGenesis {
  readonly network: NetworkPlan
  /** The network id; null for the draft of a ceremony. */
  readonly networkId: string | null
  readonly ownerKey: string
  /** The compressed genesis file that validators read: at 41,440 validators the text is 19 MB. */
  readonly genesis: Uint8Array
}

/**
 * Compresses the draft or the final genesis of a ceremony for publishing. Either fits one
 * ConfigMap.
 */
export function packCeremonyGenesis(network: NetworkPlan, document: Genesis): NetworkGenesis {
  const networkId = document.ceremony === undefined ? null : computeNetworkId(document)
  const genesis = gzipSync(JSON.stringify(document))
  return { network, networkId, ownerKey: document.ownerKey, genesis }
}

/**
 * Reads a ceremony's draft or its final genesis from the ConfigMap of a network without a dealer;
 * null if it has only annotations.
 */
export function readPublishedGenesis(
  map: KubernetesObject,
  network: NetworkPlan,
): NetworkGenesis | null {
  const { [NETWORK_ID_ANNOTATION]: networkId = null, [OWNER_KEY_ANNOTATION]: ownerKey = '' } =
    map.metadata.annotations ?? {}
  const data = map['binaryData'] as V1ConfigMap['binaryData']
  const text = data?.[networkId === null ? DRAFT_KEY : GENESIS_KEY]
  return text ? { network, networkId, ownerKey, genesis: Buffer.from(text, 'base64') } : null
}

/**
 * A patch that adds annotations to the first genesis ConfigMap, for a separate field manager. It
 * identifies the generation even if that ConfigMap was deleted.
 */
export function buildGenesisAnnotationPatch(
  network: NetworkPlan,
  marks: Readonly<Record<string, string>>,
  context: BuildContext,
): Manifest<V1ConfigMap> {
  const labels = { ...networkLabels(network), [LABEL.part]: 'genesis' }
  const annotations = { [NETWORK_ANNOTATION]: JSON.stringify(network), ...marks }
  const metadata = buildMetadata(genesisName(network, 0), labels, context)
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...metadata, annotations } }
}

/**
 * Builds the ConfigMaps that hold a network's compressed genesis, split into parts that fit one
 * each. They are immutable, unless they hold a ceremony's draft.
 */
export function buildGenesisConfigMaps(
  built: NetworkGenesis,
  context: BuildContext,
): readonly Manifest<V1ConfigMap>[] {
  const { network, networkId, ownerKey, genesis } = built
  const bytes = Buffer.from(genesis.buffer, genesis.byteOffset, genesis.byteLength)
  const count = countGenesisParts(network)
  const size = Math.ceil(bytes.length / count)
  if (size > PART_BYTES_MAX) {
    throw new RangeError(`a genesis of ${bytes.length} bytes does not fit ${count} ConfigMaps`)
  }
  const key = networkId === null ? DRAFT_KEY : GENESIS_KEY
  return Array.from({ length: count }, (_, part): Manifest<V1ConfigMap> => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      ...buildMetadata(
        genesisName(network, part),
        { ...networkLabels(network), [LABEL.part]: 'genesis' },
        context,
      ),
      annotations: {
        [NETWORK_ANNOTATION]: JSON.stringify(network),
        ...(networkId !== null && { [NETWORK_ID_ANNOTATION]: networkId }),
        ...(network.keys && { [KEYS_ANNOTATION]: network.keys }),
        [OWNER_KEY_ANNOTATION]: ownerKey,
      },
    },
    immutable: networkId !== null,
    binaryData: {
      [key]: bytes.subarray(part * size, (part + 1) * size).toString('base64'),
    },
  }))
}
