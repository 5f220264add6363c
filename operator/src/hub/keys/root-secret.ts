import type { V1Secret } from '@kubernetes/client-node'
import { createRootSecret, Secret } from '@shardnet/node/config'
import type { KubernetesObject, Manifest } from '../../api/kubernetes-object.ts'
import { LABEL, testnetLabels } from '../../objects/labels.ts'
import { buildHolderMarks, type Holder } from '../../objects/ledger-holder.ts'
import { rootSecretName } from '../../objects/names.ts'
import type { ApiClient } from '../../client/api-client.ts'
import { RESOURCES } from '../../client/resource.ts'
import type { Writer } from '../../client/writer.ts'

/** The root Secret of a testnet as it was found. */
export interface RootSecret {
  readonly object: KubernetesObject
  /** Null if the Secret has no valid key, as when it is somebody else's of the same name. */
  readonly secret: Secret | null
  /**
   * The text from which the testnet's network ids and the names of its claims derive: the UID of
   * the Testnet that began it. A Secret of 0.5.0 has none until its first reconcile.
   */
  readonly identity: string | undefined
  /**
   * The highest generation whose network was removed. Its number is never reused, because its
   * validators have voted.
   */
  readonly retired: number
}

/** A Testnet with the identity of its ledger. */
interface Identified extends Holder {
  readonly identity: string
}

const KEY = 'root'
const IDENTITY_KEY = 'identity'
const RETIRED = 'shardnet.dev/retired-generation'

/**
 * Reads the key of a testnet's root Secret, and creates the Secret if it is missing. Concurrent
 * callers get the same key.
 */
export async function ensureRootKey(
  client: ApiClient,
  writer: Writer,
  testnet: Identified,
): Promise<Secret> {
  const found = await readRootKey(client, testnet.object)
  if (found !== null) return found
  await writer.create(buildRootSecret(testnet, createRootSecret()))
  const made = await readRootKey(client, testnet.object)
  if (made !== null) return made
  throw new RangeError(`Secret ${rootSecretName(testnet.object.metadata.name)} has no valid key`)
}

/** Reads the key of a testnet's root Secret; null when there is none. */
export async function readRootKey(
  client: ApiClient,
  testnet: KubernetesObject,
): Promise<Secret | null> {
  return (await readRootSecret(client, testnet))?.secret ?? null
}

/** Reads a testnet's root Secret; null when there is none. */
export async function readRootSecret(
  client: ApiClient,
  { metadata }: KubernetesObject,
): Promise<RootSecret | null> {
  const { namespace = '', name } = metadata
  const named = { namespace, name: rootSecretName(name) }
  const object = await client.find<Manifest<V1Secret>>(RESOURCES.secrets, named)
  if (object === null) return null
  const hex = atob(object.data?.[KEY] ?? '').trim()
  return {
    object,
    secret: /^[0-9a-f]{64}$/.test(hex) ? new Secret(Uint8Array.fromHex(hex)) : null,
    identity: atob(object.data?.[IDENTITY_KEY] ?? '').trim() || undefined,
    retired: Number(object.metadata.annotations?.[RETIRED] ?? 0),
  }
}

/**
 * Makes a Testnet the holder of a root Secret, and writes the identity into it, unless the Secret
 * has changed since it was read.
 */
export async function holdRootSecret(
  writer: Writer,
  { object }: RootSecret,
  testnet: Identified,
): Promise<void> {
  const data = { [IDENTITY_KEY]: btoa(testnet.identity) }
  await writer.merge(object, { metadata: buildHolderMarks(testnet), data })
}

/**
 * Records a generation as retired before it is removed, so that its number is never reused. Returns
 * whether it wrote.
 */
export async function retireGeneration(
  writer: Writer,
  root: RootSecret | null,
  generation: number,
): Promise<boolean> {
  if (root === null || root.retired >= generation) return false
  return writer.annotate(root.object, { [RETIRED]: String(generation) })
}

function buildRootSecret(testnet: Identified, secret: Secret): Manifest<V1Secret> {
  const { name, namespace = '' } = testnet.object.metadata
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: {
      name: rootSecretName(name),
      namespace,
      labels: { ...testnetLabels(name), [LABEL.part]: 'root' },
      ...buildHolderMarks(testnet),
    },
    type: 'Opaque',
    data: { [KEY]: btoa(secret.reveal().toHex()), [IDENTITY_KEY]: btoa(testnet.identity) },
  }
}
