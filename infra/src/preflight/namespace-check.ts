import { z } from 'zod'
import { formatConfigKey, type Problem } from '../config/problem.ts'
import {
  type CloudConfig,
  hubNameOf,
  isManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'
import { MONITORING_NAMESPACE, NAMESPACE } from '../platform/platform.ts'
import { queryKubectl } from './kubectl.ts'
import { isProgramInstalled } from './programs.ts'

const Resource = z.object({ urn: z.string().default('') })
const State = z.object({
  deployment: z.object({
    resources: z.array(Resource).default([]),
    pending_operations: z.array(z.object({ resource: Resource })).default([]),
  }),
})

/**
 * Whether the provider may adopt objects in a cluster, such as those that a killed `up` created. In
 * an existing cluster that takes the check of its namespaces, and so kubectl.
 */
export function mayAdoptObjects(cloud: CloudConfig): boolean {
  return isManagedCloud(cloud) || isProgramInstalled('kubectl')
}

/**
 * Returns a problem for each namespace that the stack would create in an existing cluster, and that
 * somebody else has created there. The provider adopts objects, and `destroy` would delete it.
 * @param state the text of `pulumi stack export`.
 */
export async function checkNamespacesAreFree(
  config: StackConfig,
  state: string,
): Promise<readonly Problem[]> {
  const { resources, pending_operations: pending } = State.parse(JSON.parse(state)).deployment
  const known = [...resources, ...pending.map(({ resource }) => resource)]
  const found = config.clouds.map(async (cloud, index): Promise<readonly Problem[]> => {
    if (isManagedCloud(cloud) || !mayAdoptObjects(cloud)) return []
    const isMonitored = config.monitoring && cloud.name === hubNameOf(config)
    const fresh = [NAMESPACE, ...(isMonitored ? [MONITORING_NAMESPACE] : [])].filter(
      (name) => !known.some(({ urn }) => urn.endsWith(`Namespace::${cloud.name}-platform-${name}`)),
    )
    if (fresh.length === 0) return []
    const file = cloud.kubeconfigFile === undefined ? [] : [`--kubeconfig=${cloud.kubeconfigFile}`]
    const words = ['get', 'namespaces', ...fresh, '--ignore-not-found', '--output=name', ...file]
    const answer = await queryKubectl(words)
    const key = formatConfigKey(['clouds', index])
    if ('failure' in answer)
      return [{ key, text: `kubectl cannot read its namespaces: ${answer.failure}` }]
    return (answer.text.match(/\S+/g) ?? []).map((name) => ({
      key,
      text: `has the ${name} already, and \`destroy\` would delete it with all that is in it. Delete it, or use another cluster`,
    }))
  })
  return (await Promise.all(found)).flat()
}
