/**
 * The terms in which a testnet is planned. A testnet is a series of generations, and each
 * generation is a network with a genesis of its own. A {@link NetworkPlan} holds the parameters of
 * that genesis, and never changes. A value that was chosen for it, because the Testnet left the
 * field out, does not count as a difference when the two are compared later. So neither larger
 * disks nor a release with other defaults start another network.
 *
 * `placement.ts` assigns the validators to clusters from the specification alone. The validators of
 * one shard in one cluster are a set (`shard-plan.ts`), which on Kubernetes travels to its member
 * as a Shard (`shard-object.ts`, `hub-shard.ts`). `budget.ts` divides a shard's disruption budget
 * among its sets and counts the exposed validators, and `address-book.ts` says where one cluster
 * finds the validators of the others.
 *
 * `planTestnet` takes the state of `observed.ts` and returns the actions of `action.ts`. It learns
 * from `wanted.ts` which generations match the Testnet, and from `generations.ts` which one has the
 * ledger. `change.ts` refuses forbidden edits on one machine, where no API server does.
 * `disk-budget.ts` and `evm-chains.ts` check that disks and memory suffice, `idleness.ts` times
 * `idleAfter` for the hub, and `plan-validators.ts` decides which local processes to start.
 */
import { durationMs } from '@shardnet/load-generator/schema'
import {
  DEFAULT_PROTOCOL,
  resolveOutboxWindow,
  type DiskFactors,
  type ProtocolParameters,
} from '@shardnet/node/config'
import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { type EvmSettings, newChainId } from '../../api/evm.ts'
import type { Program } from '../../api/program.ts'
import { resolveTimeouts } from '../../api/regions.ts'
import type { Testnet } from '../../api/testnet.ts'
import { type Backend, chooseEpochBytes, computeDiskBytesMax } from './disk-budget.ts'
import { faultyMax } from './placement.ts'

/** The identity and size of a successor's predecessor, which stay known after that is removed. */
export interface Predecessor {
  readonly generation: number
  readonly networkId: string
  readonly shards: number
  readonly validatorsPerShard: number
}

/** The facts that generation 1 takes from the network whose snapshots it begins with. */
export interface OriginFacts {
  /** The number of shards for which the accounts of a testnet's origin network were funded. */
  readonly fundedShards: number
  /** The id of Ethereum chain 0 of a testnet's origin network, if that has chains. */
  readonly chainId?: number | undefined
}

/**
 * The inputs of the genesis of one generation of a testnet. Changing any of them makes a different
 * network.
 */
export interface NetworkPlan {
  readonly testnet: string
  /** The number of this network among the testnet's successive networks, from 1. */
  readonly generation: number
  /** The public seed from which accounts and workload are derived. */
  readonly seed: string
  readonly shards: number
  readonly validatorsPerShard: number
  readonly protocol: ProtocolParameters
  /** `Distributed` if the validators make their own keys; absent if a dealer derives them. */
  readonly keys?: 'Distributed' | undefined
  /**
   * The Ethereum chains; absent if there are none. Their `alloc` never changes and may be large, so
   * it stays in the Testnet.
   */
  readonly evm?: EvmSettings | undefined
  /** Of a program: a hash of its setup and ports. The files of the setup are its genesis. */
  readonly setup?: string | undefined
  /** Absent if less than a third of the validators may be away. */
  readonly tolerates?: 'minority' | undefined
  /**
   * The network whose ledger this generation inherits; absent if it begins with the accounts of its
   * genesis.
   */
  readonly predecessor?: Predecessor | undefined
  readonly accounts: {
    /** For an inherited ledger, the number of shards for which its accounts were first funded. */
    readonly shards?: number | undefined
    readonly perShard: number
    /** The balance of each genesis account, in decimal digits. */
    readonly balance: string
  }
}

