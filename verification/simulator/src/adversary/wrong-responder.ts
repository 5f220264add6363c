import { must, type Random } from '@shardnet/protocol/primitives'
import { batchDigestOf, type PeerMessage, type Seat, seatName } from '@shardnet/protocol/wire'
import type { World } from '../world/world.ts'
import { withOneField } from './one-field.ts'

export type BatchMessage = Extract<PeerMessage, { kind: 'batch' }>

/**
 * To one member that asks for one thing; one that restarts, or meets it in another proposal, may
 * ask again.
 */
const WRONG_ANSWERS_MAX = 32

/**
 * Answers every request for a batch with the right header and a wrong body, and checks I17: the
 * requester must not keep asking this member for the same batch.
 */
export class WrongResponder {
  readonly #seat: Seat
  readonly #world: World
  /** By who asks for what: wrong answers so far. */
  readonly #answers = new Map<string, number>()

  constructor(seat: Seat, world: World) {
    this.#seat = seat
    this.#world = world
  }

  /** What goes out in place of the batch that was asked for. */
  answer(to: Seat, message: BatchMessage, random: Random): PeerMessage {
    const { counts, checkers } = this.#world
    counts.add('byzantine: wrong answer')
    const digest = batchDigestOf(message.signed.header)
    const search = `${seatName(to)} asks ${seatName(this.#seat)} for ${digest}`
    const answers = (this.#answers.get(search) ?? 0) + 1
    this.#answers.set(search, answers)
    checkers.verdict.check(answers <= WRONG_ANSWERS_MAX, 'I17 retries', () => {
      return `${search} after ${answers - 1} wrong answers`
    })
    return must(withOneField(message, ['body'], random), 'a batch has a body')
  }
}
