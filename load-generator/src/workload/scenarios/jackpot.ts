import { profileOf, type SourceContext } from '../profiles/profile.ts'
import { StepBuilder } from './step-builder.ts'
import { ScenarioRun } from './scenario-run.ts'
import { broken, HOLDS, type Finding, type Outcome, type Steps, type Scenario } from './scenario.ts'

/** The scenario of maximum contention: all transactions race for one cell. */
export const jackpot = profileOf({
  summary:
    'a scenario: every transaction is a compareAndSet on one cell, and each round has one winner',
  fields: {},
  scenario: { dealShare: 0 },
  source: (_, context) => new ScenarioRun(jackpotScenario(context)),
  payloadBytesMax: () => 0,
})

/** The cell holds the number of the open round. One script is one bid; an item is a round. */
function jackpotScenario(context: SourceContext): Scenario {
  const builder = new StepBuilder('jackpot', context)
  const cell = { shard: context.seed % context.space.shards, cell: 0 }
  const check = roundCheck()
  /** The open round as far as the bidders know; 0 before the first. */
  let round = 0
  function* opening(): Steps {
    yield [builder.put('open', cell, 1)]
    round = 1
  }
  function* bid(inRound: number): Steps {
    const [outcome] = yield [builder.compareAndSet('bid', cell, inRound, inRound + 1)]
    if (outcome?.end === 'committed') round = Math.max(round, inRound + 1)
  }
  function* count(): Steps {
    if (round > 0) yield [builder.get('count', cell)]
  }
  return {
    name: 'jackpot',
    invariant:
      'Each round has exactly one winner, and the rounds that the cell counts at the end are as many as the winners.',
    idle: () => builder.get('look', cell).draft,
    open() {
      if (round > 0) return { label: `round ${round}`, steps: bid(round), check }
      if (builder.freePlace(1) === null) return null
      return { label: 'the opening', steps: builder.holding(0, opening()), check }
    },
    last: () => ({ label: 'the final count', steps: count(), check }),
  }
}

/** Creates the check that each round has one winner. Its histories come in execution order. */
function roundCheck(): (history: readonly Outcome[]) => Finding {
  let winners = 0
  return (history) => {
    const outcome = history.at(-1)
    if (outcome === undefined || outcome.end === 'failed' || outcome.role === 'open') return null
    const { role, end, read, draft } = outcome
    const open = winners + 1
    if (role === 'count')
      return read === open
        ? HOLDS
        : broken(`the cell counts ${read - 1} rounds for ${winners} winners`)
    if (end === 'mismatch')
      return draft.expected === open ? broken('its first bid did not win') : null
    if (draft.expected !== open) return broken('it has a second winner')
    winners += 1
    return HOLDS
  }
}
