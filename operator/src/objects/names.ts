import { createHash } from 'node:crypto'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import type { ShardPlan } from '../plan/network/shard-plan.ts'

/** The ports on which a validator listens in its pod. */
export const PORTS = { p2p: 9_000, http: 8_080, admin: 9_090 } as const

/** The prefix of the names of a generation's objects, such as `demo-g1`. */
export function networkName({
  testnet,
  generation,
}: Pick<NetworkPlan, 'testnet' | 'generation'>): string {
  return `${testnet}-g${generation}`
}

const INSTANCE_CHARACTERS = 32

/** The `instance` of a genesis: a hash that is unique to a testnet's identity and a generation. */
export function deriveGenesisInstance(identity: string, generation: number): string {
  const words = `${identity}/${generation}`
  return createHash('sha256').update(words).digest('hex').slice(0, INSTANCE_CHARACTERS)
}

/** The DNS name of a network's validators, with `{shard}` and `{validator}` in it. */
export function validatorHostPattern(network: Pick<NetworkPlan, 'testnet' | 'generation'>): string {
  const set = `${networkName(network)}-shard-{shard}`
  return `${set}-{validator}.${set}`
}

/**
 * The `host:port` pattern of a network's validators from any namespace, with `{shard}` and
 * `{validator}` as placeholders.
 */
export function validatorAddressPattern(network: NetworkPlan, namespace: string): string {
  return `${validatorHostPattern(network)}.${namespace}.svc:${PORTS.http}`
}

/** The name of the StatefulSet, ConfigMap and NetworkPolicy of a testnet's RPC node. */
export function rpcNodeName(testnet: string): string {
  return `${testnet}-rpc`
}

/**
 * The name of a testnet's root Secret, the source of the owner's key, the admin tokens and a
 * dealer's keys. Only the hub reads it.
 */
export function rootSecretName(testnet: string): string {
  return `${testnet}-root`
}

/** The name of the ConfigMap with one part of a network's genesis. */
export function genesisName(
  network: Pick<NetworkPlan, 'testnet' | 'generation'>,
  part: number,
): string {
  return `${networkName(network)}-genesis-${part}`
}

/** The name of the Secret with the second copy of a genesis without a dealer. */
export function genesisCopyName(network: Pick<NetworkPlan, 'testnet' | 'generation'>): string {
  return `${networkName(network)}-genesis`
}

/** The name of the ConfigMap with one address book of validators in other clusters. */
export function addressBookName(
  network: Pick<NetworkPlan, 'testnet' | 'generation'>,
  book: number,
): string {
  return `${networkName(network)}-peers${book === 0 ? '' : `-${book}`}`
}

/**
 * The name of a successor's ConfigMap with one address book of its predecessor's HTTP addresses.
 */
export function predecessorAddressBookName(
  successor: Pick<NetworkPlan, 'testnet' | 'generation'>,
  book: number,
): string {
  return `${networkName(successor)}-predecessor${book === 0 ? '' : `-${book}`}`
}

/** The name of the Secret with a shard's keys, which its pods mount. */
export function shardSecretName(shard: Pick<ShardPlan, 'name'>): string {
  return `${shard.name}-keys`
}

/** The name of the Service by which other clusters reach one validator. */
export function exposedServiceName(shard: Pick<ShardPlan, 'name'>, validator: number): string {
  return `${shard.name}-${validator}-exposed`
}

/** The DNS name that the headless Service of its set gives to a validator. */
export function validatorHost(name: string, namespace: string): string {
  return `${name}.${name.slice(0, name.lastIndexOf('-'))}.${namespace}.svc`
}
