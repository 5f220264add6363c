import { stripUrlPath, type Target } from '@shardnet/node/follow'
import { isMethodNotFound, RpcCallError, RpcClient, type RpcReply } from '@shardnet/client/rpc'
import type { AccountPlan, ProtocolParameters } from '@shardnet/node/config'
import { bytesOfHex, hashOfBytes } from '@shardnet/protocol/primitives'
import { faultyMaxOf, type Seat } from '@shardnet/protocol/wire'
import { LoadError, type LoadNetwork } from '../../common/network.ts'

type Network = RpcReply<'shardnet_getNetwork'>

interface Answer {
  readonly address: string
  readonly id: Seat
  /** The shard in which the validator sits now. */
  readonly shard: number
  readonly network: Network
}

/**
 * Derives the account table of a genesis seed, or reads it from a cache, and returns its hash too.
 */
export type LoadAccountTable = (plan: AccountPlan) => Promise<{
  readonly table: Uint8Array
  readonly hash: string
}>

/** A testnet as its validators describe it, or why the addresses are not those of one testnet. */
export type Discovery =
  | {
      readonly kind: 'network'
      readonly network: LoadNetwork
      readonly targets: readonly Target[]
      /** The validator addresses that did not answer when the testnet was discovered. */
      readonly unplaced: readonly string[]
      readonly protocol: ProtocolParameters
    }
  | { readonly kind: 'problems'; readonly problems: readonly string[] }

/**
 * Identifies a running testnet from the `host:port` of its validators. The answers must agree, come
 * from at least f + 1 validators of each shard, and name the hash of the accounts that their seed
 * derives; otherwise the result lists the problems.
 * @throws {LoadError} when unreachable validators leave a shard with fewer than f + 1 answers.
 */
export async function discoverNetwork(
  addresses: readonly string[],
  signal: AbortSignal,
  tableOf: LoadAccountTable,
): Promise<Discovery> {
  const asked = await Promise.all(addresses.map((address) => queryValidator(address, signal)))
  const answers = asked.filter((each) => 'network' in each)
  const silent = asked.filter((each) => 'failure' in each)
  const [first] = answers
  const foreign = silent.filter(({ isForeign }) => isForeign).map(({ failure }) => failure)
  if (first === undefined && foreign.length > 0) return { kind: 'problems', problems: foreign }
  if (first === undefined) throw unreachable(silent.map(({ failure }) => failure))
  const problems = findConflicts(answers, first)
  if (problems.length > 0) return { kind: 'problems', problems }
  const short = describeShortShards(answers, first.network)
  // Without the missing answers nobody knows whether the addresses were enough.
  if (short.length > 0 && silent.length > 0)
    throw unreachable([...silent.map(({ failure }) => failure), ...short])
  if (short.length > 0) return { kind: 'problems', problems: short }
  const unplaced = addresses.filter((each) => !answers.some(({ address }) => address === each))
  return buildDiscovery(answers, first.network, tableOf, unplaced)
}

async function buildDiscovery(
  answers: readonly Answer[],
  { networkId, shards, validatorsPerShard, parameters }: Network,
  tableOf: LoadAccountTable,
  unplaced: readonly string[],
): Promise<Discovery> {
  const { accounts, seed, protocol } = parameters
  const { table, hash } = await tableOf({
    seed,
    shards: accounts.shards,
    perShard: accounts.perShard,
  })
  if (hash !== accounts.tableHash) {
    const problem = `the accounts of seed ${JSON.stringify(seed)} are not those of this testnet: its validators are of another version`
    return { kind: 'problems', problems: [problem] }
  }
  const network: LoadNetwork = {
    name: `testnet ${networkId.slice(0, 8)}`,
    networkId: hashOfBytes(bytesOfHex(networkId)),
    shards,
    validatorsPerShard,
    protocol,
    accounts: { shards: accounts.shards, perShard: accounts.perShard },
    genesisSeed: seed,
    accountTable: table,
  }
  const targets = answers.map(({ address, id }) => ({ ...id, httpAddress: address }))
  return { kind: 'network', network, targets, unplaced, protocol }
}

async function queryValidator(
  address: string,
  signal: AbortSignal,
): Promise<Answer | { readonly failure: string; readonly isForeign?: true }> {
  const client = new RpcClient(address)
  try {
    const { id, shard } = await client.status({ signal })
    const network = await client.call('shardnet_getNetwork', {}, { signal })
    return { address, id, shard, network }
  } catch (error) {
    if (!(error instanceof RpcCallError)) throw error
    if (error.failure.kind === 'badAnswer')
      return { failure: `${stripUrlPath(address)}: speaks another version of the RPC` }
    if (isMethodNotFound(error)) {
      const failure = `expected a shardnet validator (other nodes need --chain evm or --chain cometbft), got ${stripUrlPath(address)}`
      return { failure, isForeign: true }
    }
    return { failure: error.message }
  }
}

function findConflicts(answers: readonly Answer[], first: Answer): readonly string[] {
  const seats = new Map<string, string>()
  const genesis = JSON.stringify(first.network)
  return answers.flatMap(({ address, id, network }) => {
    if (JSON.stringify(network) !== genesis)
      return [
        `${stripUrlPath(address)} belongs to another testnet than ${stripUrlPath(first.address)}`,
      ]
    const seat = `validator ${id.validator} of shard ${id.shard}`
    const other = seats.get(seat)
    seats.set(seat, stripUrlPath(address))
    return other === undefined ? [] : [`${stripUrlPath(address)} and ${other} are both ${seat}`]
  })
}

function describeShortShards(answers: readonly Answer[], network: Network): readonly string[] {
  const needed = faultyMaxOf(network.validatorsPerShard) + 1
  return Array.from({ length: network.shards }, (_, shard) => shard).flatMap((shard) => {
    const count = answers.filter((answer) => answer.shard === shard).length
    return count >= needed
      ? []
      : [`expected at least ${needed} validators (f + 1) of shard ${shard}, got ${count}`]
  })
}

function unreachable(lines: readonly string[]): LoadError {
  return new LoadError('unreachable', lines.join('\n'))
}
