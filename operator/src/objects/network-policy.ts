import type {
  V1NetworkPolicy,
  V1NetworkPolicyEgressRule,
  V1NetworkPolicyIngressRule,
  V1NetworkPolicyPeer,
  V1NetworkPolicyPort,
  V1NetworkPolicySpec,
} from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import { COMPONENT, LABEL, networkLabels } from './labels.ts'
import { networkName, PORTS } from './names.ts'

/**
 * The NetworkPolicy peer for the namespaces that the user has admitted by a label, such as one for
 * monitoring.
 */
export const ADMITTED: Wire<V1NetworkPolicyPeer> = {
  namespaceSelector: { matchLabels: { [LABEL.access]: 'true' } },
}
/** The NetworkPolicy peer for the pods of operators, in any namespace. */
export const OPERATOR: Wire<V1NetworkPolicyPeer> = {
  namespaceSelector: {},
  podSelector: { matchLabels: { 'app.kubernetes.io/name': 'shardnet-operator' } },
}

/** The egress rule that lets a pod resolve names. */
export const DNS_EGRESS: Wire<V1NetworkPolicyEgressRule> = {
  ports: [
    { protocol: 'UDP', port: 53 },
    { protocol: 'TCP', port: 53 },
  ],
}

/**
 * The egress rule that lets a pod reach the exposed validators of other clusters, but not the
 * clouds' metadata services. It names no range of NodePorts, because some network plugins ignore
 * `endPort`, and then admit only the first port.
 */
export const REMOTE_EGRESS: Wire<V1NetworkPolicyEgressRule> = {
  to: [
    { ipBlock: { cidr: '0.0.0.0/0', except: ['169.254.0.0/16'] } },
    { ipBlock: { cidr: '::/0', except: ['fd00:ec2::254/128', 'fd20:ce::254/128'] } },
  ],
  ports: [{ protocol: 'TCP' }],
}

/** The pods that may call a testnet's validators and its RPC node. */
export function listClientPolicyPeers(testnet: string): Wire<V1NetworkPolicyPeer[]> {
  return [{ podSelector: { matchLabels: { [LABEL.testnet]: testnet } } }, ADMITTED, OPERATOR]
}

/** The ranges of RFC 1918 and RFC 6598, from which API servers and clusters of one network call. */
const PRIVATE_RANGES = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10']

/**
 * Builds the ingress rule that admits these address ranges to the RPC port; none if there is no
 * range.
 */
export function buildRangeIngressRules(
  ranges: readonly string[],
): Wire<V1NetworkPolicyIngressRule[]> {
  const from = [...new Set(ranges)].map((cidr) => ({ ipBlock: { cidr } }))
  return from.length === 0 ? [] : [{ from, ports: networkPolicyTcpPorts(PORTS.http) }]
}

/** The `ports` of a NetworkPolicy rule for one TCP port. */
export function networkPolicyTcpPorts(port: number): Wire<V1NetworkPolicyPort[]> {
  return [{ protocol: 'TCP', port }]
}

/** The public IP ranges that may call the RPC of a network's exposed validators. */
export interface Callers {
  /**
   * The address ranges that the Testnet's `spec.service` lists as allowed to call its exposed
   * validators.
   */
  readonly listed: readonly string[]
  /** The addresses of the clusters' machines, which may call a network's exposed validators. */
  readonly machines: readonly string[]
}

/**
 * Reads the machine addresses (`Callers.machines`) back from an existing NetworkPolicy of
 * validators.
 */
export function readAdmittedMachines(policy: KubernetesObject | undefined): readonly string[] {
  const { ingress = [] } = (policy?.['spec'] ?? {}) as Partial<Wire<V1NetworkPolicySpec>>
  const [, machines = []] = ingress
    .map(({ from = [] }) => from.flatMap(({ ipBlock }) => ipBlock?.cidr ?? []))
    .filter((ranges) => ranges.length > 0)
  return machines
}

/** Lists all address ranges that an existing NetworkPolicy of validators admits. */
export function readAdmittedRanges(policy: KubernetesObject | undefined): readonly string[] {
  const { ingress = [] } = (policy?.['spec'] ?? {}) as Partial<Wire<V1NetworkPolicySpec>>
  return ingress.flatMap(({ from = [] }) => from.flatMap(({ ipBlock }) => ipBlock?.cidr ?? []))
}

/**
 * Builds the NetworkPolicy with the ingress and egress rules of a network's validators.
 * @param isExposed false if the network and its clients are all in this cluster.
 * @param callers who may call its exposed validators from a public address.
 */
export function buildValidatorNetworkPolicy(
  network: NetworkPlan,
  isExposed: boolean,
  context: BuildContext,
  callers: Callers = { listed: [], machines: [] },
): Manifest<V1NetworkPolicy> {
  const validators = {
    [LABEL.testnet]: network.testnet,
    [LABEL.generation]: String(network.generation),
    'app.kubernetes.io/component': COMPONENT.validator,
  }
  const peers: Wire<V1NetworkPolicyPeer[]> = [{ podSelector: { matchLabels: validators } }]
  // A load reaches a program through the tunnels of its agents.
  const ofTestnet = [{ podSelector: { matchLabels: { [LABEL.testnet]: network.testnet } } }]
  // A successor fetches the ledger as a client of its predecessor.
  const predecessors = [network.predecessor ?? []].flat().map(({ generation }) => {
    return { matchLabels: { ...validators, [LABEL.generation]: String(generation) } }
  })
  const ofExposed = [
    // The API server's proxy, by which a hub reads metrics, may call from any pod.
    { from: [{ namespaceSelector: {} }], ports: networkPolicyTcpPorts(PORTS.http) },
    ...buildRangeIngressRules([...PRIVATE_RANGES, ...callers.listed]),
    ...buildRangeIngressRules(callers.machines),
  ]
  const clients = {
    from: listClientPolicyPeers(network.testnet),
    ports: networkPolicyTcpPorts(PORTS.http),
  }
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: buildMetadata(networkName(network), networkLabels(network), context),
    spec: {
      podSelector: { matchLabels: validators },
      policyTypes: ['Ingress', 'Egress'],
      ingress: [
        isExposed
          ? { ports: networkPolicyTcpPorts(PORTS.p2p) }
          : { from: network.setup ? ofTestnet : peers, ports: networkPolicyTcpPorts(PORTS.p2p) },
        ...(isExposed ? ofExposed : [clients]),
        { from: [OPERATOR], ports: networkPolicyTcpPorts(PORTS.admin) },
      ],
      egress: [
        // A validator forwards its clients' calls to the others.
        {
          to: peers,
          ports: [...networkPolicyTcpPorts(PORTS.p2p), ...networkPolicyTcpPorts(PORTS.http)],
        },
        ...predecessors.map((podSelector) => ({
          to: [{ podSelector }],
          ports: networkPolicyTcpPorts(PORTS.http),
        })),
        DNS_EGRESS,
        ...(isExposed ? [REMOTE_EGRESS] : []),
      ],
    },
  }
}
