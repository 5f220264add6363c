/**
 * This folder has the code that the supervisor and the commands share: a local testnet's folder,
 * and the ways to reach its processes. This file stores `testnet.json`: the wanted document, the
 * generations with their ports and processes, and how far a resharding has come. It is written to a
 * temporary file, synced and renamed, so a reader or a crash sees the old state or the new one.
 * It holds no path, so the folder can move. `state-migration.ts` reads its earlier formats.
 *
 * Only the holder of the folder's lock (`claim.ts`) writes it: the launcher, which then passes the
 * lock to the supervisor. A lock names its process and is taken over when that has ended, never
 * after a time. Process ids are reused, so `process-identity.ts` knows a process by its id and its
 * start time, and checks both before it sends a signal. While a supervisor runs, commands ask it
 * through a Unix socket, with one line of JSON each way (`control.ts`). `testnet-status.ts` and
 * `fault-status.ts` describe its answers.
 *
 * `testnet-folder.ts` has the main paths. A user may keep files of their own in a testnet's folder,
 * so `own-files.ts` removes from it only what matches the patterns in `testnet-files.ts`, and a new
 * kind of file needs a pattern there. `root-secret.ts` and `admin-secret.ts` keep the secrets
 * behind keys and tokens. `ports.ts` finds ports for validators, and `rpc-address.ts` reserves that
 * of the RPC node. `mode.ts` says at which sizes validators share a process by default, and
 * `advice.ts` words commands for messages to suggest.
 */

import { Address } from '@shardnet/node/config'
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { AttemptRecord, DrainRequest, ProvedDrain } from '../../api/resharding.ts'
import { listDefaultedFields } from '../../api/kept-defaults.ts'
import { withoutRules } from '../../api/schema/without-rules.ts'
import { Shard, StoredNetwork } from '../../api/shard.ts'
import { StoredTestnet, type Testnet } from '../../api/testnet.ts'
import { isAttemptUnsettled } from '../../plan/resharding/drain.ts'
import { LocalError } from './local-error.ts'
import { Mode } from './mode.ts'
import { hasErrorCode } from './own-files.ts'
import { ProcessIdentity } from './process-identity.ts'
import { DEFAULT_LISTEN } from './rpc-address.ts'
import { migrateTestnetState } from './state-migration.ts'

const FORMAT = 2

const Port = z.int().min(1).max(65_535)

const ValidatorState = z.strictObject({
  validator: z.int().min(0),
  p2pPort: Port,
  httpPort: Port,
  adminPort: Port,
  /**
   * Whether the validator's folder has its activation record. It is saved before the first start,
   * so that the validator never starts with two activations. Always true without a dealer: a
   * validator activates its own keys.
   */
  isActivated: z.boolean(),
  /** The last process that ran the validator, alive or not. */
  process: ProcessIdentity.nullable(),
  restarts: z.int().min(0),
})
/**
 * The stored state of one validator: its ports, activation, last process and restarts. Its ports
 * change only if another program takes them while the testnet is stopped.
 */
export type ValidatorState = z.infer<typeof ValidatorState>

const SetState = z.strictObject({
  object: withoutRules(Shard),
  validators: z.array(ValidatorState),
})
/**
 * The stored state of one shard's validators in a local testnet: their Shard object and the state
 * of each.
 */
export type SetState = z.infer<typeof SetState>

const SignedRequest = z.strictObject({
  request: DrainRequest,
  transaction: z.string(),
  cancel: z.string(),
})
/** A drain request, with the signed transactions that submit and cancel it, in hex. */
export type SignedRequest = z.infer<typeof SignedRequest>

