import * as pulumi from '@pulumi/pulumi'
import { z } from 'zod'
import { parseKubeconfig } from '../clusters/kubeconfig.ts'
import { listSpecFields } from '../config/kind-schema.ts'
import { listSchemaProblems, type Problem } from '../config/problem.ts'
import type { TestnetArgs, TestnetCluster } from './testnet-args.ts'

const isLater = (value: unknown): boolean =>
  pulumi.Output.isInstance(value) || value instanceof Promise
const text = z.custom((value) => isLater(value) || (typeof value === 'string' && value !== ''), {
  error: 'expected text or an output',
})
// Without one, the provider would install into kubectl's current context.
const kubeconfig = z.custom(
  (value) =>
    isLater(value) || (typeof value === 'string' && typeof parseKubeconfig(value) !== 'string'),
  { error: 'expected the text of a kubeconfig with a current context, not its path' },
)
const fields = z.looseObject({})
const unchecked = z.unknown().optional()
const name = (lengthMax: number) =>
  z
    .string()
    .regex(/^[a-z]([-a-z0-9]*[a-z0-9])?$/, 'a name of lower-case letters, digits and dashes')
    .max(lengthMax)

const Cluster = z.strictObject({
  // A Cluster names its Secret, `NAME-kubeconfig`, in at most 32 characters.
  name: name(21),
  kubeconfig,
  spec: fields.optional(),
  annotations: unchecked,
  image: text.optional(),
  storageClass: unchecked,
  operatorPlacement: unchecked,
  dependsOn: z.array(z.unknown()).optional(),
  deletedWith: unchecked,
  adoptsObjects: z.boolean().optional(),
} satisfies Record<keyof TestnetCluster, z.ZodType>)

const Args = z.strictObject({
  clusters: z.array(Cluster),
  hub: z.string().optional(),
  spec: fields,
  load: fields.optional(),
  image: text.optional(),
  imageCredentials: z
    .strictObject({ registry: z.string(), username: text, password: text })
    .optional(),
  monitoring: z
    .strictObject({
      budget: z.number().min(0).optional(),
      alertmanager: z
        .strictObject({ url: z.string(), username: unchecked, password: text.optional() })
        .optional(),
      grafanaPassword: text.optional(),
    })
    .optional(),
  reportsFolder: z.string().min(1).optional(),
  leftToKubectl: z.array(z.lazy(() => z.enum(listSpecFields('testnets')))).optional(),
  annotations: unchecked,
} satisfies Record<keyof TestnetArgs, z.ZodType>)

const Placement = z.object({ clusters: z.array(z.object({ name: z.string() })) })

/**
 * Checks the component's name and arguments, for which a project in JavaScript has no types. The
 * specs are left to their CRDs.
 */
export function checkArgs(own: string, args: TestnetArgs): readonly Problem[] {
  const { error } = Args.extend({ name: name(32) }).safeParse(
    { ...args, name: own },
    { reportInput: true },
  )
  if (error !== undefined) return listSchemaProblems(error)
  const names = args.clusters.map((cluster) => cluster.name)
  if (names.length === 0 || new Set(names).size < names.length)
    return [{ key: 'clusters', text: 'expected at least one, each with a name of its own' }]
  const placed = Placement.safeParse(args.spec['placement']).data?.clusters ?? []
  return placed
    .filter((cluster) => !names.includes(cluster.name))
    .map((cluster) => ({
      key: 'spec.placement.clusters',
      text: `expected names among ${names.join(', ')}, got ${cluster.name}`,
    }))
}
