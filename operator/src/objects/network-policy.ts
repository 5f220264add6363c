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

/** The IP ranges that may call the RPC of a network's exposed validators. */
export interface Callers {
  /**
   * The address ranges that the Testnet's `spec.service` lists as allowed to call its exposed
   * validators.
   */
  readonly listed: readonly string[]
  /** The addresses of the testnet's own clusters. */
  readonly machines: readonly string[]
}

/** The index of the ingress rule with `Callers.machines`, in the policies of every release. */
const MACHINES_RULE = 3

/**
 * Reads the machine addresses (`Callers.machines`) back from an existing NetworkPolicy of
 * validators.
 */
export function readAdmittedMachines(policy: KubernetesObject | undefined): readonly string[] {
  const { ingress = [] } = (policy?.['spec'] ?? {}) as Partial<Wire<V1NetworkPolicySpec>>
  return (ingress[MACHINES_RULE]?.from ?? []).flatMap(({ ipBlock }) => ipBlock?.cidr ?? [])
}

/** Lists all address ranges that an existing NetworkPolicy of validators admits. */
export function readAdmittedRanges(policy: KubernetesObject | undefined): readonly string[] {
  const { ingress = [] } = (policy?.['spec'] ?? {}) as Partial<Wire<V1NetworkPolicySpec>>
  return ingress.flatMap(({ from = [] }) => from.flatMap(({ ipBlock }) => ipBlock?.cidr ?? []))
}

/**
 * Builds the NetworkPolicy with the ingress and egress rules of a network's validators.
 * @param isExposed false if the network and its clients are all in this cluster.
 * @param callers who may call its exposed validators, besides this cluster's pods.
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
  const admin = { from: [OPERATOR], ports: networkPolicyTcpPorts(PORTS.admin) }
  const listed = callers.listed.map((cidr) => ({ ipBlock: { cidr } }))
  const ofExposed = [
    { ports: networkPolicyTcpPorts(PORTS.p2p) },
    // The API server's proxy, by which a hub reads metrics, may call from any pod.
    { from: [{ namespaceSelector: {} }, ...listed], ports: networkPolicyTcpPorts(PORTS.http) },
    admin,
    ...buildRangeIngressRules(callers.machines),
  ]
  const ofPeers = {
    from: network.setup ? ofTestnet : peers,
    ports: networkPolicyTcpPorts(PORTS.p2p),
  }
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
      ingress: isExposed ? ofExposed : [ofPeers, clients, admin],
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
