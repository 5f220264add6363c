import { buildGenesisCommittees, type Genesis } from '@shardnet/client/genesis'
import { mkdir, readFile, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseGenesis } from '@shardnet/node/genesis'
import { must } from '@shardnet/protocol/primitives'
import { seatName } from '@shardnet/protocol/wire'
import type { PieceScope } from './audit.ts'
import {
  type AccountLoader,
  auditPiece,
  type GenerationFiles,
  readAccountsFrom,
} from './audit-files.ts'
import { listPieceShards, type Piece, type RunningPiece, WHOLE } from './findings/piece-report.ts'
import {
  askValidatorShards,
  type CopyTimeouts,
  type SeatedSource,
  ShardCopies,
  type Source,
} from './read/copies.ts'
import { CopyStore } from './read/copy-store.ts'
import { judgeRunningPieces, type RunningOutcome } from './outcome/running-outcome.ts'

/** One generation of a running testnet. */
export interface RunningGeneration {
  readonly generation: number
  readonly genesisFile: string
  /**
   * Lists a generation's running validators that the audit can reach. It is called before each
   * attempt to contact them.
   */
  readonly listValidators: () => readonly Source[]
}

/** The input of an audit of a running testnet: its validators, and where to put their copies. */
export interface RunningInput {
  /** The generations of one ledger that still have running validators, oldest first. */
  readonly generations: readonly RunningGeneration[]
  /** The files of the earlier generations, whose validators have stopped; oldest first. */
  readonly stopped?: readonly GenerationFiles[]
  /**
   * The number of the generation that takes transactions. The audit must reach it, unless a later
   * one commits by now.
   */
  readonly serving: number
  /** Path of the first generation's account table. */
  readonly accountsFile: string
  /** The folder of the snapshots that the first generation started from, if it did. */
  readonly originDirectory?: string | undefined
  /** The folder into which the validators' files are copied. The audit does not delete them. */
  readonly folder: string
  /** Maximum size of all copies together. They also take at most half of the free disk space. */
  readonly bytesMax?: number
  readonly patience?: Partial<CopyTimeouts>
}

/** The input of one piece of such an audit. */
export interface RunningPieceInput extends Omit<RunningInput, 'accountsFile'>, PieceScope {
  readonly loadAccounts: AccountLoader
}

/** The piece's shards of one generation, whose validators were asked for their heights. */
interface AskedGeneration {
  readonly generation: number
  readonly genesisFile: string
  readonly shards: readonly ShardCopies[]
}

const DEFAULT_TIMEOUTS: CopyTimeouts = { answerMs: 10_000, reachMs: 60_000, copyMs: 20_000 }
const ASK_AGAIN_MS = 2_000
/** The fraction of free space that copies may take. A node whose disk fills up evicts pods. */
const FREE_SPACE_SHARE = 0.5

/**
 * Checks the safety of a testnet without stopping it: copies the log and the snapshots of every
 * validator that answers, and audits the copies up to a common end. It passes only with f + 1
 * copies of each shard that lead to all that was committed when it began, and with every cut
 * compared.
 * @throws ConfigError if a genesis or the account table is invalid.
 */
export async function auditRunning(input: RunningInput): Promise<RunningOutcome> {
  const loadAccounts = readAccountsFrom(input.accountsFile)
  return judgeRunningPieces([await auditRunningPiece({ ...input, piece: WHOLE, loadAccounts })])
}

/**
 * Copies and audits the shards of one piece. The pieces need nothing of each other, and may run at
 * different times. `judgeRunningPieces` makes the verdict from all of them.
 * @throws as {@link auditRunning}
 */
export async function auditRunningPiece(input: RunningPieceInput): Promise<RunningPiece> {
  const { piece, orderedMs, loadAccounts, originDirectory } = input
  const patience = { ...DEFAULT_TIMEOUTS, ...input.patience }
  const askers = await Promise.all(
    input.generations.map((one) => createHeightQuery(one, piece, patience)),
  )
  const { all, required } = await waitForHeights(askers, input.serving, patience.reachMs)
  if (isReached(required)) await copy(all.filter(isReached), input)
  const copied = all.map(({ generation, shards }) => {
    return { generation, shards: shards.map(({ summary }) => summary) }
  })
  const result = { piece, copied, required: required.generation }
  if (!isCopied(required)) return { ...result, report: null }
  const files = [...(input.stopped ?? []), ...all.map(listGenerationFiles)]
  const newest = must(files.at(-1), 'a testnet has a generation')
  const scope = { piece, orderedMs, loadAccounts, originDirectory }
  const report = await auditPiece({ ...newest, predecessors: files.slice(0, -1), ...scope })
  return { ...result, report }
}

