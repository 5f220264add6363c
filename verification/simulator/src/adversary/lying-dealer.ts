import type { Replica } from '@shardnet/protocol/consensus'
import { commitShares, deal } from '@shardnet/protocol/membership'
import { hashOfBytes, Random, ZERO_HASH } from '@shardnet/protocol/primitives'

/**
 * Gives a Byzantine replica its dealing for the running draw, before it makes one itself: of a seed
 * that it will not reveal, with a false share under the root or beside it, or that of
 * another draw.
 */
export function spoilDealing(replica: Replica | undefined): void {
  if (replica === undefined) return
  const { shares, parameters } = replica
  const { draw } = shares
  if (draw === null || shares.dealt?.context === draw.context) return
  const random = new Random(parameters.self, `dealer in ${draw.context}`)
  if (random.chance(0.25))
    return shares.onExecuted(0, { ...draw, context: shares.dealt?.context ?? ZERO_HASH }, false)
  const hash = () => hashOfBytes(random.bytes(32))
  const sharing = { ...draw, dealer: parameters.self }
  const [honest, victim] = [deal(sharing, hash()), random.below(draw.size)]
  const beside = honest.map((share, at) => (at === victim ? { ...share, value: hash() } : share))
  const under = commitShares(
    sharing,
    beside.map(({ value }) => value),
  )
  shares.onDealt({ context: draw.context, shares: random.pick([honest, under, beside]) })
}
