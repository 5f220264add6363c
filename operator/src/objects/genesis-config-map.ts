import type { V1ConfigMap } from '@kubernetes/client-node'
import { EVM_ALLOC_BYTES_MAX } from '@shardnet/client/genesis'
import { type Genesis, networkIdOf } from '@shardnet/node/config'
import { gzipSync } from 'node:zlib'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { type BuildContext, metadataOf } from './build-context.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import { LABEL, networkLabels } from './labels.ts'
import { genesisName } from './names.ts'

/** A ConfigMap holds a mebibyte; the rest is for its metadata. */
const PART_BYTES_MAX = 900_000
/** Maximum compressed bytes of one validator's key record, mostly two keys and a proof. */
const VALIDATOR_BYTES_MAX = 240
const REST_BYTES_MAX = 4_096

/** Key of the bytes in each part. */
export const GENESIS_KEY = 'genesis'
/** The key that replaces it during a ceremony, and holds the parameters and then the registry. */
export const DRAFT_KEY = 'draft'
/** Annotation without a dealer: these bytes cannot be rebuilt, so the hub's cache keeps them. */
export const KEYS_ANNOTATION = 'shardnet.dev/keys'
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
/** Annotation on the hub's first part of a successor that has served: its `CutRecord`. */
export const CUT_ANNOTATION = 'shardnet.dev/cut-check'
/** Annotation on the first part, from before anything of the generation is removed. */
export const ENDING_ANNOTATION = 'shardnet.dev/ending'

/**
 * In how many parts a genesis travels: a function of its size alone, so that pods know it before it
 * exists.
 */
export function genesisParts(
  network: Pick<NetworkPlan, 'shards' | 'validatorsPerShard' | 'evm'>,
): number {
  const rest = REST_BYTES_MAX + (network.evm === undefined ? 0 : EVM_ALLOC_BYTES_MAX)
  const bytes = rest + network.shards * network.validatorsPerShard * VALIDATOR_BYTES_MAX
  return Math.ceil(bytes / PART_BYTES_MAX)
}

/** The genesis of one network generation, with its plan and network id. */
export interface NetworkGenesis {
  readonly network: NetworkPlan
  /** Null for the draft of a ceremony. */
  readonly networkId: string | null
  readonly ownerKey: string
  /** The file that validators read, compressed: at 41,440 validators the text is 19 MB. */
  readonly genesis: Uint8Array
}

/** The draft of a ceremony, or its genesis. Either fits one ConfigMap. */
export function ceremonyDocument(network: NetworkPlan, document: Genesis): NetworkGenesis {
  const networkId = document.ceremony === undefined ? null : networkIdOf(document)
  const genesis = gzipSync(JSON.stringify(document))
  return { network, networkId, ownerKey: document.ownerKey, genesis }
}

/** What the ConfigMap of a network without a dealer holds; null if it has only annotations. */
export function genesisIn(map: KubernetesObject, network: NetworkPlan): NetworkGenesis | null {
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
 * The genesis of a network, compressed, in parts that fit a ConfigMap each. Immutable, unless it
 * is a draft: a network never changes.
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
  const key = networkId === null ? DRAFT_KEY : GENESIS_KEY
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
