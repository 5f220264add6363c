/** Builds the Service, ConfigMap, NetworkPolicy and StatefulSet of a testnet's RPC node. */
import type {
  V1ConfigMap,
  V1Container,
  V1NetworkPolicy,
  V1PersistentVolumeClaimSpec,
  V1ResourceRequirements,
  V1Service,
  V1StatefulSet,
} from '@kubernetes/client-node'
import { allocatorEnvironment, rpcNodeFlags } from '@shardnet/node/config'
import type { TestnetDescription } from '@shardnet/rpc-node/description'
import { computeRpcNodeSize } from '@shardnet/rpc-node/size'
import { listSourceRanges, type Testnet } from '../api/testnet.ts'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import { type ClaimTemplate, claimTemplateName, readClaimTemplates } from './disk-claims.ts'
import { READ_BY_GROUP } from './genesis-volume.ts'
import { IMAGE_PROGRAMS } from './image-programs.ts'
import type { KubernetesObject, Manifest, ObjectMetadata } from '../api/kubernetes-object.ts'
import { hashSettings } from './kept-template.ts'
import { COMPONENT, LABEL, NOT_BACKED_UP, testnetLabels } from './labels.ts'
import { deriveGenesisInstance, PORTS, rpcNodeName } from './names.ts'
import {
  listClientPolicyPeers,
  DNS_EGRESS,
  buildRangeIngressRules,
  REMOTE_EGRESS,
  networkPolicyTcpPorts,
} from './network-policy.ts'
import { nonValidatorPodFields, podMetadata, podScheduling } from './pod-fields.ts'
import { inheritResourceLimits, buildNodeOptionsEnvVar, podResources } from './pod-resources.ts'
import { containerSecurityContext, podSecurityContext } from './pod-security.ts'

/** Value of the label `part`, by which the hub finds the RPC node's objects among all others. */
export const RPC_PART = 'rpc'

const DATA_PATH = '/data'
const DESCRIPTION_PATH = '/etc/shardnet/testnet'
const DESCRIPTION_KEY = 'testnet.json'

function rpcSelector(testnet: string): Readonly<Record<string, string>> {
  return { [LABEL.testnet]: testnet, 'app.kubernetes.io/component': COMPONENT.rpc }
}

function rpcLabels(testnet: string): Readonly<Record<string, string>> {
  return { ...testnetLabels(testnet), ...rpcSelector(testnet), [LABEL.part]: RPC_PART }
}

function rpcMetadata(testnet: string, context: BuildContext): ObjectMetadata {
  return buildMetadata(rpcNodeName(testnet), rpcLabels(testnet), context)
}

/**
 * The annotation that lists the keys of the user's annotations on the RPC node's Service, so that a
 * removed one shows as drift.
 */
const ANNOTATION_KEYS = 'shardnet.dev/annotation-keys'

/** The Service with the testnet's own name, which leads to the RPC node. */
export function buildRpcService(testnet: Testnet, context: BuildContext): Manifest<V1Service> {
  const { name } = testnet.metadata
  const { type = 'ClusterIP', annotations = {} } = testnet.spec.service ?? {}
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      ...buildMetadata(name, rpcLabels(name), context),
      annotations: { ...annotations, [ANNOTATION_KEYS]: Object.keys(annotations).join() },
    },
    spec: {
      type,
      // A second hop would replace the client's address, by which the NetworkPolicy decides.
      ...(type !== 'ClusterIP' && { externalTrafficPolicy: 'Local' }),
      ...(type === 'LoadBalancer' && { loadBalancerSourceRanges: listSourceRanges(testnet) }),
      selector: rpcSelector(name),
      ports: [{ name: 'http', port: PORTS.http, targetPort: 'http', protocol: 'TCP' }],
    },
  }
}

/** The ConfigMap with the file that tells the RPC node about its testnet. */
export function buildRpcConfigMap(
  description: TestnetDescription,
  context: BuildContext,
): Manifest<V1ConfigMap> {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: buildMetadata(
      rpcNodeName(description.name),
      { ...rpcLabels(description.name), ...NOT_BACKED_UP },
      context,
    ),
    data: { [DESCRIPTION_KEY]: JSON.stringify(description) },
  }
}

/**
 * The NetworkPolicy that admits the testnet's clients to the RPC node, and lets it call the
 * validators of every generation.
 */
export function buildRpcNetworkPolicy(
  document: Testnet,
  hasRemoteValidators: boolean,
  context: BuildContext,
): Manifest<V1NetworkPolicy> {
  const testnet = document.metadata.name
  const matchLabels = {
    ...rpcSelector(testnet),
    'app.kubernetes.io/component': COMPONENT.validator,
  }
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: rpcMetadata(testnet, context),
    spec: {
      podSelector: { matchLabels: rpcSelector(testnet) },
      policyTypes: ['Ingress', 'Egress'],
      ingress: [
        { from: listClientPolicyPeers(testnet), ports: networkPolicyTcpPorts(PORTS.http) },
        ...buildRangeIngressRules(listSourceRanges(document)),
      ],
      egress: [
        { to: [{ podSelector: { matchLabels } }], ports: networkPolicyTcpPorts(PORTS.http) },
        DNS_EGRESS,
        ...(hasRemoteValidators ? [REMOTE_EGRESS] : []),
      ],
    },
  }
}

