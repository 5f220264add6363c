import { must } from '@shardnet/protocol/primitives'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import type { LoadNetwork, Target } from '@shardnet/load-generator'
import { ensureAccountTable, type ProtocolParameters, SHARDS_MAX } from '@shardnet/node/config'
import type { TestnetStatus } from '@shardnet/operator/local'
import { InputError, refuse } from '../input-error.ts'
import { type LoadPlace } from '../load-input.ts'
import { localPlace } from '../place.ts'
import { normalisedAddress, parseTargets } from '../typed-url.ts'
import { loadNetworkOf, targetsOf } from './load-network.ts'

/** What the load generator needs to load a testnet, local or remote. */
export interface TestnetAccess {
  readonly network: LoadNetwork
  readonly targets: readonly Target[]
  /** Addresses that were given and did not answer at first. */
  readonly unplaced?: readonly string[]
  readonly protocol: ProtocolParameters
  /** As `spec.genesis.keys` of a Testnet. */
  readonly keys: 'Dealer' | 'Distributed' | 'unknown'
}

/** The access to a local testnet, from its status. */
export async function accessOfStatus(status: TestnetStatus): Promise<TestnetAccess> {
  const network = await loadNetworkOf(status)
  const { protocol, keys = 'Dealer' } = must(
    status.network,
    'a testnet that takes load has a network',
  )
  return { network, targets: targetsOf(status), protocol, keys }
}

/** The properties of a testnet that limit a workload. */
export function loadPlaceOf({ network, protocol }: TestnetAccess): LoadPlace {
  const { payloadBytesMax, blockIntervalMs } = protocol
  const { shards, accounts } = network
  // A load works on a successor whose shards have fewer than two accounts each.
  const spread = Math.floor((accounts.shards * accounts.perShard) / shards)
  const accountsPerShard = Math.max(spread, Math.min(2, accounts.perShard))
  return { shards, accountsPerShard, payloadBytesMax, blockIntervalMs }
}

/**
 * A testnet of which only addresses of validators are known; one is enough.
 * @throws {InputError} when addresses are none, or are not those of one testnet; LoadError when too
 * few answer.
 */
export async function accessOfUrls(
  urls: readonly string[],
  signal: AbortSignal,
): Promise<TestnetAccess> {
  const problems: string[] = []
  const typed = parseTargets(urls, problems)
  refuse(problems)
  const given = (await Promise.all(typed.map((url) => validatorsBehind(url, signal)))).flat()
  const addresses = [...new Set([...given, ...(await missingAddresses(given, signal))])]
  const { discoverNetwork } = await import('@shardnet/load-generator')
  const { SignatureKernel } = await import('@shardnet/node/signatures')
  const found = await discoverNetwork(addresses, signal, async (plan) => {
    const kernel = SignatureKernel.load()
    const deriveKeys = (seeds: Uint8Array) => kernel.derivePublicKeys(seeds)
    const { table, hash } = await ensureAccountTable(localPlace().cacheFolder, plan, deriveKeys)
    return { table, hash }
  })
  if (found.kind === 'problems')
    throw new InputError(found.problems.map((problem) => `--target: ${problem}`))
  const { httpAddress } = must(found.targets[0], 'a validator has described the network')
  return { ...found, keys: await keysAt(httpAddress, signal) }
}

/** The validators that an RPC node names, since a load bypasses it. Any other address stays. */
async function validatorsBehind(address: string, signal: AbortSignal): Promise<string[]> {
  const { RpcCallError, RpcClient } = await import('@shardnet/client/rpc')
  const client = new RpcClient(address)
  const found: string[] = []
  try {
    for (let shard = 0; shard < SHARDS_MAX; shard++) {
      const reply = await client.call('shardnet_getEndpoints', { shard }, { signal })
      if (reply.shard !== null) return [address]
      if (reply.addresses.length === 0) break
      found.push(...reply.addresses.flatMap((each) => normalisedAddress(each ?? '') ?? []))
    }
  } catch (error) {
    if (!(error instanceof RpcCallError)) throw error
  }
  return found.length === 0 ? [address] : found
}

async function keysAt(address: string, signal: AbortSignal): Promise<TestnetAccess['keys']> {
  const { RpcCallError, RpcClient } = await import('@shardnet/client/rpc')
  try {
    const { ceremony } = await new RpcClient(address).call('shardnet_getGenesis', {}, { signal })
    return ceremony === undefined ? 'Dealer' : 'Distributed'
  } catch (error) {
    if (error instanceof RpcCallError) return 'unknown'
    throw error
  }
}

/**
 * The other validators of each shard of which fewer than f + 1 were given, as one of these says.
 * With reconfiguration all of them, since any may be needed later.
 */
async function missingAddresses(given: readonly string[], signal: AbortSignal): Promise<string[]> {
  const { RpcCallError, RpcClient } = await import('@shardnet/client/rpc')
  const orNull = (error: unknown): null => {
    if (error instanceof RpcCallError) return null
    throw error
  }
  const clients = given.map((address) => new RpcClient(address))
  const statuses = await Promise.all(clients.map((each) => each.status({ signal }).catch(orNull)))
  const index = statuses.findIndex((status) => status !== null)
  const [client, first] = [clients[index], statuses[index]]
  if (client === undefined || !first) return []
  const missing: string[] = []
  for (let shard = 0; shard < first.shards; shard++) {
    const seats = statuses.flatMap((status) =>
      status?.id.shard === shard ? status.id.validator : [],
    )
    if (first.reconfiguration === null && seats.length > faultyMaxOf(first.validatorsPerShard))
      continue
    const reply = await client.call('shardnet_getEndpoints', { shard }, { signal }).catch(orNull)
    const others = reply?.addresses.filter((_, validator) => !seats.includes(validator)) ?? []
    missing.push(...others.flatMap((address) => normalisedAddress(address ?? '') ?? []))
  }
  return missing
}
