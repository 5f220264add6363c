import { z } from 'zod'
import {
  API_VERSION,
  stringEnumSchema,
  resourceNameSchema,
  patternTextSchema,
  wholeNumberSchema,
} from './schema/field.ts'
import { Metadata } from './metadata.ts'

const AMOUNT = 'an amount such as 1.25, without quotes'

const Spec = z.strictObject({
  kubeconfigSecret: z
    .strictObject({
      name: resourceNameSchema().describe('Name of the Secret.'),
      key: patternTextSchema(/^[-._a-zA-Z0-9]+$/, 253, 'a key of a Secret')
        .default('kubeconfig')
        .describe('Key of the kubeconfig in the Secret.'),
    })
    .optional()
    .describe('Secret with the kubeconfig of the cluster; omit it for the hub’s own cluster.'),
  cloud: stringEnumSchema(['aws', 'gcp', 'azure', 'other'])
    .default('other')
    .describe('Cloud provider of the cluster.'),
  region: patternTextSchema(/^[-a-z0-9]+$/, 63, 'the name of a region')
    .optional()
    .describe('Cloud region of the cluster.'),
  capacity: z
    .strictObject({
      validators: wholeNumberSchema(0, 100_000).describe(
        'Maximum number of validators, over all testnets.',
      ),
    })
    .optional()
    .describe('Limits on what is placed in the cluster.'),
  nodePorts: wholeNumberSchema(0, 65_535)
    .optional()
    .describe(
      'NodePorts that a testnet may take, two for each exposed validator; by default the 2,768 of Kubernetes’ default range.',
    ),
  pricePerHour: z
    .number({ error: AMOUNT })
    .min(0, { error: AMOUNT })
    .max(1_000_000, { error: AMOUNT })
    .optional()
    .describe('Hourly price of the cluster in US dollars.'),
})

/** Schema of a `Cluster`: a member cluster in which the hub can place validators. */
export const Cluster = z.strictObject({
  apiVersion: z.literal(API_VERSION).describe('API group and version.'),
  kind: z.literal('Cluster').describe('Kind of the object.'),
  metadata: Metadata.describe('Name that `placement.clusters` uses.'),
  spec: Spec.prefault({}).describe('Access to the cluster, its capacity and its price.'),
})

/** A validated `Cluster` document: a member cluster in which the hub can place validators. */
export type Cluster = z.infer<typeof Cluster>
