import {
  computePlacement,
  countValidatorsToExpose,
  NODE_PORTS_DEFAULT,
  type Placed,
} from '../../../operator/src/plan/network/placement.ts'
import { checkHubMachine, checkMachineCount, checkMachineType } from '../clusters/pools.ts'
import { buildStackTestnetSpec } from './layout.ts'
import { formatConfigKey, type Problem } from './problem.ts'
import { clusterNameOf, hubNameOf, isManagedCloud, type StackConfig } from './stack-config.ts'

/**
 * Lists the limits of the clouds and of Kubernetes that a layout exceeds. They refuse a stack, and
 * an estimate names them beside its price.
 */
export function listExceededLimits(config: StackConfig): readonly Problem[] {
  const ofMachines = config.clouds.flatMap((cloud, index) => {
    if (!isManagedCloud(cloud)) return []
    const texts = { machineType: checkMachineType(cloud), machines: checkMachineCount(cloud) }
    return Object.entries(texts).flatMap(([field, text]) =>
      text === null ? [] : { key: formatConfigKey(['clouds', index, field]), text },
    )
  })
  const text = checkHubMachine(config)
  const ofHub = text === null ? [] : [{ key: formatConfigKey(['hubMachineType']), text }]
  return [...ofMachines, ...ofHub, ...checkNodePorts(config)]
}

/**
 * Checks that each cluster has enough NodePorts. An exposed validator takes two, and a managed
 * cluster cannot widen their range.
 */
function checkNodePorts(config: StackConfig): readonly Problem[] {
  const spec = buildStackTestnetSpec(config) as Placed['spec'] & {
    readonly program?: object
    readonly genesis?: { readonly keys?: string }
    readonly protocol?: { readonly reconfigureEveryMs?: number }
  }
  const parts = computePlacement({ spec })
  if (parts.every(({ cluster }) => cluster === hubNameOf(config))) return []
  const hasMoves = (spec.protocol?.reconfigureEveryMs ?? 0) > 0
  const exposesAll = hasMoves || spec.genesis?.keys === 'Distributed' || spec.program !== undefined
  return config.clouds.flatMap((cloud, index) => {
    const needed = parts
      .filter(({ cluster }) => cluster === clusterNameOf(cloud))
      .map(({ ordinals }) =>
        countValidatorsToExpose(ordinals.count, spec.validatorsPerShard, exposesAll),
      )
      .reduce((sum, exposed) => sum + 2 * exposed, 0)
    const available = (isManagedCloud(cloud) ? undefined : cloud.nodePorts) ?? NODE_PORTS_DEFAULT
    if (needed <= available) return []
    const wider = isManagedCloud(cloud) ? '' : ', or name a wider range in nodePorts'
    const text = `its exposed validators need ${needed} NodePorts, and a cluster has ${available}; lower its weight, or add clusters${wider}`
    return [{ key: formatConfigKey(['clouds', index]), text }]
  })
}
