import type { V1Service } from '@kubernetes/client-node'
import type { TestnetStatus } from '../api/testnet-status.ts'
import type { NetworkPlan } from '../plan/network-plan.ts'
import { type BuildContext, metadataOf } from './build-context.ts'
import type { Manifest } from './kubernetes-object.ts'
import { LABEL, testnetLabels } from './labels.ts'
import { hostPatternOf, PORTS } from './names.ts'

/** Value of the label `part`, by which the hub finds these Services among all others. */
export const RPC_PART = 'rpc'

/**
 * The Service with the testnet's own name: leads to the ready validators of the network that
 * serves.
 */
export function rpcService(serving: NetworkPlan, context: BuildContext): Manifest<V1Service> {
  const { testnet, generation } = serving
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: metadataOf(testnet, { ...testnetLabels(testnet), [LABEL.part]: RPC_PART }, context),
    spec: {
      selector: {
        [LABEL.testnet]: testnet,
        [LABEL.generation]: String(generation),
        'app.kubernetes.io/component': 'validator',
      },
      ports: [{ name: 'http', port: PORTS.http, targetPort: 'http', protocol: 'TCP' }],
    },
  }
}

/** Where clients in the cluster find it. */
export function endpointsOf(
  serving: NetworkPlan,
  namespace: string,
): NonNullable<TestnetStatus['endpoints']> {
  const urlOf = (host: string): string => `http://${host}.${namespace}.svc:${PORTS.http}`
  return { rpc: urlOf(serving.testnet), validators: urlOf(hostPatternOf(serving)) }
}
