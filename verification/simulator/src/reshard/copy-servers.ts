import { crc32 } from 'node:zlib'
import { buildReplicaTrust } from '@shardnet/protocol/consensus'
import { decodeWith, joinBytes, must, Random } from '@shardnet/protocol/primitives'
import {
  answerCopyRequest,
  encodeCopyAnswer,
  readCopyRequest,
  readSnapshot,
  ROW_BYTES,
  type CopyAnswer,
  type CopyRequest,
  type CopySource,
} from '@shardnet/protocol/snapshot'
import { seatName, type Seat } from '@shardnet/protocol/wire'
import type { Machine } from '../world/machine.ts'
import type { CopyQuestion, ServedState } from '../world/predecessor.ts'
import type { World } from '../world/world.ts'

/** Of the predecessors: they are of a release that serves no early copy. */
const WITHOUT_COPY_SHARE = 0.25
/** For so long at most, a successor finds its predecessor as it was before the decision. */
const PAST_MS_MAX = 1_500
const LIES = ['omits', 'omits', 'alters', 'adds', 'is stuck', 'is stuck', 'is silent'] as const
/** Stands for the state at height 0 among the epochs of snapshots. */
const GENESIS = 0

/**
 * The validators of a world that has ended, as the early copies of its successor find them. At
 * first they go through some of the states that their shard has had, those of cancelled attempts
 * included, and know no decision. Then each answers from the ledger that its process has.
 * Byzantine ones lie about the changes, from the start or only in the pause.
 */
export class CopyServers {
  readonly #world: World
  readonly #random: Random
  readonly #isServed: boolean
  readonly #decidedAtMs: number
  /** By shard: the epochs whose states honest validators show before the decision, ascending. */
  readonly #pasts: readonly (readonly number[])[]
  readonly #sources = new Map<string, CopySource>()
  /** The state that an asker's pass at a seat began with, since each has its rows in its order. */
  readonly #passes = new Map<string, CopySource>()
  readonly #habits = new Map<string, Habit>()