/**
 * The annotation with a hash of the user's fields for the RPC node's pod, so that a removed one
 * shows as drift.
 */
const POD_SETTINGS = 'shardnet.dev/pod-settings'

interface RpcSetOptions {
  readonly image: string
  /** The identity in the testnet's root Secret. */
  readonly identity: string
  readonly hasValidatorsHere: boolean
  readonly isSuspended?: boolean
  /** The RPC node's existing StatefulSet, if any, whose claim template is immutable. */
  readonly found?: KubernetesObject | undefined
}

/**
 * The StatefulSet of the RPC node's one pod. Its template names no generation, so a resharding
 * leaves the pod running.
 */
export function buildRpcStatefulSet(
  { metadata: { name }, spec }: Testnet,
  { image, identity, hasValidatorsHere, isSuspended = false, found }: RpcSetOptions,
  context: BuildContext,
): Manifest<V1StatefulSet> {
  const pod = nonValidatorPodFields(spec, hasValidatorsHere)
  const resources = rpcResources(spec)
  const annotations = { [POD_SETTINGS]: hashSettings({ ...pod, resources }) }
  const description = { name: rpcNodeName(name), defaultMode: READ_BY_GROUP }
  const [claim = claimTemplate(spec, identity)] = readClaimTemplates(found)
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { ...rpcMetadata(name, context), annotations },
    spec: {
      serviceName: name,
      replicas: isSuspended ? 0 : 1,
      // Under the default policy, a pod that never became ready is not replaced by a new template.
      podManagementPolicy: 'Parallel',
      revisionHistoryLimit: 2,
      persistentVolumeClaimRetentionPolicy: {
        whenDeleted: spec.storage.retention,
        whenScaled: 'Retain',
      },
      selector: { matchLabels: rpcSelector(name) },
      template: {
        metadata: podMetadata(pod, rpcLabels(name)),
        spec: {
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          ...podScheduling(pod),
          securityContext: podSecurityContext(),
          containers: [rpcContainer(image, claim.metadata.name, resources)],
          volumes: [{ name: 'testnet', configMap: description }],
        },
      },
      volumeClaimTemplates: [claim],
    },
  }
}

/**
 * Builds the RPC node's claim template. It is named after the testnet's identity, so that
 * another ledger never mounts a retained volume.
 */
function claimTemplate({ storage, genesis }: Testnet['spec'], identity: string): ClaimTemplate {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: claimTemplateName(deriveGenesisInstance(identity, 0)) },
    spec: withoutUndefined<Wire<V1PersistentVolumeClaimSpec>>({
      accessModes: ['ReadWriteOnce'],
      storageClassName: storage.className,
      resources: { requests: { storage: `${computeRpcNodeSize(genesis.evm).volumeGib}Gi` } },
    }),
  }
}

function rpcResources(spec: Testnet['spec']): Wire<V1ResourceRequirements> {
  const { millicores, memoryMib } = computeRpcNodeSize(spec.genesis.evm)
  const limitsMin = { memory: `${memoryMib.limit}Mi` }
  const given = inheritResourceLimits(spec.resources, spec.auxiliaryResources, limitsMin)
  return podResources(given, { cpu: `${millicores.request}m`, memory: `${memoryMib.request}Mi` })
}

function rpcContainer(
  image: string,
  claim: string,
  resources: Wire<V1ResourceRequirements>,
): Wire<V1Container> {
  const probe = (path: string) => ({ httpGet: { path, port: 'http' }, timeoutSeconds: 5 })
  const variables = Object.entries(allocatorEnvironment).map(([name, value]) => ({ name, value }))
  return {
    name: 'rpc',
    image,
    args: [
      ...IMAGE_PROGRAMS.rpc,
      '--testnet',
      `${DESCRIPTION_PATH}/${DESCRIPTION_KEY}`,
      '--data',
      `${DATA_PATH}/rpc-node`,
      '--listen',
      `0.0.0.0:${PORTS.http}`,
    ],
    env: [buildNodeOptionsEnvVar(rpcNodeFlags), ...variables],
    ports: [{ name: 'http', containerPort: PORTS.http, protocol: 'TCP' }],
    resources,
    securityContext: containerSecurityContext(),
    // Both probes tolerate many failures, because the Service has no other pod. A restart would
    // also end every port-forward, and does not help a pod that is only short of CPU.
    livenessProbe: {
      ...probe('/livez'),
      periodSeconds: 30,
      timeoutSeconds: 30,
      failureThreshold: 10,
    },
    readinessProbe: { ...probe('/readyz'), periodSeconds: 2, failureThreshold: 15 },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      { name: claim, mountPath: DATA_PATH },
      { name: 'testnet', mountPath: DESCRIPTION_PATH, readOnly: true },
    ],
  }
}
