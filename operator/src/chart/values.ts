import { z } from 'zod'
import { Resources } from '../api/pod.ts'

const text = (description: string) => z.string().max(512).describe(description)
const strings = z.record(z.string(), z.string())
const anything = z.record(z.string(), z.unknown())

/** The schema of `values.yaml` of the chart `shardnet-operator`. */
const OperatorValues = z.strictObject({
  role: z.enum(['hub', 'member', 'both']).describe('hub, member, or both in one cluster.'),
  replicas: z.int().min(1).max(5).describe('Operator replicas; one leads and the others stand by.'),
  image: z
    .strictObject({
      repository: text('Image repository.').min(1),
      tag: text('Image tag; the chart’s appVersion when empty.'),
      digest: text('Image digest; it overrides the tag.').regex(/^(sha256:[0-9a-f]{64})?$/),
      pullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']).describe('Image pull policy.'),
    })
    .describe('Image of the operator.'),
  validatorImage: text('Image of validators whose Testnet names none; the operator’s when empty.'),
  imagePullSecrets: z
    .array(z.strictObject({ name: z.string() }))
    .describe('Secrets for pulling the image.'),
  namespaces: z
    .array(z.string().max(63))
    .max(100)
    .describe(
      'Namespaces that the operator watches: none means the release’s own, "*" all of them.',
    ),
  exposeValidators: z
    .boolean()
    .describe(
      'Lets the operator read nodes, for testnets over several clusters and machine types in results.',
    ),
  ownProfiles: z
    .boolean()
    .describe('Lets LoadTests have the profile module, which runs code of their authors in pods.'),
  otherChains: z
    .boolean()
    .describe(
      'Lets LoadTests load EVM and CometBFT chains, with Secrets of their namespace and at any address.',
    ),
  programs: z
    .boolean()
    .describe(
      'Lets Testnets have spec.program, which runs images and scripts of their authors in pods.',
    ),
  hubAccess: z
    .boolean()
    .describe(
      'In a member: creates the service account shardnet-hub for the hub of another cluster.',
    ),
  leaseSeconds: z.int().min(5).max(600).describe('Duration of the leader’s Lease in seconds.'),
  workers: z.int().min(1).max(64).describe('Objects reconciled at once.'),
  logLevel: z.enum(['debug', 'info', 'warn', 'error']).describe('How much the operator logs.'),
  extraEnv: z
    .array(z.looseObject({ name: z.string(), value: z.string().optional() }))
    .describe('Additional environment variables of the operator, such as NODE_OPTIONS.'),
  resources: Resources.describe('CPU and memory of each replica.'),
  podDisruptionBudget: z.boolean().describe('Keeps one replica running while nodes are drained.'),
  metricsService: z.boolean().describe('Creates a Service for /metrics.'),
  serviceAccount: z
    .strictObject({ annotations: strings })
    .describe('Service account of the operator.'),
  podAnnotations: strings.describe('Annotations added to the operator’s pods.'),
  podLabels: strings.describe('Labels added to the operator’s pods.'),
  nodeSelector: strings.describe('Labels that a node must have to run the operator.'),
  tolerations: z.array(anything).describe('Node taints that the operator tolerates.'),
  affinity: anything.describe('Affinity of the operator’s pods.'),
  priorityClassName: text('PriorityClass of the operator’s pods.'),
  // Set by Helm itself, whatever the chart says.
  global: anything.optional().describe('Global values of a parent chart.'),
})

/** Builds the JSON Schema against which Helm checks the chart's values. */
export function buildHelmValuesSchema(): z.core.JSONSchema.BaseSchema {
  return z.toJSONSchema(OperatorValues, { io: 'input', target: 'draft-7', override: allowDigits })
}

/**
 * Lets a free-text value also be an integer, since Helm reads digits as a number. The templates
 * convert it back.
 */
function allowDigits({ jsonSchema }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  if (jsonSchema.type !== 'string' || 'enum' in jsonSchema || 'pattern' in jsonSchema) return
  Object.assign(jsonSchema, { type: ['string', 'integer'], maximum: Number.MAX_SAFE_INTEGER })
}