/**
 * Plans a Testnet's network as a new generation with an empty ledger. Unless the Testnet sets
 * `epochBytes`, it is chosen to fit the backend's disk budget.
 * @param launchedAtMs as in `ObservedTestnet`
 */
export function planFreshNetwork(
  testnet: Testnet,
  generation: number,
  backend: Backend = 'pods',
  launchedAtMs = 0,
): NetworkPlan {
  const chainId = newChainId(launchedAtMs, generation)
  const draft = buildNetworkPlan(testnet, generation, DEFAULT_PROTOCOL.epochBytes, chainId)
  const diskBytesMax = computeDiskBytesMax(testnet.spec.storage.size, backend)
  return buildNetworkPlan(testnet, generation, chooseEpochBytes(draft, diskBytesMax), chainId)
}

/** Plans generation 1 of a Testnet that begins with another network's snapshots. */
export function planSeededNetwork(
  testnet: Testnet,
  origin: OriginFacts,
  backend: Backend,
): NetworkPlan {
  const seeded = (epochBytes: number): NetworkPlan => {
    const network = buildNetworkPlan(testnet, 1, epochBytes, origin.chainId)
    return { ...network, accounts: { ...network.accounts, shards: origin.fundedShards } }
  }
  const diskBytesMax = computeDiskBytesMax(testnet.spec.storage.size, backend)
  return seeded(chooseEpochBytes(seeded(DEFAULT_PROTOCOL.epochBytes), diskBytesMax))
}

/** Plans a Testnet's network as the successor of `from`, with epochs sized for its accounts. */
export function planSuccessorNetwork(
  testnet: Testnet,
  generation: number,
  from: { readonly network: NetworkPlan; readonly networkId: string; readonly accounts: number },
  backend: Backend,
): NetworkPlan {
  const { network, networkId } = from
  const { shards, validatorsPerShard } = network
  const draft = buildNetworkPlan(
    testnet,
    generation,
    DEFAULT_PROTOCOL.epochBytes,
    network.evm?.chainId,
  )
  const diskBytesMax = computeDiskBytesMax(testnet.spec.storage.size, backend)
  const epochBytes = chooseEpochBytes(computeDiskFactors(draft, from.accounts), diskBytesMax)
  return {
    ...buildNetworkPlan(testnet, generation, epochBytes, network.evm?.chainId),
    predecessor: { generation: network.generation, networkId, shards, validatorsPerShard },
    accounts: { ...network.accounts, shards: network.accounts.shards ?? shards },
  }
}

/** The inputs of a network's disk needs, with `accounts` spread evenly over its shards. */
export function computeDiskFactors(network: NetworkPlan, accounts: number): DiskFactors {
  const { shards, validatorsPerShard, protocol, evm } = network
  const perShard = Math.ceil(accounts / shards)
  return { shards, validatorsPerShard, protocol, evm, accounts: { perShard } }
}

/** The fields of `spec.protocol` whose defaults follow from other fields of the genesis. */
const DERIVED_FIELDS = ['viewTimeoutMs', 'networkDelayMs', 'outboxWindow'] as const

/** The name by which {@link listOverriddenFields} lists a table of round trips. */
export const ROUND_TRIPS_FIELD = 'roundTrips'

/**
 * Lists the fields in which a Testnet gave a network another value than the derived default. It is
 * recorded with a new network, because leaving out such a field later is an edit.
 */
export function listOverriddenFields(
  { spec }: Testnet,
  network: Pick<NetworkPlan, 'protocol'>,
): string[] {
  const overridden = DERIVED_FIELDS.filter((field) => {
    if (spec.protocol[field] !== network.protocol[field]) return false
    const unset = { ...spec, protocol: { ...spec.protocol, [field]: undefined } }
    return resolveDerivedFields(unset)[field] !== network.protocol[field]
  })
  return spec.placement.roundTrips === undefined ? overridden : [...overridden, ROUND_TRIPS_FIELD]
}

