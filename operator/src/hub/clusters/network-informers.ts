import { createHash } from 'node:crypto'
import { findDrift } from '../../objects/drift.ts'
import { KEYS_ANNOTATION } from '../../objects/genesis-config-map.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { type ClusterSession, MANAGED_SELECTOR } from '../../client/cluster-session.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import { RESOURCES } from '../../client/resource.ts'

/** Informers for the objects that belong to a network and not to one Shard. */
export interface NetworkInformers {
  readonly configMaps: KindInformers
  readonly networkPolicies: KindInformers
}

export function createNetworkInformers(session: ClusterSession): NetworkInformers {
  return {
    configMaps: session.follow(RESOURCES.configMaps, {
      labelSelector: MANAGED_SELECTOR,
      project: replaceDataWithDigest,
    }),
    networkPolicies: session.follow(RESOURCES.networkPolicies, { labelSelector: MANAGED_SELECTOR }),
  }
}

/** Whether a cached ConfigMap has the wanted metadata, and the wanted `data` by its digest. */
export function isConfigMapAsWanted(wanted: KubernetesObject, cached: KubernetesObject): boolean {
  const hasData = configMapDigest(wanted) === cached['dataDigest']
  return hasData && findDrift(wanted.metadata, cached.metadata) === null
}

/**
 * Replaces a ConfigMap's data with its digest, for the cache. A genesis is large and immutable, so
 * its bytes are dropped, unless it is a ceremony's.
 */
function replaceDataWithDigest(object: KubernetesObject): KubernetesObject {
  if (object.metadata.annotations?.[KEYS_ANNOTATION] !== undefined) return object
  const { binaryData: _binary, data: _data, ...rest } = object
  return { ...rest, dataDigest: configMapDigest(object) }
}

function configMapDigest({ data = {} }: KubernetesObject): string {
  const texts = data as Readonly<Record<string, string>>
  const keys = Object.keys(texts).sort()
  return createHash('sha256')
    .update(JSON.stringify(keys.map((key) => [key, texts[key]])))
    .digest('hex')
}
