import { z } from 'zod'
import { count, ms } from './shapes.ts'

/** Schema of a validator that gave no sign of following its shard at the end of a run. */
export const StuckValidator = z.strictObject({
  name: z.string().describe('Its id, such as 0/2.'),
  shard: count.describe('The shard that it served last.'),
  fromMs: ms.describe('The first reading of its metrics after its last sign of following.'),
  untilMs: ms.describe('The last reading.'),
  height: count.nullable().describe('The height at which it stayed; null if it did not answer.'),
})
export type StuckValidator = z.infer<typeof StuckValidator>
