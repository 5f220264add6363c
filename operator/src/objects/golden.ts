import { Secret } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { stringify } from 'yaml'
import { Testnet } from '../api/testnet.ts'
import { buildHubShard } from '../plan/network/hub-shard.ts'
import { NOTHING_OBSERVED } from '../plan/network/observed.ts'
import { planTestnet } from '../plan/testnet/plan-testnet.ts'
import { buildAddressBookConfigMaps } from './address-book-config-map.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { buildValidatorNetworkPolicy } from './network-policy.ts'
import { buildRpcNetworkPolicy, buildRpcService, buildRpcStatefulSet } from './rpc-node.ts'
import { buildShardChildren } from './shard-children.ts'
import { buildActivationsPatch, buildShardSecret } from './shard-secret.ts'

const CONTEXT = {
  namespace: 'default',
  owner: {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Shard',
    name: 'demo-g1-shard-0',
    uid: '00000000-0000-0000-0000-000000000000',
    controller: true,
    blockOwnerDeletion: true,
  },
} as const

/** A small example Testnet over two clusters, which needs every kind of object. */
export function buildExampleTestnet(spec: object = {}): Testnet {
  return Testnet.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'demo' },
    spec: {
      image: 'registry.example/shardnet:1.0',
      placement: { clusters: [{ name: 'one' }, { name: 'two' }] },
      resources: { requests: { cpu: '500m', memory: '512Mi' }, limits: { memory: '1Gi' } },
      ...spec,
    },
  })
}

/**
 * The Kubernetes objects of the first shard of an example testnet, and then those of its RPC node.
 * @param spec fields that replace those of the example.
 */
export function buildExampleKubernetesObjects(spec: object = {}): readonly KubernetesObject[] {
  const testnet = buildExampleTestnet(spec)
  const { shards: parts } = planTestnet(testnet, NOTHING_OBSERVED)
  const shard = must(parts[0], 'a testnet has a shard')
  const object = buildHubShard(shard, { networkId: '00'.repeat(32), parts })
  const nothing = new Secret(new Uint8Array(32))
  const book = {
    local: [{ shard: 0, start: 0, count: 4 }],
    exposedValidators: [{ shard: 1, validator: 0, address: '192.0.2.7:31000' }],
  }
  const image = 'localhost/shardnet:0.1.0'
  return [
    buildValidatorNetworkPolicy(shard.network, true, CONTEXT),
    ...buildAddressBookConfigMaps(shard.network, book, CONTEXT),
    buildShardSecret(shard, { secret: nothing, tokens: { admin: 'admin', data: 'data' } }, CONTEXT),
    buildActivationsPatch(shard, 'open', CONTEXT.namespace),
    ...buildShardChildren(object, image, CONTEXT),
    buildRpcService(testnet, CONTEXT),
    buildRpcNetworkPolicy(testnet, true, CONTEXT),
    buildRpcStatefulSet(
      testnet,
      { image, identity: CONTEXT.owner?.uid ?? '', hasValidatorsHere: true },
      CONTEXT,
    ),
  ]
}

/**
 * The path and content of a YAML file with an example testnet's Kubernetes objects. It is
 * committed, so that reviews show every change.
 */
export function buildExampleObjectsYaml(): { readonly path: string; readonly content: string } {
  const documents = buildExampleKubernetesObjects().map((object) =>
    stringify(object, { lineWidth: 120, aliasDuplicateObjects: false }),
  )
  return {
    path: 'operator/test/objects/generated/objects.yaml',
    content: documents.join('---\n'),
  }
}
