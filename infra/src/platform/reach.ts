/**
 * The addresses that may reach a stack's testnet, and the instructions for opening its page and
 * dashboards.
 */
import type { Cluster } from '../clusters/cluster.ts'
import type { StackConfig } from '../config/stack-config.ts'
import { NAMESPACE } from './platform.ts'

/**
 * The annotation that selects a network load balancer. EKS' default one hides the client's address,
 * by which the NetworkPolicy decides.
 */
const NETWORK_LOAD_BALANCER = { 'service.beta.kubernetes.io/aws-load-balancer-type': 'nlb' }

/** Lists the CIDR blocks that the configuration allows to reach the testnet's RPC. */
export function listRpcAllowedCidrs({
  testnet,
  clouds,
  apiAllowedCidrs,
}: StackConfig): readonly string[] {
  // A hub that the stack did not make calls exposed validators from an address that is listed
  // there.
  const ofHub = clouds.length > 1 ? apiAllowedCidrs : []
  return [...new Set([...(testnet.service?.sourceRanges ?? []), ...ofHub])]
}

/**
 * The Testnet's `spec.service`. A stack of several clusters always has one, which names the hub's
 * outgoing address.
 */
export function buildTestnetService(config: StackConfig, hub: Cluster): object | undefined {
  const { service } = config.testnet
  if (service === undefined && config.clouds.length === 1) return undefined
  const isOnEks = hub.cloud === 'aws' && service?.type === 'LoadBalancer'
  return {
    ...service,
    sourceRanges: [...listRpcAllowedCidrs(config), ...(hub.hubExit === null ? [] : [hub.hubExit])],
    ...(isOnEks && { annotations: { ...NETWORK_LOAD_BALANCER, ...service.annotations } }),
  }
}

/** Formats the notice of `up` that lists the addresses that may reach the testnet's RPC. */
export function describeRpcAccess(config: StackConfig): string {
  const who = [...listRpcAllowedCidrs(config), 'the stack’s own clusters'].join(', ')
  return `Whoever reaches an RPC can spend from the funded accounts. The NetworkPolicies admit only: ${who}. testnet.service.sourceRanges admits more.`
}

/** Formats the stack's output `page`, the instructions for opening the testnet's page. */
export function describePageAccess({ testnet: { name, service, program } }: StackConfig): string {
  if (program !== undefined) return 'A program has no page.'
  const kubectl = `kubectl -n ${NAMESPACE}`
  if (service?.type === 'LoadBalancer')
    return `${kubectl} get service ${name}, then http://EXTERNAL-IP:8080/`
  return `${kubectl} port-forward svc/${name} 8080, then http://127.0.0.1:8080/`
}

/** The stack's output `dashboards`, the instructions for opening Grafana. */
export const DASHBOARDS_TEXT =
  'kubectl -n shardnet-monitoring port-forward svc/shardnet-monitoring-grafana 3000, then http://127.0.0.1:3000/d/shardnet-overview'
