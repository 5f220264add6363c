import type {
  V1Affinity,
  V1LabelSelector,
  V1NodeAffinity,
  V1NodeSelectorTerm,
  V1PodAffinity,
  V1PodAffinityTerm,
  V1Toleration,
} from '@kubernetes/client-node'
import { z } from 'zod'
import { oneOf, textLike, wholeNumber } from './field.ts'

/**
 * Kubernetes' own shapes, as far as 1.31 has them. What only its API server can judge, it judges.
 */

const KEY_CHARACTERS_MAX = 317
const VALUE_CHARACTERS_MAX = 63
const ENTRIES_MAX = 16
const KEYS_MAX = 32

/** Checks the field names of a schema against the official type. */
type FieldsOf<Model> = Partial<Record<keyof Model, unknown>>

/** Key of a label, of an annotation or of a taint. */
function labelKey() {
  return textLike(
    /^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$/,
    KEY_CHARACTERS_MAX,
    'a key such as "disk" or "topology.kubernetes.io/zone"',
  )
}

export function labelValue() {
  return textLike(
    /^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$/,
    VALUE_CHARACTERS_MAX,
    'a value of at most 63 letters, digits, dashes, dots and underscores',
  )
}

/** Values by their keys, as many as anybody needs. */
export function byKey<Value extends z.ZodType>(value: Value) {
  return z
    .record(labelKey(), value)
    .refine((found) => Object.keys(found).length <= KEYS_MAX, `at most ${KEYS_MAX} entries`)
    .meta({ maxProperties: KEYS_MAX })
}

/** A list as long as anybody needs. */
export function some<Item extends z.ZodType>(item: Item) {
  return z.array(item).max(ENTRIES_MAX)
}

function expression(operators: readonly [string, ...string[]]) {
  return z.strictObject({
    key: labelKey().describe('Key that is compared.'),
    operator: oneOf(operators).describe('How it is compared with the values.'),
    values: some(z.string().max(VALUE_CHARACTERS_MAX))
      .optional()
      .describe('Values; none with Exists and DoesNotExist, one with Gt and Lt.'),
  })
}

const OF_LABELS = ['In', 'NotIn', 'Exists', 'DoesNotExist'] as const

const LabelSelector = z.strictObject({
  matchLabels: byKey(labelValue()).optional().describe('Labels with their values.'),
  matchExpressions: some(expression(OF_LABELS)).optional().describe('Conditions; all must hold.'),
} satisfies FieldsOf<V1LabelSelector>)

const OfNode = some(expression([...OF_LABELS, 'Gt', 'Lt'])).optional()

const NodeSelectorTerm = z.strictObject({
  matchExpressions: OfNode.describe('Conditions on the labels of a machine; all must hold.'),
  matchFields: OfNode.describe('Conditions on its fields, of which there is metadata.name.'),
} satisfies FieldsOf<V1NodeSelectorTerm>)

const PodAffinityTerm = z.strictObject({
  topologyKey: labelKey().describe('Label of machines: those with the same value are one place.'),
  labelSelector: LabelSelector.optional().describe('The pods that are meant.'),
  matchLabelKeys: some(labelKey())
    .optional()
    .describe('Labels in which they are the same as the new pod.'),
  mismatchLabelKeys: some(labelKey())
    .optional()
    .describe('Labels in which they differ from the new pod.'),
  namespaces: some(z.string().max(VALUE_CHARACTERS_MAX))
    .optional()
    .describe('Their namespaces; that of the new pod when left out.'),
  namespaceSelector: LabelSelector.optional().describe('Their namespaces, by label.'),
} satisfies FieldsOf<V1PodAffinityTerm>)

const weight = () => wholeNumber(1, 100).describe('Weight beside other preferences.')

const PodAffinity = z.strictObject({
  requiredDuringSchedulingIgnoredDuringExecution: some(PodAffinityTerm)
    .optional()
    .describe('What must hold for a pod to be placed.'),
  preferredDuringSchedulingIgnoredDuringExecution: some(
    z.strictObject({
      weight: weight(),
      podAffinityTerm: PodAffinityTerm.describe('What is preferred.'),
    }),
  )
    .optional()
    .describe('What should hold.'),
} satisfies FieldsOf<V1PodAffinity>)

const NodeAffinity = z.strictObject({
  requiredDuringSchedulingIgnoredDuringExecution: z
    .strictObject({
      nodeSelectorTerms: some(NodeSelectorTerm)
        .min(1)
        .describe('Descriptions of machines; one must fit.'),
    })
    .optional()
    .describe('What must hold for a pod to be placed.'),
  preferredDuringSchedulingIgnoredDuringExecution: some(
    z.strictObject({
      weight: weight(),
      preference: NodeSelectorTerm.describe('What is preferred.'),
    }),
  )
    .optional()
    .describe('What should hold.'),
} satisfies FieldsOf<V1NodeAffinity>)

export const Affinity = z.strictObject({
  nodeAffinity: NodeAffinity.optional().describe('Which machines.'),
  podAffinity: PodAffinity.optional().describe('Near which pods.'),
  podAntiAffinity: PodAffinity.optional().describe('Away from which pods.'),
} satisfies FieldsOf<V1Affinity>)

/** One taint, or some, that a pod puts up with. */
export const Toleration = z.strictObject({
  key: labelKey().optional().describe('Key of the taint; all taints when left out, with Exists.'),
  operator: oneOf(['Exists', 'Equal'])
    .optional()
    .describe('Whether the value counts: Equal when left out.'),
  value: labelValue().optional().describe('Value of the taint, with Equal.'),
  effect: oneOf(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
    .optional()
    .describe('Effect of the taint; any when left out.'),
  tolerationSeconds: wholeNumber(0, 2_147_483_647)
    .optional()
    .describe('How long a pod stays, with NoExecute; for ever when left out.'),
} satisfies FieldsOf<V1Toleration>)