/** The pause, accounts and supply of a resharding's handover. Unobserved figures are null. */
export const Handover = z.strictObject({
  /** The time from the block that stopped shard 0 until every new shard took transactions. */
  pauseMs: z.number().nullable(),
  /** The number of inherited accounts, as one validator of each shard reports it. */
  accounts: z.number().nullable(),
  /** The sum of the inherited balances, as a decimal string. */
  supply: z.string().nullable(),
})
/** The pause, accounts and supply of a resharding's handover. Unobserved figures are null. */
export type Handover = z.infer<typeof Handover>

/** The schema of a generation's emulated regions in the state and status of a local testnet. */
export const StoredRegions = z.strictObject({
  names: z.array(z.string()).readonly(),
  by: z.enum(['shard', 'validator']),
  roundTripsMs: z.array(z.array(z.number()).readonly()).readonly(),
  source: z.string(),
})

const GenerationState = z.strictObject({
  network: StoredNetwork,
  /** The fields in which the document overrode a derived default when this was created. */
  overridden: z.array(z.string()),
  /** The regions that the generation was created with; the document may have changed since. */
  regions: StoredRegions.optional(),
  networkId: z.string(),
  /**
   * The progress message of an unfinished ceremony. While it is set, `networkId` is the ceremony's
   * id.
   */
  ceremony: z.string().optional(),
  /**
   * The public key in a generation's genesis with which the testnet's owner authorises a
   * resharding.
   */
  ownerKey: z.string().optional(),
  sets: z.array(SetState),
  /**
   * Whether the generation's removal has begun. None of it is then recreated, whatever is wanted
   * later.
   */
  isEnding: z.boolean().default(false),
  /** A successor's latest drain attempt, saved before the request is signed. */
  attempt: AttemptRecord.optional(),
  handover: Handover.optional(),
  /** The signed drain request that a predecessor has to carry out. */
  signed: SignedRequest.optional(),
  /** The latest drain state that a generation's shard 0 proved. */
  drain: ProvedDrain.optional(),
})
/**
 * The stored state of one generation: its network, validator sets, ceremony and resharding
 * progress.
 */
export type GenerationState = z.infer<typeof GenerationState>

const Origin = z.strictObject({
  networkId: z.string(),
  /** The hash of each snapshot's block, by shard of the origin network. */
  blocks: z.array(z.string()).readonly(),
  /**
   * The number of shards with funded accounts (`accounts.shards`) in the origin network's genesis.
   */
  fundedShards: z.int().min(1),
  /** `evm.chainId` of the origin network's genesis. */
  chainId: z.int().optional(),
})
/** The snapshots of another network that generation 1 begins with. */
export type Origin = z.infer<typeof Origin>

const RpcNodeState = z.strictObject({
  /** The `host:port` of the RPC node's latest launch, which the next one tries first. */
  listen: Address.default(DEFAULT_LISTEN),
  /** The last process that ran the RPC node, alive or not. */
  process: ProcessIdentity.nullable().default(null),
})

const TestnetState = z.strictObject({
  format: z.literal(FORMAT),
  /** The Testnet document with the desired state. */
  document: StoredTestnet,
  /** The paths of the document's fields that got their value as a default. */
  defaulted: z.array(z.string()),
  origin: Origin.optional(),
  /**
   * Whether `shardnet start` made the testnet, so that the next run of that name may discard its
   * data.
   */
  isEphemeral: z.boolean(),
  /** The mode of a local testnet's latest launch: one process for each validator, or dense. */
  mode: Mode.default('processes'),
  /** The time of a local testnet's latest launch, in Unix milliseconds. */
  createdAtMs: z.number(),
  /** Counts a local testnet's launches and the edits of its document. */
  revision: z.int().min(0).default(0),
  /** The time after which a drain is cancelled; null for the default that suits the network. */
  drainTimeoutMs: z.number().nullable().default(null),
  /** The highest generation number so far, so that no validator's or log's name is reused. */
  lastGeneration: z.int().min(0).default(0),
  generations: z.array(GenerationState),
  rpcNode: RpcNodeState.prefault({}),
  /** Removed generations whose ledger lives on, oldest first. Their folders stay. */
  predecessors: z.array(GenerationState.pick({ network: true, networkId: true })).default(() => []),
})
/** The persistent state of a local testnet, which its supervisor keeps in `testnet.json`. */
export type TestnetState = z.infer<typeof TestnetState>

