import { must } from '@shardnet/protocol/primitives'
import { auditShard, checkShardLogs } from './audit-shard.ts'
import { alignShardHistories } from './checks/common-end.ts'
import { checkConfigurationProofs, verifySeating } from './checks/configuration-check.ts'
import { checkImports } from './checks/cross-shard.ts'
import { createUnknownInheritance, CutCheck, type Inheritance } from './checks/cut-check.ts'
import { findDrainOutcome } from './checks/drain-outcome.ts'
import { summarizeShardEnd } from './checks/shard-end.ts'
import type { EvmSample } from './replay/evm-sample.ts'
import type { FindingLog } from './findings/finding-log.ts'
import { readValidatorFolder, type FolderFacts, type ValidatorFolder } from './read/folder.ts'
import { type GenerationPiece, listPieceShards, type Piece } from './findings/piece-report.ts'
import { deriveShardRules, type NetworkFacts } from './formats/network.ts'
import { RecordReader } from './read/record-reader.ts'
import { Replay, type ReplayHooks } from './replay/replay.ts'
import { ShardRecords } from './read/shard-records.ts'
import type { TransactionVerifier } from './checks/signature-check.ts'
import { SignatureQueue } from './checks/signature-queue.ts'

/**
 * A validator that a test made Byzantine: its folder is ignored, and its misbehaviour is no
 * finding.
 */
export interface FaultyValidator {
  readonly shard: number
  readonly validator: number
}

/** One generation of a testnet to audit: the facts of its genesis, and its validators' folders. */
export interface Generation {
  readonly generation: number
  readonly facts: NetworkFacts
  readonly validators: readonly ValidatorFolder[]
  readonly faulty: readonly FaultyValidator[]
  /**
   * Whether the generation is known to have served clients. Empty folders then mean lost data, not
   * a standby.
   */
  readonly hasServed?: boolean
  readonly runningHeights?: ReadonlyMap<number, number> | undefined
  /**
   * Path of the newest missing genesis file of an earlier generation, which may be this
   * generation's predecessor.
   */
  readonly lostGenesis?: string | undefined
}

/** The result of one generation's audit. Only this stays in memory while the next is checked. */
export interface AuditedGeneration extends Pick<GenerationPiece, 'state' | 'lostShard' | 'ends'> {
  readonly inheritance: Inheritance
}

interface GenerationTools {
  readonly piece: Piece
  /** The time up to which the other pieces must have the blocks that this one has imported. */
  readonly untilMs: number
  readonly findings: FindingLog
  readonly verifier: TransactionVerifier
  readonly hooks: ReplayHooks
  readonly evmSample: EvmSample
  /** What the audited generation's predecessor has left; ignored for a first generation. */
  readonly predecessor: Inheritance
  readonly isNewest: boolean
}

/** The records and folders of one of the piece's shards. */
interface ReadShard {
  readonly shard: number
  readonly records: ShardRecords
  readonly folders: readonly FolderFacts[]
}

/** Audits a piece of one generation and, if that is a successor, the state that it inherited. */
export async function auditGeneration(
  generation: Generation,
  tools: GenerationTools,
): Promise<AuditedGeneration> {
  const { facts, validators, hasServed = false } = generation
  // A successor whose validators were never started has no folders.
  const mayBeAbsent = !tools.isNewest || facts.predecessor !== null
  if (validators.length === 0 && mayBeAbsent) return reportWithoutReplay('absent')
  const { shardRecords, folders } = await readFolders(generation, tools)
  for (const { votes } of shardRecords.flatMap(({ epochs }) => epochs)) await votes.settle()
  const own = listPieceShards(tools.piece, shardRecords.length).map((shard): ReadShard => {
    return { shard, records: must(shardRecords[shard], 'a shard'), folders: folders[shard] ?? [] }
  })
  const isStandby = facts.predecessor !== null && !folders.flat().some((one) => one.hasStarted)
  const uncovered = own.find((one) => one.folders.length === 0)
  // The other shards import its messages, so they cannot be replayed either.
  if (!tools.isNewest && uncovered !== undefined && (hasServed || !isStandby))
    return { ...reportWithoutReplay('absent'), lostShard: uncovered.shard }
  if (hasServed && facts.predecessor !== null) checkStarted(own, tools.findings)
  if (isStandby) return reportWithoutReplay(hasServed ? 'absent' : 'standby')
  const shards = await replayShards(own, generation, tools)
  const ends = [...shards.values()].map((one) => {
    const foreign = checkImports(one.records, shardRecords, shards)
    const { report, cut } = one
    const end = summarizeShardEnd(one, one.folders, foreign, tools.untilMs)
    return { piece: tools.piece.index, report, cut, ...end }
  })
  const inheritance = {
    outcome: findDrainOutcome(ends, shardRecords.length),
    replays: shardRecords.map((_, shard) => shards.get(shard)?.replay),
  }
  return { state: 'ran', lostShard: null, ends, inheritance }
}

