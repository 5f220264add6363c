import type { Random } from '@shardnet/protocol/primitives'

/** The attacks of one forger. A rate is a probability for each message that it sends. */
export interface Behaviour {
  /** One field of the message is changed. */
  readonly forgeRate: number
  /** A changed message is signed again, as far as the forger's own keys can. */
  readonly signRate: number
  /** The message is withheld from this receiver. */
  readonly withholdRate: number
  /** A message that it received earlier, from any shard, is sent as well. */
  readonly replayRate: number
  /** A burst of useless messages is sent as well. */
  readonly floodRate: number
  /** A vote is signed for another epoch or shard, or a certificate from there is sent as well. */
  readonly crossContextRate: number
  /** Requests for others' batches, for snapshots and about epochs get wrong answers. */
  readonly answersWrongly: boolean
  /** Other shards get only forged transfers, and no cheaper forgery that would warn them. */
  readonly isCounterfeiter: boolean
}

/** Each forger draws its own mix of attacks. */
export function drawBehaviour(random: Random, shards: number): Behaviour {
  const rate = (): number => random.pick([0, 0.05, 0.2, 0.5])
  return {
    forgeRate: rate(),
    signRate: random.pick([0, 0.5, 1]),
    withholdRate: rate(),
    replayRate: rate() / 4,
    floodRate: random.pick([0, 0, 0.02]),
    crossContextRate: random.pick([0, 0.01, 0.1]),
    answersWrongly: random.chance(0.5),
    isCounterfeiter: shards > 1 && random.chance(0.3),
  }
}
