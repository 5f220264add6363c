/**
 * The values of the chart `shardnet-monitoring`. Helm ignores a misspelt value unless the chart has
 * a schema, so `generate.ts` of this package writes the chart's `values.schema.json` from these
 * strict objects. A new value goes here and into the chart's `values.yaml`, which has the defaults.
 */
import { z } from 'zod'

const switchValue = z
  .enum(['auto', 'on', 'off'])
  .describe(
    'auto: when the cluster knows the kind, which is when the Prometheus operator is there.',
  )
const labels = z.record(z.string(), z.string())
const duration = z.string().regex(/^\d+(?:s|m|h|d)$/)
const image = z.strictObject({
  repository: z.string().min(1),
  tag: z.string().min(1),
  digest: z
    .string()
    .regex(/^(?:sha256:[0-9a-f]{64})?$/)
    .describe('Overrides the tag, and pins the image.'),
  pullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']),
})
const quantities = z.strictObject({ cpu: z.string().optional(), memory: z.string().optional() })
const resources = z.strictObject({ requests: quantities, limits: quantities }).partial()
const storage = z.strictObject({
  size: z
    .string()
    .describe('Size of the PersistentVolumeClaim. If empty, the data is lost with the pod.'),
  className: z.string(),
})

const Prometheus = z.strictObject({
  enabled: z.boolean(),
  mode: z
    .enum(['server', 'agent', 'member'])
    .describe(
      'agent: scrapes and forwards; queries and rules happen where it forwards to. member: scrapes for the Prometheus that lists this cluster in its members.',
    ),
  image,
  retention: duration,
  storage,
  resources,
  alertmanagers: z
    .array(
      z.strictObject({
        url: z
          .string()
          .regex(/^https?:\/\/[^/@?#\s]+(?:\/[^?#\s]*)?$/)
          .meta({
            description: 'Address of an Alertmanager, without credentials.',
            examples: ['http://alertmanager.monitoring:9093'],
          }),
        username: z.string().min(1).optional().describe('For basic authentication.'),
        secret: z.string().min(1).optional().describe('Name of the Secret with its `password`.'),
      }),
    )
    .describe('Where alerts go. Without an entry they reach nobody.'),
  remoteWrite: z
    .array(z.record(z.string(), z.unknown()))
    .describe(
      'Entries of remote_write as Prometheus reads them. Credentials belong in files of extraSecrets.',
    ),
  externalLabels: labels.describe('Labels added to every series, besides `cluster`.'),
  extraSecrets: z
    .array(z.string())
    .describe('Names of Secrets, mounted at /etc/prometheus/secrets/NAME.'),
  members: z
    .array(
      z.strictObject({
        cluster: z.string().min(1).describe('Its name: a label of every series.'),
        server: z
          .string()
          .regex(/^https:\/\//)
          .meta({
            description: 'Address of its API server.',
            examples: ['https://192.0.2.7:6443'],
          }),
        secret: z.string().min(1).describe('Name of the Secret with `token` and `ca.crt`.'),
        namespaces: z.array(z.string().min(1)).min(1),
        prometheus: z
          .string()
          .regex(/^[a-z0-9][-a-z0-9]*$/)
          .optional()
          .meta({
            description: 'Pod of its own Prometheus in the first namespace, if it has one.',
            examples: ['monitoring-prometheus-0'],
          }),
      }),
    )
    .describe('Other clusters that are scraped as well, through their API servers.'),
  nodeSelector: labels,
  tolerations: z.array(z.record(z.string(), z.unknown())),
})

const Grafana = z.strictObject({
  enabled: z.boolean(),
  image,
  resources,
  adminSecret: z
    .string()
    .describe('Secret with the keys admin-user and admin-password; empty: anonymous, read-only.'),
})

/**
 * The schema of the values of the chart shardnet-monitoring, from which its `values.schema.json` is
 * generated.
 */
export const ChartValues = z.strictObject({
  global: z.record(z.string(), z.unknown()).optional(),
  cluster: z.string().describe('Name of this cluster: a label of every series.'),
  runbookBase: z
    .string()
    .describe('Address that docs/how-to/runbooks.md is appended to in alerts.'),
  testnet: z
    .strictObject({ shards: z.int().min(1), validatorsPerShard: z.int().min(1) })
    .describe('The largest testnet that is monitored here, for the memory of Prometheus.'),
  scrape: z.strictObject({
    interval: duration.describe('At most 30s: the rules use a window of two minutes.'),
    timeout: duration,
    sampleLimit: z.int().min(1).describe('Samples of one scrape; beyond it the scrape fails.'),
    labelLimit: z.int().min(1),
  }),
  podMonitor: z.strictObject({ enabled: switchValue, labels }),
  rules: z.strictObject({ enabled: switchValue, labels }),
  dashboards: z.strictObject({
    enabled: z.boolean(),
    labels: labels.describe("Labels by which Grafana's sidecar finds the dashboards."),
    folder: z.string(),
  }),
  imagePullSecrets: z
    .array(z.strictObject({ name: z.string().min(1) }))
    .optional()
    .describe('Secrets by which Prometheus and Grafana are pulled.'),
  budget: z
    .number()
    .min(0)
    .describe('The budget of all Clusters, in US dollars. 0: no budget, and no alert.'),
  prometheus: Prometheus,
  grafana: Grafana,
})

/** Builds the JSON Schema against which Helm checks the chart's values. */
export function chartValuesJsonSchema(): object {
  return z.toJSONSchema(ChartValues, { target: 'draft-7', io: 'input', override: allowDigits })
}

/**
 * Lets a free-text field of the chart's JSON Schema be an integer too, since Helm reads digits as a
 * number. The templates turn it back.
 */
function allowDigits({ jsonSchema }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  if (jsonSchema.type !== 'string' || 'enum' in jsonSchema || 'pattern' in jsonSchema) return
  Object.assign(jsonSchema, { type: ['string', 'integer'], maximum: Number.MAX_SAFE_INTEGER })
}
