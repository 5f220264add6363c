import type { V1PodTemplateSpec, V1StatefulSet } from '@kubernetes/client-node'
import { createHash } from 'node:crypto'
import { z } from 'zod'
import type { Wire } from '../api/schema/wire.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import { isObject } from '../common/is-object.ts'

/** Annotation of a StatefulSet: its pod template, and a hash of the settings that it is made of. */
export const TEMPLATE_ANNOTATION = 'shardnet.dev/pod-template'

const Kept = z.object({
  settings: z.string(),
  template: z.custom<Wire<V1PodTemplateSpec>>((value) => isObject(value) && 'spec' in value),
})

/**
 * Gives a StatefulSet its recorded pod template, unless the settings have changed. Another version
 * of the operator may build other probes, flags or variables from the same settings, and that would
 * replace every validator. An edited template is also restored from the record.
 * @param found the existing StatefulSet, if any
 */
export function withRecordedPodTemplate(
  set: Manifest<V1StatefulSet>,
  pod: object,
  found: KubernetesObject | undefined,
): Manifest<V1StatefulSet> {
  if (set.spec === undefined) return set
  const settings = hashSettings(pod)
  const kept = readKeptTemplate(found)
  const template = kept?.settings === settings ? kept.template : set.spec.template
  const record = { [TEMPLATE_ANNOTATION]: JSON.stringify({ settings, template }) }
  return {
    ...set,
    metadata: { ...set.metadata, annotations: { ...set.metadata.annotations, ...record } },
    spec: { ...set.spec, template },
  }
}

/** A hash of the settings that a pod template is made of. */
export function hashSettings(settings: object): string {
  return createHash('sha256').update(JSON.stringify(settings, sortKeys)).digest('base64url')
}

function readKeptTemplate(set: KubernetesObject | undefined): z.infer<typeof Kept> | undefined {
  try {
    return Kept.parse(JSON.parse(set?.metadata.annotations?.[TEMPLATE_ANNOTATION] ?? ''))
  } catch {
    return undefined // There is none, or somebody has overwritten it.
  }
}

/**
 * A JSON replacer that sorts keys, so that their order does not affect the hash of a pod template's
 * settings.
 */
function sortKeys(_key: string, value: unknown): unknown {
  if (!isObject(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
}
