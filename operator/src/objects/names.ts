import { createHash } from 'node:crypto'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import type { ShardPlan } from '../plan/network/shard-plan.ts'

/** Where validators listen in a pod. */
export const PORTS = { p2p: 9_000, http: 8_080, admin: 9_090 } as const

/** The prefix of the names of a generation's objects, such as `demo-g1`. */
export function networkName({
  testnet,
  generation,
}: Pick<NetworkPlan, 'testnet' | 'generation'>): string {
  return `${testnet}-g${generation}`
}

const INSTANCE_CHARACTERS = 32

/** The `instance` of a genesis: a hash that is unique to a Testnet's UID and a generation. */
export function instanceOf(testnetUid: string, generation: number): string {
  const words = `${testnetUid}/${generation}`
  return createHash('sha256').update(words).digest('hex').slice(0, INSTANCE_CHARACTERS)
}

/** The DNS name of a network's validators, with `{shard}` and `{validator}` in it. */
export function hostPatternOf(network: Pick<NetworkPlan, 'testnet' | 'generation'>): string {
  const set = `${networkName(network)}-shard-{shard}`
  return `${set}-{validator}.${set}`
}

/** The `host:port` of a network's validators from any namespace, with the same placeholders. */
export function validatorAddressPattern(network: NetworkPlan, namespace: string): string {
  return `${hostPatternOf(network)}.${namespace}.svc:${PORTS.http}`
}

/** The name of the StatefulSet, ConfigMap and NetworkPolicy of a testnet's RPC node. */
export function rpcNodeName(testnet: string): string {
  return `${testnet}-rpc`
}

/** The secret of the owner's key, the admin tokens and a dealer's keys. Only the hub reads it. */
export function rootSecretName(testnet: string): string {
  return `${testnet}-root`
}

/** One part of the genesis of a network. */
export function genesisName(
  network: Pick<NetworkPlan, 'testnet' | 'generation'>,
  part: number,
): string {
  return `${networkName(network)}-genesis-${part}`
}

/** One book with addresses of validators in other clusters. */
export function addressBookName(
  network: Pick<NetworkPlan, 'testnet' | 'generation'>,
  book: number,
): string {
  return `${networkName(network)}-peers${book === 0 ? '' : `-${book}`}`
}

/** One book with the HTTP addresses of a successor's predecessor. */
export function predecessorBookName(
  successor: Pick<NetworkPlan, 'testnet' | 'generation'>,
  book: number,
): string {
  return `${networkName(successor)}-predecessor${book === 0 ? '' : `-${book}`}`
}

/** The secret of one shard, which its pods mount. */
export function shardSecretName(shard: Pick<ShardPlan, 'name'>): string {
  return `${shard.name}-keys`
}

/** The Service that other clusters reach one validator by. */
export function exposedServiceName(shard: Pick<ShardPlan, 'name'>, validator: number): string {
  return `${shard.name}-${validator}-exposed`
}

/** The DNS name that the headless Service of its set gives to a validator. */
export function validatorHost(name: string, namespace: string): string {
  return `${name}.${name.slice(0, name.lastIndexOf('-'))}.${namespace}.svc`
}
