/**
 * The migration of a result from format 7 to format 8. Each schema here names only the fields that
 * differ, and passes the others on.
 */
import { z } from 'zod'

/** The reasons of a steady state keep the words of a cause that format 8 has no code for. */
const SteadyState = z
  .looseObject({ warmUpChosenBy: z.string(), causes: z.array(z.string()) })
  .transform(({ warmUpChosenBy: _chosenBy, causes, ...rest }) => ({
    ...rest,
    causes: causes
      .filter((cause) => cause !== 'warmUpNeverEnds')
      .map((cause) => (cause === 'backlogShrinks' ? 'backlogDrifts' : cause)),
  }))

/** Format 7 counted a skipped view once for each validator that saw it. */
const Resources = z
  .looseObject({ skips: z.number() })
  .transform(({ skips: _skips, ...rest }) => rest)

const stage = { steadyState: SteadyState, resources: Resources.nullable() }

/** The knee was an estimate with an interval, and no pair of tried rates. */
const Knee = z
  .looseObject({ value: z.number() })
  .transform((estimate) => ({ value: estimate.value, estimate }))

/** The failures are among the verdict's reasons too. Nobody was asked for votes. */
const Recovery = z
  .looseObject({ failures: z.array(z.string()) })
  .transform(({ failures: _failures, ...rest }) => ({ ...rest, silent: null }))

/** A group was not kept apart by shards. */
const Overdue = z.looseObject({}).transform((group) => ({ ...group, shards: [] }))

/** The text of a fault names the validators that it hit. */
const Event = z
  .looseObject({ hitByShard: z.array(z.number()).optional() })
  .transform(({ hitByShard: _hit, ...rest }) => rest)

/** No run could set a limit on gaps between blocks. */
const Criteria = z.looseObject({}).transform((criteria) => ({ ...criteria, blockGapMaxMs: null }))

const Format7 = z.looseObject({
  ...stage,
  resharding: z.looseObject({ stages: z.array(z.looseObject(stage)) }).nullable(),
  search: z.looseObject({ knee: Knee.nullable() }).nullable(),
  chain: z.looseObject({ recovery: Recovery.optional() }).optional(),
  counts: z.looseObject({ overdue: z.array(Overdue) }),
  events: z.array(Event),
  configuration: z.looseObject({ criteria: Criteria }),
})

/** Changes a result of format 7 into one of format 8. */
export function migrateFormat7(stored: object): object {
  return Format7.parse(stored)
}