  constructor(world: World) {
    const random = (this.#random = new Random(world.plan.seed, 'copy servers'))
    const { archive, drains } = world.checkers
    this.#world = world
    this.#isServed = !random.chance(WITHOUT_COPY_SHARE)
    this.#decidedAtMs = random.between(0, PAST_MS_MAX)
    this.#pasts = archive.map((files, shard) => {
      const epochs = [...files.keys()].filter((epoch) => !drains.isOfDecision(shard, epoch))
      const all = [...(world.genesis.isSuccessor ? [] : [GENESIS]), ...epochs.sort((a, b) => a - b)]
      return all.slice(0, 1 + random.below(Math.max(1, all.length)))
    })
  }

  /** The answer of a validator with this running machine; null if it gives none. */
  answerTruly(question: CopyQuestion, machine: Machine): ServedState | null {
    const answer = this.#findTrueAnswer(question, machine)
    return answer && { bytes: encodeCopyAnswer(answer), isByzantine: false }
  }

  /**
   * The answer of a Byzantine validator, which knows all that `machine` knows.
   * @param drawEpoch draws a snapshot of the shard that is not that of the decision.
   */
  lie(question: CopyQuestion, machine: Machine, drawEpoch: () => number): ServedState | null {
    const random = this.#random
    const { lie, isEarly, epoch } = this.#habits.getOrInsertComputed(nameOf(question), () => ({
      lie: random.pick(LIES),
      isEarly: random.chance(0.3),
      epoch: drawEpoch(),
    }))
    if (lie === 'is silent') return null
    const isLying = isEarly || question.nowMs >= this.#decidedAtMs
    const answer =
      lie === 'is stuck' && this.#isServed
        ? this.#answerFrom(this.#sourceOf(question.to.shard, epoch), question)
        : this.#findTrueAnswer(question, machine)
    if (answer === null) return null
    const told = isLying && answer.kind === 'page' ? forge(answer, lie, random) : answer
    return { bytes: encodeCopyAnswer(told), isByzantine: true }
  }

  #findTrueAnswer(question: CopyQuestion, { process }: Machine): CopyAnswer | null {
    if (!this.#isServed || process === null || process.join !== null) return null
    const { to, nowMs } = question
    const past = must(this.#pasts[to.shard], 'the shard exists')
    const epoch = past[Math.floor((past.length * nowMs) / this.#decidedAtMs)]
    const present = { ledger: process.ledger, link: process.index.parts.at(-1)?.link ?? null }
    const source = epoch === undefined ? present : this.#sourceOf(to.shard, epoch)
    const request = decodeRequest(question)
    if (request.kind === 'link')
      return nowMs < this.#decidedAtMs ? { kind: 'none' } : this.#answerFrom(source, question)
    if (request.cursor.accounts + request.cursor.cells === 0)
      this.#passes.set(nameOf(question), source)
    return this.#answerFrom(this.#passes.get(nameOf(question)) ?? source, question)
  }

  #answerFrom(source: CopySource, question: CopyQuestion): CopyAnswer {
    const { checkers, plan } = this.#world
    const successor = checkers.drains.of(0)?.successor ?? ''
    const { pieceBytes } = plan.epochs
    return answerCopyRequest(decodeRequest(question), successor, { ...source, pieceBytes })
  }

  #sourceOf(shard: number, epoch: number): CopySource {
    const { genesis, checkers, plan } = this.#world
    return this.#sources.getOrInsertComputed(`${shard} ${epoch}`, () => {
      if (epoch === GENESIS) return { ledger: genesis.ledgerOf(shard), link: null }
      const { configurations } = checkers.moves
      const options = { ...genesis.replicaOptionsOf({ shard, validator: 0 }), configurations }
      const context = {
        parameters: genesis.ledgerParametersOf(shard),
        trust: buildReplicaTrust(options),
        checksum: crc32,
        pieceBytes: plan.epochs.pieceBytes,
      }
      const file = must(checkers.archive[shard]?.get(epoch), 'the snapshot existed')
      const { ledger, start } = readSnapshot(file, context, genesis.tableHash())
      return { ledger, link: start.link }
    })
  }
}

/** How a Byzantine validator treats one asker. */
interface Habit {
  readonly lie: (typeof LIES)[number]
  /** Whether it lies before the decision too, when being caught costs the asker no pause. */
  readonly isEarly: boolean
  /** The snapshot at whose state it is stuck. */
  readonly epoch: number
}

type Page = Extract<CopyAnswer, { kind: 'page' }>

function forge(page: Page, lie: Habit['lie'], random: Random): Page {
  const kind = page.cells.length > 0 && random.chance(0.5) ? 'cells' : 'accounts'
  const rows = page[kind]
  const rowBytes = ROW_BYTES[kind]
  if (lie === 'is stuck' || rows.length === 0) return page
  const at = rowBytes * random.below(rows.length / rowBytes)
  const row = rows.slice(at, at + rowBytes)
  // The first 32 bytes are the key.
  const place = lie === 'adds' ? random.below(32) : 32 + random.below(24)
  row[place] = (row[place] ?? 0) ^ (1 << random.below(8))
  const before = rows.subarray(0, lie === 'adds' ? at + rowBytes : at)
  const parts = [before, ...(lie === 'omits' ? [] : [row]), rows.subarray(at + rowBytes)]
  return { ...page, [kind]: joinBytes(parts) }
}

function decodeRequest({ request }: CopyQuestion): CopyRequest {
  const decoded = decodeWith(request, readCopyRequest)
  return must(decoded.kind === 'value' ? decoded.value : null, 'standbys are honest')
}

function nameOf({ asker, to }: { readonly asker: string; readonly to: Seat }): string {
  return `${asker} at ${seatName(to)}`
}