/**
 * Whether a Testnet describes the genesis of an existing network. The network's predecessor, and
 * the values that were chosen for it, do not count as differences.
 * @param overridden the result of {@link listOverriddenFields} when the network was created.
 */
export function describesNetwork(
  testnet: Testnet,
  found: NetworkPlan,
  overridden: readonly string[],
): boolean {
  const protocol = { ...testnet.spec.protocol }
  for (const field of DERIVED_FIELDS) {
    if (protocol[field] !== undefined) continue
    if (overridden.includes(field)) return false
    protocol[field] = found.protocol[field]
  }
  const asked = buildNetworkPlan(
    { ...testnet, spec: { ...testnet.spec, protocol } },
    found.generation,
    found.protocol.epochBytes,
    found.evm?.chainId,
  )
  const accounts = { ...found.accounts, ...asked.accounts }
  const isSame = isDeepStrictEqual(found, { ...found, ...asked, accounts })
  return isSame && found.tolerates === asked.tolerates
}

function resolveDerivedFields(
  spec: Testnet['spec'],
): Pick<ProtocolParameters, (typeof DERIVED_FIELDS)[number]> {
  return { ...resolveTimeouts(spec), outboxWindow: resolveOutboxWindow(spec) }
}

function buildNetworkPlan(
  testnet: Testnet,
  generation: number,
  chosenEpochBytes: number,
  chosenChainId = 0,
): NetworkPlan {
  const { genesis, shards, validatorsPerShard, program } = testnet.spec
  const { reconfiguration, ...protocol } = testnet.spec.protocol
  const { keys, evm } = genesis
  return {
    testnet: testnet.metadata.name,
    generation,
    seed: genesis.seed,
    shards,
    validatorsPerShard,
    protocol: {
      ...protocol,
      ...resolveDerivedFields(testnet.spec),
      epochBytes: protocol.epochBytes ?? chosenEpochBytes,
      reconfigureEveryMs: durationMs(reconfiguration?.every ?? '0s'),
      // A program has no epoch after which a validator with an empty disk could vote again.
      ...(program && { epochBlocks: 0 }),
    },
    ...(program && describeProgram(program)),
    ...(keys === 'Distributed' && { keys }),
    ...(evm && {
      evm: {
        chains: evm.chains,
        chainId: evm.chainId ?? chosenChainId,
        gasLimit: evm.gasLimit,
        cellsMax: evm.cellsMax,
      },
    }),
    accounts: { perShard: genesis.accountsPerShard, balance: genesis.balance },
  }
}

function describeProgram({ setup, ports, tolerates }: Program) {
  const inputs = JSON.stringify([setup, ports.rpc, ports.peers, ports.step])
  return { setup: hash('sha256', inputs), ...(tolerates === 'minority' && { tolerates }) }
}

/** Counts the validators of a shard that may be away while it goes on. */
export function countTolerated({
  validatorsPerShard: size,
  tolerates,
}: Pick<NetworkPlan, 'validatorsPerShard' | 'tolerates'>): number {
  return tolerates === 'minority' ? Math.floor((size - 1) / 2) : faultyMax(size)
}

/** Counts the validators that a shard needs to go on. */
export function countQuorum(
  network: Pick<NetworkPlan, 'validatorsPerShard' | 'tolerates'>,
): number {
  return network.validatorsPerShard - countTolerated(network)
}

/**
 * Whether a network draws its committees at random, by a ceremony or by periodic moves, so that a
 * validator's id need not be its seat.
 */
export function hasDrawnSeats(network: Pick<NetworkPlan, 'protocol' | 'keys'>): boolean {
  return network.keys === 'Distributed' || hasValidatorMoves(network)
}

/** Whether a network periodically moves validators between shards. */
export function hasValidatorMoves({ protocol }: Pick<NetworkPlan, 'protocol'>): boolean {
  return protocol.reconfigureEveryMs > 0
}
