import { z } from 'zod'
import { count } from './shapes.ts'

/** Schema of a validator that was not seen to take part in its shard after a load. */
export const StuckValidator = z.strictObject({
  name: z.string().describe('Its id, such as 0/2.'),
  shard: count.describe('The shard of its seat.'),
  state: z
    .enum(['silent', 'behind', 'starting', 'joining', 'observing'])
    .describe('silent: no answer. behind: its height stands still. observing: it does not vote.'),
})
export type StuckValidator = z.infer<typeof StuckValidator>

/** Schema of the outcome of asking every validator for its status after a load. */
export const RollCall = z.strictObject({
  endedAt: z.iso.datetime(),
  isStarved: z.boolean().describe('Whether the validators were short of processor at that time.'),
  stuck: z.array(StuckValidator),
})
export type RollCall = z.infer<typeof RollCall>
