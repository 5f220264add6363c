import type { CertificateScheme } from '@shardnet/protocol/wire'
import { CODED_SIZE_MIN, type Timing, type Uplink } from '@shardnet/protocol/consensus'
import type { EvmParameters } from '@shardnet/protocol/evm'
import type { Character } from '../composer/habits.ts'
import { drawFaultPlan, type FaultPlan, type RunKind } from '../faults/fault-plan.ts'
import { drawDealPlan, type DealPlan } from './deal-plan.ts'
import { drawEpochPlan, type EpochPlan } from './epoch-plan.ts'
import { drawNetworkPlan, type LastingPlan, type NetworkPlan } from './network-plan.ts'
import type { ReshardPlan } from './reshard-plan.ts'
import type { RpcNodePlan } from './rpc-node-plan.ts'
import { Random } from '@shardnet/protocol/primitives'

/**
 * `twins`: each is there twice and tells two audiences different things. `forgers`: each changes
 * fields of what it sends. `composers`: each uses true objects in the wrong roles.
 */
export type ByzantineKind = 'none' | 'twins' | 'forgers' | 'composers'

/** Everything about a world that its seed decides before it starts. */
export interface WorldPlan {
  readonly seed: number
  readonly kind: RunKind
  readonly shards: number
  /** Validators of each shard. */
  readonly size: number
  /** Votes take the tree, which so few members would not choose. */
  readonly hasTree?: boolean
  /** Bundles travel by the XOR tables. */
  readonly isForwarding?: boolean
  /** What hosts report of their uplinks; with it, bodies may be coded however short they are. */
  readonly uplink?: Uplink
  /** Hosts take the direct path where their replicas offer it, as real ones do; else never. */
  readonly isDirect: boolean
  readonly timing: Timing
  readonly epochs: EpochPlan
  readonly accountsPerShard: number
  /** Accounts that a shard can hold beside those of the genesis. */
  readonly accountsSpare: number
  readonly balance: number
  readonly outboxWindow: number
  readonly batchBytesMax: number
  readonly batchAgeMs: number
  /** The capacity of each admission queue. */
  readonly pendingTransactionsMax: number
  /** The budgets of replicas are small: this share of their bursts is left. */
  readonly budgetShare?: number
  readonly segmentBytesMax: number
  /** Pause between checkpoints of the ledger; null: every restart executes from a snapshot. */
  readonly checkpointMs: number | null
  readonly load: LoadPlan
  readonly deals: DealPlan
  /** The Ethereum chains, on which clients call contracts beside their payments. */
  readonly evm?: EvmParameters
  /** An RPC node follows the world, and clients use it. */
  readonly rpcNode?: RpcNodePlan
  /** The world hands its ledger to a successor. */
  readonly reshard?: ReshardPlan
  /**
   * The network has configurations. With 0 they only replace keys; otherwise validators move
   * between shards, so f bounds the faulty ones of the whole network.
   */
  readonly reconfigureEveryMs?: number
  /** With reconfiguration: most wipes take the keys too, and the owner registers new ones. */
  readonly isLosingKeys?: boolean
  /** The faults freeze as the death of f members of each shard; so many return with new keys. */
  readonly lostKeysShare?: number
  readonly network: NetworkPlan
  /** What the links are like after the fault phase; without it they heal. */
  readonly lasting?: LastingPlan
  readonly faults: FaultPlan
  /**
   * A liveness run asks for progress beside machines that never get well, before it asks for
   * everything.
   */
  readonly isFrozen: boolean
  /**
   * Forgers fill every table of the honest at the end of a liveness run; expensive, so not in all
   * of them.
   */
  readonly hasTableFilling: boolean
  /** The behaviour of the f Byzantine validators of each shard, if there are any. */
  readonly byzantine: ByzantineKind
  /** Of all composers; without it each draws its own. */
  readonly character?: Character
  /** Faults act for this long. */
  readonly faultPhaseMs: number
  /** Shards 0 and 1 cannot reach each other for this long from the start. */
  readonly relayOutageMs?: number
  /** The world begins by comparing its rate of blocks with that beside a member this far away. */
  readonly slowMemberDelayMs?: number
  /** Heights that each shard of a liveness run reaches. */
  readonly targetHeight: number
  /** Real BLS and ed25519 in place of the stand-ins. */
  readonly isCryptoReal: boolean
  /** The scheme of votes, where the committee allows it; `bls` if absent. */
  readonly certificates?: CertificateScheme
  /** A genesis with a rogue key is offered first, with real keys. */
  readonly hasRogueKey: boolean
  /** Every receiver decodes for itself. */
  readonly isDecodingApart: boolean
  /** Means of a sync and of the execution of a block. */
  readonly syncMs: number
  readonly executeMs: number
}