/** Checks the logs of the piece's shards and replays them. Returns them by their numbers. */
async function replayShards(
  own: readonly ReadShard[],
  { runningHeights }: Generation,
  tools: GenerationTools,
) {
  const { findings, hooks } = tools
  const inputs = own.map((one) => ({ ...one, ...findShardStart(one, tools) }))
  const whole = new Map(inputs.map((input) => [input.shard, checkShardLogs(input, findings)]))
  const { seating } = must(own[0], 'a piece has a shard').records
  await checkConfigurationProofs(seating, [...whole.values()].flat(), findings)
  const histories = runningHeights ? alignShardHistories(whole, runningHeights) : whole
  using reader = new RecordReader()
  const shards = []
  for (const [at, input] of inputs.entries()) {
    const evmSample = tools.evmSample.part(at, inputs.length)
    const history = must(histories.get(input.shard), 'a history')
    const replayed = await auditShard(input, history, { findings, reader, hooks, evmSample })
    shards.push({ ...input, ...replayed })
  }
  return new Map(shards.map((one) => [one.shard, one]))
}

/**
 * Reports each shard in which no validator's folder has a state, for a successor that has served
 * clients and so had a state in every shard.
 */
function checkStarted(shards: readonly ReadShard[], findings: FindingLog): void {
  for (const { shard, folders } of shards) {
    if (folders.some((one) => one.hasStarted)) continue
    const message = 'the shard has served, but no folder has a state: nothing is proved'
    findings.add({ code: 'nothingCommitted', shard, message })
  }
}

/** Finds the state that a shard began with. A successor's is compared with its inheritance. */
function findShardStart(
  { records, folders }: ReadShard,
  { findings, hooks, predecessor }: GenerationTools,
) {
  if (records.rules.isSuccessor)
    return new CutCheck(records, folders, findings).run(predecessor, hooks)
  const replay = new Replay(records.rules, hooks)
  return { start: { roots: replay.roots(), replay }, cut: null }
}

function reportWithoutReplay(state: 'standby' | 'absent'): AuditedGeneration {
  const inheritance = createUnknownInheritance('no folder of the predecessor has a state')
  return { state, lostShard: null, ends: [], inheritance }
}

/**
 * Selects the validators' data folders to audit, sorted by id so that the report does not depend on
 * their given order.
 */
function selectFolders(
  { facts, validators, faulty }: Generation,
  findings: FindingLog,
): ValidatorFolder[] {
  const folders = new Map<string, ValidatorFolder>()
  for (const folder of validators.toSorted(
    (a, b) => a.shard - b.shard || a.validator - b.validator,
  )) {
    const { shard, validator, dataDirectory } = folder
    if (faulty.some((one) => one.shard === shard && one.validator === validator)) continue
    const id = `${shard} ${validator}`
    if (facts.committees[shard]?.members[validator] === undefined || folders.has(id)) {
      const message = `${dataDirectory} belongs to no seat, or to the same seat as another folder`
      findings.add({ code: 'folderUnexpected', shard, validator, message })
    } else folders.set(id, folder)
  }
  return [...folders.values()]
}

/** Reads all folders, and returns the records and the facts about the folders, each by shard. */
async function readFolders(generation: Generation, { findings, verifier }: GenerationTools) {
  const { facts, runningHeights } = generation
  const given = selectFolders(generation, findings)
  const rules = deriveShardRules(facts)
  const seating = await verifySeating(rules, given, findings)
  const isRunning = runningHeights !== undefined
  const shardRecords = rules.map((one) => new ShardRecords(one, seating, findings, isRunning))
  const folders: FolderFacts[][] = rules.map(() => [])
  const queue = new SignatureQueue(verifier, facts, findings)
  const sinks = { shardRecords, findings, checkSignatures: queue.add.bind(queue) }
  for (const folder of given)
    for (const own of await readValidatorFolder(folder, sinks)) folders[own.shard]?.push(own)
  await queue.drain()
  return { shardRecords, folders }
}
