import * as pulumi from '@pulumi/pulumi'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { z } from 'zod'
import { ClusterLayout, LAYOUT_ANNOTATION } from '../config/layout.ts'
import { failureOf, TestnetStatus } from '../platform/testnet-outcome.ts'

/** The annotation whose change makes the provider wait for an unchanged Testnet once more. */
export const WAITS_ANNOTATION = 'shardnet.dev/waits'

/** What earlier runs of `up` made, as the stack's state has it. */
export interface Deployed {
  readonly name: string
  readonly spec: Readonly<Record<string, unknown>>
  readonly clusters: readonly ClusterLayout[]
  /**
   * `unknown`: the last change was not seen to end, so either generation may have the ledger.
   * `ended`: the testnet was taken down, and there is no ledger.
   */
  readonly outcome: 'settled' | 'unknown' | 'ended'
  /** The value of {@link WAITS_ANNOTATION}. */
  readonly waits: number
}

const Resource = z.looseObject({
  type: z.string(),
  delete: z.boolean().default(false),
  initErrors: z.array(z.string()).default([]),
})
const State = z.looseObject({
  deployment: z.looseObject({
    resources: z.array(Resource).default([]),
    pending_operations: z.array(z.looseObject({ resource: Resource })).default([]),
  }),
})
const KubernetesObject = z.looseObject({
  inputs: z.looseObject({
    metadata: z.looseObject({
      name: z.string(),
      annotations: z.record(z.string(), z.string()).default({}),
    }),
    spec: z.record(z.string(), z.unknown()),
  }),
  outputs: z.looseObject({ status: TestnetStatus.prefault({}) }).prefault({}),
})

const typeOf = (kind: string): string => `kubernetes:shardnet.dev/v1alpha1:${kind}`

/**
 * The text of `pulumi stack export`, in which secrets stay encrypted. Unlike a stack's outputs, it
 * also shows what a failed `up` did.
 */
export async function exportState(): Promise<string> {
  const stack = [pulumi.getOrganization(), pulumi.getProject(), pulumi.getStack()].join('/')
  try {
    const words = ['stack', 'export', '--stack', stack, '--non-interactive']
    return (await promisify(execFile)('pulumi', words, { maxBuffer: Infinity })).stdout
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new pulumi.RunError(
      `Nothing was changed: \`pulumi stack export\` failed, so it is unknown what is deployed. Is pulumi on the PATH?\n${reason}`,
    )
  }
}

/** Null while the stack has no Testnet. */
export function parseDeployed(state: string): Deployed | null {
  const { resources, pending_operations: pending } = State.parse(JSON.parse(state)).deployment
  const all = (kind: string) =>
    resources.filter((resource) => resource.type === typeOf(kind) && !resource.delete)
  const [testnet] = all('Testnet')
  if (testnet === undefined) return null
  const { inputs, outputs } = KubernetesObject.parse(testnet)
  const isUnknown =
    testnet.initErrors.length > 0 ||
    pending.some(({ resource }) => resource.type === typeOf('Testnet')) ||
    failureOf(outputs.status) !== null ||
    outputs.status.conditions.some(({ reason }) => reason === 'Resharding')
  return {
    name: inputs.metadata.name,
    spec: inputs.spec,
    clusters: all('Cluster').flatMap((cluster) => {
      const text = KubernetesObject.parse(cluster).inputs.metadata.annotations[LAYOUT_ANNOTATION]
      return text === undefined ? [] : [ClusterLayout.parse(JSON.parse(text))]
    }),
    outcome: outputs.status.ended !== undefined ? 'ended' : isUnknown ? 'unknown' : 'settled',
    waits: Number(inputs.metadata.annotations[WAITS_ANNOTATION] ?? 1),
  }
}