/**
 * Asks the validators of a generation for their heights, grouped by the shards where they currently
 * sit.
 */
type HeightQuery = () => Promise<AskedGeneration>

async function createHeightQuery(
  { generation, genesisFile, listValidators }: RunningGeneration,
  piece: Piece,
  patience: CopyTimeouts,
): Promise<HeightQuery> {
  const genesis = parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile)
  const size = genesis.validatorsPerShard
  return async () => {
    const sources =
      genesis.protocol.reconfigureEveryMs > 0
        ? await askValidatorShards(listValidators(), patience.answerMs)
        : seatByGenesis(listValidators(), genesis)
    const shards = listPieceShards(piece, genesis.shards).map(
      (shard) => new ShardCopies({ shard, size }, sources, patience),
    )
    await Promise.all(shards.map((shard) => shard.askHeights()))
    return { generation, genesisFile, shards }
  }
}

/** Without moves, a validator sits in the shard of its id, or where a ceremony has drawn it. */
function seatByGenesis(validators: readonly Source[], genesis: Genesis): SeatedSource[] {
  const drawn = new Map(
    buildGenesisCommittees(genesis).flatMap(({ shard, ids = [] }) =>
      ids.map((id) => [seatName(id), shard] as const),
    ),
  )
  return validators.map((one) => ({ ...one, sitsIn: drawn.get(seatName(one)) ?? one.shard }))
}

/**
 * Polls the validators for their heights until enough of the generation to audit have answered, or
 * `reachMs` has passed.
 */
async function waitForHeights(askers: readonly HeightQuery[], serving: number, reachMs: number) {
  const untilMs = performance.now() + reachMs
  for (;;) {
    const all = await Promise.all(askers.map((ask) => ask()))
    const open = all.filter(({ generation }) => generation >= serving)
    const committing = open.findLast(({ shards }) => shards.every(({ summary }) => summary.height))
    const required = committing ?? must(open[0], 'the generation that serves is given')
    if (isReached(required) || performance.now() >= untilMs) return { all, required }
    await sleep(ASK_AGAIN_MS)
  }
}

function isReached({ shards }: AskedGeneration): boolean {
  return shards.every(({ summary }) => summary.height !== null)
}

function isCopied({ shards }: AskedGeneration): boolean {
  return shards.every(({ summary }) => summary.copies >= summary.needed)
}

/**
 * Copies the running validators' logs and snapshots into the audit's folder. The transactions come
 * first, from one validator of each shard. Then all are asked, so that the copies end close
 * together.
 */
async function copy(generations: readonly AskedGeneration[], input: RunningPieceInput) {
  const { folder, bytesMax = Infinity } = input
  await mkdir(folder, { recursive: true })
  const { bavail, bsize } = await statfs(folder)
  const space = { freeBytes: Math.min(bytesMax, bavail * bsize * FREE_SPACE_SHARE) }
  using stores = new DisposableStack()
  const all = generations.flatMap(({ generation, shards }) =>
    shards.map((copies) => {
      const own = join(folder, `generation-${generation}`, `shard-${copies.shard}`)
      return { copies, store: stores.use(new CopyStore(own, space)) }
    }),
  )
  await Promise.all(all.map(({ copies, store }) => copies.fetchShared(store)))
  await Promise.all(all.map(({ copies, store }) => copies.askFiles(store)))
  const bytes = all.reduce((sum, { copies }) => sum + copies.bytes, 0)
  await Promise.all(all.map(({ copies, store }) => copies.save(store, bytes)))
}

function listGenerationFiles(asked: AskedGeneration): GenerationFiles {
  const { generation, genesisFile, shards } = asked
  return {
    generation,
    genesisFile,
    validators: isCopied(asked) ? shards.flatMap(({ folders }) => folders) : [],
    runningHeights: new Map(shards.map(({ shard, summary }) => [shard, summary.height ?? 0])),
  }
}
