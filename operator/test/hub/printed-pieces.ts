import type { RunningPiece } from '@shardnet/audit/pieces'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import { printPiece } from '../../src/safety/safety-outcome.ts'

type Generation = NonNullable<RunningPiece['report']>['generations'][number]

const IDLE = { first: 0, sent: 0, fragmentsEnd: 0, open: [], taken: 0, totalSent: 0, totalTaken: 0 }
// The counts decide no verdict.
const COUNTS = {} as Generation['checked']

interface Played extends Partial<Pick<Generation, 'findings'>> {
  /** The money in its shard, of a supply of 200. */
  readonly balances?: string
  /** Whether too few validators have answered. */
  readonly isSilent?: boolean
}

/** What the pod of one shard prints in the safety check of a testnet with two idle shards. */
export function printedPiece(shard: number, played: Played = {}): unknown {
  const { findings = [], balances = '100', isSilent = false } = played
  const piece = { index: shard, count: 2 }
  const generation: Generation = {
    generation: 1,
    networkId: ZERO_HASH,
    predecessor: null,
    hasOrigin: false,
    shards: 2,
    supply: '200',
    faulty: [],
    hasServed: true,
    isRunning: true,
    state: 'ran',
    lostShard: null,
    ends: [buildEnd(shard, balances)],
    findings,
    findingsLeftOut: 0,
    checked: COUNTS,
  }
  const report = { piece, generations: [generation], signatures: { by: 'test', all: true } }
  const copies = { shard, height: 1, needed: 2, copies: isSilent ? 0 : 4, missing: [] }
  const copied = [{ generation: 1, shards: [copies] }]
  return printPiece({ piece, copied, required: 1, report: isSilent ? null : report })
}

function buildEnd(shard: number, balances: string): Generation['ends'][number] {
  const report = {
    shard,
    height: 1,
    replayedFrom: { epoch: 0, height: 0 },
    blocks: 1,
    blocksWithContent: 0,
    transactions: 0,
    results: {},
    decisions: { SETTLED: 0, REFUSED: 0, TIMED_OUT: 0 },
    openEscrows: 0,
    roots: { state: ZERO_HASH, outbox: ZERO_HASH, result: ZERO_HASH },
    rootsConfirmedTo: 0,
    accounts: 1,
    balances,
    sent: [0, 0],
    taken: [0, 0],
    validators: [],
  }
  return {
    piece: shard,
    report,
    cut: null,
    isWhole: true,
    isStateless: false,
    showsItsEnd: false,
    hasStarted: true,
    folders: 4,
    foldersNeeded: 2,
    escrows: '0',
    lateAmount: '0',
    channels: [IDLE, IDLE],
    calls: [],
    chain: [],
    imported: [],
  }
}
