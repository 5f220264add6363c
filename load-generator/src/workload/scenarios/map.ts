import { countField, dataBytesField } from '../profiles/fields.ts'
import { profileOf, type SourceContext } from '../profiles/profile.ts'
import { StepBuilder, type Party } from './step-builder.ts'
import { ScenarioRun } from './scenario-run.ts'
import { broken, HOLDS, type Finding, type Outcome, type Steps, type Scenario } from './scenario.ts'

/** A cell cannot hold 0, so a place that has received nothing holds this. */
const NO_MESSAGES = 1

/** The scenario of messages between neighbours on a grid whose columns are divided among shards. */
export const map = profileOf({
  summary:
    'a scenario: places of a grid send data to their neighbours, and only borders cross shards',
  fields: {
    dataBytes: dataBytesField,
    // At most 256: the places of one shard must fit its cells.
    gridSide: countField({ min: 2, max: 256 }, 64, 'Places along each side of the grid.'),
  },
  scenario: { dealShare: 0 },
  source: (settings, context) => new ScenarioRun(mapScenario(settings, context)),
  payloadBytesMax: (settings) => settings.dataBytes,
})

interface MapSettings {
  readonly dataBytes: number
  readonly gridSide: number
}

/** Each place has an account and a cell. One script is one visit of all neighbours to a place. */
function mapScenario({ dataBytes, gridSide }: MapSettings, context: SourceContext): Scenario {
  const builder = new StepBuilder('map', context)
  const { shards, accountsPerShard } = context.space
  const partyAt = (place: number): Party => ({
    shard: Math.floor(((place % gridSide) * shards) / gridSide),
    index: place % accountsPerShard,
  })
  /** What each place wrote last; a visit that is given up leaves none, and the next begins anew. */
  const written = new Map<number, number>()
  const check = countCheck()
  function* visit(place: number): Steps {
    const host = partyAt(place)
    const cell = { shard: host.shard, cell: place }
    const before = written.get(place) ?? NO_MESSAGES
    if (!written.delete(place)) yield [builder.put('settle', cell, NO_MESSAGES)]
    const messages = yield neighboursOf(place, gridSide).map((from) =>
      builder.message('message', partyAt(from), host, dataBytes),
    )
    const after = before + messages.filter(({ end }) => end === 'committed').length
    yield [builder.compareAndSet('count', cell, before, after)]
    yield [builder.get('read', cell)]
    written.set(place, after)
  }
  return {
    name: 'map',
    invariant: 'The cell of each place counts exactly the messages that were committed to it.',
    idle: () => builder.idle(),
    open() {
      const place = builder.freePlace(gridSide * gridSide)
      if (place === null) return null
      return {
        label: `place ${place % gridSide}, ${Math.floor(place / gridSide)}`,
        steps: builder.holding(place, visit(place)),
        check: (history) => check(place, history),
      }
    },
  }
}

function neighboursOf(place: number, side: number): number[] {
  const x = place % side
  const beside = [...(x > 0 ? [place - 1] : []), ...(x < side - 1 ? [place + 1] : [])]
  return [...beside, place - side, place + side].filter((each) => each >= 0 && each < side * side)
}

function countCheck(): (place: number, history: readonly Outcome[]) => Finding {
  const delivered = new Map<number, number>()
  return (place, history) => {
    let finding = HOLDS
    for (const { role, end, read } of history) {
      if (end !== 'committed') continue
      const count = delivered.get(place) ?? 0
      if (role === 'settle') delivered.set(place, 0)
      if (role === 'message') delivered.set(place, count + 1)
      if (role === 'read' && read !== NO_MESSAGES + count)
        finding = broken(
          `its cell holds ${read}, and ${count} committed messages make ${NO_MESSAGES + count}`,
        )
    }
    return finding
  }
}