/** Creates the initial state of a new local testnet, without any generation. */
export function createTestnetState(document: Testnet, isEphemeral: boolean): TestnetState {
  const asked = { format: FORMAT, document, defaulted: listDefaultedFields(document), isEphemeral }
  return TestnetState.parse({ ...asked, createdAtMs: Date.now(), generations: [] })
}

/**
 * Builds the fields of a testnet's state that change when a document is applied. Even an unchanged
 * document raises the revision, which retries a stalled resharding, except while an attempt is
 * running, whose outcome that would hide.
 */
export function buildDocumentEdit(
  state: TestnetState,
  document: Testnet,
): Pick<TestnetState, 'document' | 'defaulted' | 'revision'> {
  const isRunning = state.generations.some(({ attempt }) => isAttemptUnsettled(attempt))
  const isSame = isRunning && isDeepStrictEqual(state.document, document)
  const revision = state.revision + (isSame ? 0 : 1)
  return { document, defaulted: listDefaultedFields(document, state), revision }
}

/**
 * Reads a state file of this format or an earlier one; null when there is none.
 * @throws {LocalError} when it is damaged or of a later format.
 */
export function loadTestnetState(file: string): TestnetState | null {
  return loadFields(file, z.preprocess(migrateTestnetState, TestnetState))
}

/**
 * Reads whether a state file is that of an ephemeral testnet, even if its other fields are damaged;
 * null if there is none.
 * @throws {LocalError} when that field is damaged, or the file is of a later format.
 */
export function loadIsEphemeralTestnet(file: string): boolean | null {
  return loadFields(file, z.object({ isEphemeral: z.boolean() }))?.isEphemeral ?? null
}

function loadFields<Fields>(file: string, schema: z.ZodType<Fields>): Fields | null {
  let text
  try {
    text = readFileSync(file, 'utf8')
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT')) return null
    throw error
  }
  const stored = parseJson(text)
  const format = z.object({ format: z.number() }).safeParse(stored).data?.format ?? FORMAT
  if (format > FORMAT) {
    const message = `${file} has format ${format}, and this version of shardnet reads up to ${FORMAT}: nothing was changed. Use the version that wrote it, or choose another name.`
    throw new LocalError('unsupported', message)
  }
  const parsed = schema.safeParse(stored)
  if (parsed.success) return parsed.data
  const message = `${file} is damaged, or was written by another version of shardnet: nothing was changed. Move its folder away, or choose another name.`
  throw new LocalError('damagedState', message, { cause: parsed.error })
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    if (error instanceof SyntaxError) return undefined
    throw error
  }
}

/** Writes a state file atomically and durably. */
export function saveTestnetState(file: string, state: TestnetState): void {
  const temporary = `${file}.new`
  const descriptor = openSync(temporary, 'w', 0o600)
  try {
    writeFileSync(descriptor, `${JSON.stringify(state, null, 2)}\n`)
    fsyncSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
  renameSync(temporary, file)
  // A power cut must not bring back the state from before an attempt.
  const folder = openSync(dirname(file), 'r')
  try {
    fsyncSync(folder)
  } finally {
    closeSync(folder)
  }
}

/** Lists each process that a local testnet's state records once, whether it still runs or not. */
export function listRecordedProcesses(state: TestnetState): readonly ProcessIdentity[] {
  const validators = state.generations.flatMap(({ sets }) => sets).flatMap((set) => set.validators)
  const all = [...validators, state.rpcNode].flatMap(({ process }) => process ?? [])
  return [...new Map(all.map((each) => [`${each.pid} ${each.startTime}`, each])).values()]
}
