import { z } from 'zod'
import type { BlockTiming } from '../drivers/chain/network.ts'
import type { SendingPlan } from '../drivers/evm/senders.ts'
import type { Rendezvous } from '../pod/rendezvous.ts'
import type { Share } from '../workload/share.ts'

/**
 * The generators of one load. Only the first signs with the funder's key, since it has one nonce.
 */
export interface Team {
  readonly share: Share
  readonly rendezvous: Pick<Rendezvous, 'present' | 'finish'>
}

const Wei = z.string().regex(/^\d+$/).transform(BigInt)
const Hex = z.templateLiteral(['0x', z.string()])
const Plan = z.object({
  profile: z.enum(['transfer', 'erc20', 'call']),
  accounts: z.int().min(1),
  perSender: Wei,
  draft: z.object({
    to: Hex.exactOptional(),
    data: Hex.exactOptional(),
    value: Wei.exactOptional(),
    gas: Wei,
    extraFee: Wei.exactOptional(),
    fee: z.object({ cap: Wei, tip: Wei.nullable() }),
  }),
  timing: z.object({
    blockMs: z.number(),
    isTimed: z.boolean(),
    isIdle: z.boolean(),
    lagBlocks: z.number(),
  }),
})

/** A plan with the first generator's block timing, since only a funder can time a slow chain. */
type TeamPlan = SendingPlan & { readonly timing: BlockTiming }

/** Waits for all generators, and resolves with the plan that the first one has passed. */
export async function sharePlan({ rendezvous }: Team, plan: TeamPlan | null): Promise<TeamPlan> {
  const text = JSON.stringify(plan, (_, value) => (typeof value === 'bigint' ? `${value}` : value))
  return Plan.parse(JSON.parse(await rendezvous.present(text)))
}