/** What clients do. */
export interface LoadPlan {
  /** Mean pause between two arrivals at a shard. */
  readonly pauseMs: number
  readonly transfersMax: number
  /** Probability that a payee is in another shard. */
  readonly crossShare: number
  /** Probability that a client writes or reads a cell in place of paying. */
  readonly cellShare: number
  /**
   * Probability that a transfer is odd: used or far nonce, too large an amount, expired, unknown
   * payer, sent twice.
   */
  readonly oddShare: number
  /**
   * Clients send nothing from this moment on, so that what was lost before is not made good by what
   * follows it; null: they go on.
   */
  readonly silentFromMs: number | null
  /** Moments at which a client hands one validator as many payments as it takes. */
  readonly floodsAtMs?: readonly number[]
}

/** What a caller may fix instead of leaving it to the seed. */
export interface PlanChanges {
  readonly kind?: RunKind
  readonly epochs?: EpochPlan
  readonly deals?: DealPlan
  readonly byzantine?: ByzantineKind
  readonly isFrozen?: boolean
  readonly isDirect?: boolean
  readonly hasTableFilling?: boolean
  readonly shards?: number
  readonly size?: number
  readonly hasTree?: boolean
  readonly isForwarding?: boolean
  readonly uplink?: Uplink
  readonly targetHeight?: number
  readonly accountsPerShard?: number
  readonly isDecodingApart?: boolean
  readonly isCryptoReal?: boolean
  readonly certificates?: CertificateScheme
  readonly checkpointMs?: number
}

/** So slow that an author codes unless too many others are as busy. */
export const SLOW_UPLINK: Uplink = { bytesPerMs: 1, backlogBytes: 0 }

/** As a validator has it by default. */
const PENDING_TRANSACTIONS_MAX = 8_192
const CODED_SHARE = 0.5
/** A batch in chunks is a message from each member to each. */
const CODED_SIZE_MAX = 20
const BYZANTINE_ONE_IN = 6
/** Of the other worlds. */
const COMPOSERS_ONE_IN = 8
/** The load of a world is always light: the others stand for the batches of a heavy one. */
const DIRECT_SHARE = 0.6
const TINY_QUEUE_SHARE = 0.15
const FLOOD_SHARE = 0.2
const SILENT_SHARE = 0.25
const FROZEN_SHARE = 0.5
const TABLE_FILLING_SHARE = 0.25
/** Of the worlds whose seed gives them three shards or more. */
const FORWARDING_SHARE = 0.4
const REAL_CRYPTO_ONE_IN = 1_000
const DECODING_APART_ONE_IN = 16
const ROGUE_KEY_ONE_IN = 128

/** Numbers of shards, as often as they are drawn: a world of four costs as much as five of one. */
const SHARDS: readonly number[] = [
  ...Array.from({ length: 28 }, () => 1),
  ...Array.from({ length: 10 }, () => 2),
  3,
  4,
]

/**
 * Committee sizes by number of shards, as often as they are drawn: what is rare is expensive,
 * because messages grow with the square.
 */
const SIZES: Readonly<Record<number, readonly number[]>> = {
  1: [4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 7, 7, 10],
  2: [4, 4, 4, 4, 4, 4, 4, 4, 4, 7],
}

/** Sizes at which messages take other ways. Such a world costs as much as ten others. */
const LARGE_SHAPES = [
  { shards: 1, size: 20 },
  { shards: 2, size: 17 },
  { shards: 9, size: 4 },
  { shards: 1, size: 40, hasTableFilling: false },
  { shards: 1, size: 20, hasTree: true, hasTableFilling: false },
  { shards: 2, size: 17, hasTree: true, hasTableFilling: false },
]
const LARGE_ONE_IN = 100

/**
 * Derives the whole configuration of a simulated testnet from a seed: shards, committee size,
 * timing, load, faults and Byzantine behaviour. Each seed enables its own subset of the faults
 * (swarm testing: Groce et al., ISSTA 2012). The labels of the random streams are part of what a
 * seed means, so renaming one changes every run.
 * @param changes fields to fix instead of drawing them.
 */
