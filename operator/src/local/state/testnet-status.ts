import { RpcNodeReport } from '@shardnet/rpc-node/description'
import { z } from 'zod'
import { StoredTestnet } from '../../api/testnet.ts'
import { StoredNetwork } from '../../api/shard.ts'
import { FaultStatus } from './fault-status.ts'
import { Mode } from './mode.ts'
import { ProcessIdentity } from './process-identity.ts'
import { Handover, StoredRegions } from './testnet-state.ts'

const ValidatorStatus = z.strictObject({
  /** The validator's name, such as `demo-g1-shard-0-2`. */
  name: z.string(),
  generation: z.number(),
  shard: z.number(),
  validator: z.number(),
  /**
   * The state of a local validator's process. `running`: it accepts clients, but may not be ready.
   * `standby`: it belongs to a successor and has no state yet. `waiting`: it exited and will be
   * restarted. `paused` and `down` are caused by a fault.
   */
  state: z.enum(['starting', 'standby', 'running', 'waiting', 'stopped', 'paused', 'down']),
  /**
   * The validator's process id, or null. In dense mode all validators of a generation share one.
   */
  pid: z.number().nullable(),
  /** The `host:port` of a validator's RPC and metrics. */
  httpAddress: z.string(),
  /** The `host:port` at which a local validator's peers reach it. */
  p2pAddress: z.string(),
  restarts: z.number(),
  /** The number of consecutive exits soon after a start. A kill by a fault does not count. */
  deathsInRow: z.number(),
  /**
   * The time since which the validator accepts clients, in Unix milliseconds; null while it does
   * not.
   */
  upAtMs: z.number().nullable(),
  /**
   * The time of the next restart, in Unix milliseconds; null unless the state is `waiting` or
   * `down`.
   */
  startsAtMs: z.number().nullable(),
  /** The reason for the validator's last exit, as text for the user; null if it has not exited. */
  lastEnd: z.string().nullable(),
  /**
   * The time of a validator's last exit, in Unix milliseconds; absent if the supervisor stopped the
   * validator.
   */
  exitedAtMs: z.number().optional(),
  /** Whether a Fault caused the last exit. */
  wasKilled: z.boolean().optional(),
  /**
   * The state of the registration of the validator's new keys; absent unless one is pending or
   * refused.
   */
  registration: z.strictObject({ isRefused: z.boolean(), message: z.string() }).optional(),
  dataDirectory: z.string(),
  logFile: z.string(),
})
/**
 * The process state, addresses and files of one local validator, as its supervisor reports them.
 */
export type ValidatorStatus = z.infer<typeof ValidatorStatus>

const ReshardingStatus = z.strictObject({
  /**
   * The phase, as in protocol/docs/resharding.md. In `recreating` an empty network starts, and
   * in `removing` a generation that is no longer needed is stopped.
   */
  phase: z.enum(['standby', 'draining', 'cancelling', 'starting', 'recreating', 'removing']),
  /**
   * A resharding's progress as a count such as `3/8`, of new validators or of drained old shards.
   * It may be empty.
   */
  progress: z.string(),
  /** A sentence for the user on the step that the resharding is waiting for. */
  message: z.string(),
  /** The reason why the resharding is stalled; null while it makes progress. */
  problem: z.string().nullable(),
})
/** The phase and progress of a local testnet's pending or running change to a new generation. */
export type ReshardingStatus = z.infer<typeof ReshardingStatus>

const RpcNodeStatus = z.strictObject({
  /**
   * The RPC node's state. In `running` it answers at the URL; in `waiting` it has exited and will
   * restart.
   */
  state: z.enum(['starting', 'running', 'waiting']),
  /** The `host:port` on which the RPC node listens. */
  listen: z.string(),
  /** A sentence for the user if the default or remembered address was not available, else null. */
  note: z.string().nullable(),
  /**
   * The RPC node's own report of the data that it serves and lacks; null unless it is `running`.
   */
  report: RpcNodeReport.nullable(),
  pid: z.number().nullable(),
  /** The number of the RPC node's consecutive exits soon after a start. */
  deathsInRow: z.number(),
  /** The reason for the RPC node's last exit, as text for the user; null if it has not exited. */
  lastEnd: z.string().nullable(),
  logFile: z.string(),
})

const GenerationFiles = z.strictObject({
  network: StoredNetwork,
  networkId: z.string(),
  genesisFile: z.string(),
  validators: z.array(
    ValidatorStatus.pick({
      name: true,
      shard: true,
      validator: true,
      dataDirectory: true,
      logFile: true,
    }),
  ),
})

/**
 * One testnet of this machine as its supervisor knows it; `addLiveHealthToStatus` adds its health.
 */
export const TestnetStatus = z.strictObject({
  name: z.string(),
  /**
   * The state of a local testnet's processes. In `running` all accept clients; in `ending` they are
   * stopping.
   */
  state: z.enum(['starting', 'running', 'resharding', 'ending', 'stopped']),
  /**
   * Whether a local testnet's latest launch runs one process for each validator, or one for all.
   */
  mode: Mode,
  folder: z.string(),
  /** The time of a local testnet's latest launch, in Unix milliseconds; `ttl` counts from then. */
  createdAtMs: z.number(),
  supervisor: ProcessIdentity.nullable(),
  /** The number of genesis accounts whose keys are derived so far; absent at other times. */
  derivedAccounts: z.number().optional(),
  /**
   * The URL of a local testnet's page and JSON-RPC, such as `http://127.0.0.1:7400`; null when
   * stopped.
   */
  url: z.string().nullable(),
  /** The status of a local testnet's RPC node; null while the testnet is stopped. */
  rpcNode: RpcNodeStatus.nullable(),
  document: StoredTestnet,
  /**
   * The generation that serves; null before its genesis exists. In a resharding it is the
   * predecessor, until each new shard has a quorum of ready validators.
   */
  network: StoredNetwork.nullable(),
  networkId: z.string().nullable(),
  /** The regions that the serving generation emulates; absent without any. */
  regions: StoredRegions.optional(),
  /**
   * The progress message of an unfinished genesis ceremony. Meanwhile the testnet has no network id
   * and no genesis file.
   */
  ceremony: z.string().optional(),
  genesisFile: z.string().nullable(),
  accountsFile: z.string().nullable(),
  /** The network with whose snapshots generation 1 began, and their folder; absent without any. */
  origin: z.strictObject({ networkId: z.string(), directory: z.string() }).optional(),
  validators: z.array(ValidatorStatus),
  /** The pause and the inherited ledger of the resharding that began the serving generation. */
  handover: Handover.nullable(),
  /** The validators of generations that do not serve yet or no longer serve. */
  otherValidators: z.array(ValidatorStatus),
  /** All generations that have files, including removed predecessors; oldest first. */
  generations: z.array(GenerationFiles),
  resharding: ReshardingStatus.nullable(),
  /** The recent distinct statuses of a resharding, numbered, so that a poller misses no phase. */
  steps: z.array(ReshardingStatus.extend({ number: z.number(), atMs: z.number() })),
  /** The faults that are active now. */
  faults: z.array(FaultStatus),
  /** The error of the supervisor's last reconcile, for the user; null if it succeeded. */
  problem: z.string().nullable(),
})

/** The status of a local testnet as its supervisor reports it, without its health. */
export type TestnetStatus = z.infer<typeof TestnetStatus>