export function drawWorldPlan(seed: number, changes: PlanChanges = {}): WorldPlan {
  const random = new Random(seed, 'plan')
  const kind = random.chance(0.25) ? 'safety' : 'liveness'
  const shards = random.pick(SHARDS)
  const size = random.pick(SIZES[shards] ?? [4])
  const epochs = changes.epochs ?? drawEpochPlan(new Random(seed, 'epochs'))
  const faultPhaseMs = random.between(5_000, 25_000) + (epochs.isFocused ? 10_000 : 0)
  const drawn: WorldPlan = {
    seed,
    kind,
    shards,
    size,
    isDirect: new Random(seed, 'direct path').chance(DIRECT_SHARE),
    timing: { ...drawTiming(random), sleepMs: new Random(seed, 'sleep').pick([0, 2_000]) },
    epochs,
    accountsPerShard: random.pick([2, 3, 6, 12]),
    accountsSpare: new Random(seed, 'accounts').pick([1, 4, 1_000]),
    balance: random.pick([50, 1_000, 1_000_000]),
    outboxWindow: random.pick([16, 16, 64, 16_384]),
    batchBytesMax: random.pick([1_024, 4_096, 65_536]),
    batchAgeMs: new Random(seed, 'batch age').pick([1, 50]),
    pendingTransactionsMax: PENDING_TRANSACTIONS_MAX,
    segmentBytesMax: random.pick([4_096, 16_384, 65_536, 1_048_576]),
    checkpointMs: random.chance(0.5) ? random.between(1_000, 20_000) : null,
    load: {
      // Work is what makes a block every moment instead of every second: so much of it that a world
      // stays affordable.
      pauseMs: random.pick([1_000, 2_500, 6_000]) * Math.sqrt(shards),
      transfersMax: random.pick([1, 3, 8]),
      crossShare: random.pick([0, 0.3, 0.9]),
      cellShare: random.pick([0, 0.3]),
      oddShare: random.pick([0, 0.1, 0.3]),
      silentFromMs: random.chance(SILENT_SHARE) ? random.between(0.2, 1) * faultPhaseMs : null,
    },
    deals: changes.deals ?? drawDealPlan(new Random(seed, 'deal plan')),
    network: drawNetworkPlan(new Random(seed, 'network plan')),
    faults: drawFaultPlan(new Random(seed, 'fault plan'), kind, epochs),
    isFrozen: new Random(seed, 'frozen').chance(FROZEN_SHARE),
    hasTableFilling: new Random(seed, 'crowded').chance(TABLE_FILLING_SHARE),
    // The label seeds the stream: another one would change what every seed runs.
    byzantine: drawByzantineKind(new Random(seed, 'liars')),
    faultPhaseMs,
    targetHeight: epochs.isFocused ? 15 : shards === 1 ? 40 : random.pick([15, 25, 40]),
    isCryptoReal: seed % REAL_CRYPTO_ONE_IN === REAL_CRYPTO_ONE_IN - 1,
    certificates: new Random(seed, 'certificates').pick(['ed25519', 'bls'] as const),
    hasRogueKey: seed % ROGUE_KEY_ONE_IN === 1,
    isDecodingApart: seed % DECODING_APART_ONE_IN === 0,
    syncMs: random.pick([0.2, 1, 5]),
    executeMs: random.pick([0.1, 1, 20]),
  }
  const outboxWindow = drawn.deals.outboxWindow ?? drawn.outboxWindow
  const shaped = { ...drawn, outboxWindow, ...largeShapeOf(seed, changes) }
  const mayCode =
    changes.size === undefined && shaped.size >= CODED_SIZE_MIN && shaped.size <= CODED_SIZE_MAX
  const isCoded = mayCode && new Random(seed, 'uplinks').chance(CODED_SHARE)
  const mayForward = changes.shards === undefined && shaped.shards >= 3
  const isForwarding = mayForward && new Random(seed, 'routing').chance(FORWARDING_SHARE)
  const uplink = isCoded && { uplink: SLOW_UPLINK }
  const overload = Object.keys(changes).length === 0 && drawOverload(shaped)
  return { ...shaped, ...uplink, ...overload, ...(isForwarding && { isForwarding }), ...changes }
}

/**
 * Overloads admission in some worlds: with queues that hold hardly anything, or with a flood of
 * payments. Only small worlds get a flood, because each member executes its thousands of payments.
 */
function drawOverload({ seed, shards, size, load, faultPhaseMs }: WorldPlan): Partial<WorldPlan> {
  const random = new Random(seed, 'overload')
  if (random.chance(TINY_QUEUE_SHARE)) return { pendingTransactionsMax: random.pick([1, 4]) }
  if (shards * size > 4 || !random.chance(FLOOD_SHARE)) return {}
  const atMs = random.between(0.1, 0.9) * faultPhaseMs
  const floodsAtMs = random.chance(0.5) ? [atMs] : [atMs, atMs + random.exponential(100)]
  // Each account has a window of 64 nonces.
  return { accountsPerShard: 128, batchBytesMax: 65_536, load: { ...load, floodsAtMs } }
}

function largeShapeOf(seed: number, { shards, size }: PlanChanges): Partial<WorldPlan> {
  if (seed % LARGE_ONE_IN !== LARGE_ONE_IN / 2 || (shards ?? size) !== undefined) return {}
  const shape = LARGE_SHAPES[Math.floor(seed / LARGE_ONE_IN) % LARGE_SHAPES.length]
  return { ...shape, targetHeight: 12 }
}

function drawByzantineKind(random: Random): ByzantineKind {
  if (random.below(BYZANTINE_ONE_IN) === 0) return random.pick(['twins', 'forgers', 'forgers'])
  return random.below(COMPOSERS_ONE_IN) === 0 ? 'composers' : 'none'
}

function drawTiming(random: Random): Timing {
  const networkDelayMs = random.pick([20, 50, 100])
  const idleBlockIntervalMs = random.pick([500, 1_000])
  return {
    networkDelayMs,
    idleBlockIntervalMs,
    viewTimeoutMs: idleBlockIntervalMs + networkDelayMs * random.pick([7, 10, 20]),
    blockIntervalMs: random.pick([0, 50]),
  }
}
