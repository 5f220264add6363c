import { dataBytesField, shareField } from '../profiles/fields.ts'
import { profileOf, type SourceContext } from '../profiles/profile.ts'
import { StepBuilder, type Cell } from './step-builder.ts'
import { ScenarioRun } from './scenario-run.ts'
import { broken, HOLDS, type Finding, type Outcome, type Steps, type Scenario } from './scenario.ts'

/** What the cell of a sale holds. A cell cannot be removed, so a revocation is a value too. */
const access = { offered: 1, granted: 2, revoked: 3 } as const
const PRICE_MAX = 100
/** More than an account has: the supply is below 2^53, and there are two accounts at least. */
const UNPAYABLE = 2 ** 52

/** The scenario in which access to data is sold by deals. */
export const market = profileOf({
  summary: 'a scenario: access to data is sold by a deal, granted in a cell, and revoked',
  fields: {
    dataBytes: dataBytesField,
    insolvent: shareField('5%', 'Share of buyers who cannot pay: their deals end as REFUSED.'),
  },
  scenario: { dealShare: 1 / 3 },
  source: (settings, context) => new ScenarioRun(marketScenario(settings, context)),
  payloadBytesMax: (settings) => settings.dataBytes,
})

interface MarketSettings {
  readonly dataBytes: number
  /** Share from 0 to 1. */
  readonly insolvent: number
}

/** One script is one sale. */
export function marketScenario(settings: MarketSettings, context: SourceContext): Scenario {
  const builder = new StepBuilder('market', context)
  let sales = 0
  return {
    name: 'market',
    invariant:
      'Access is granted after every settled deal and never without one, and no read finds it after its revocation.',
    idle: () => builder.idle(),
    open() {
      const cell = builder.freeCell()
      if (cell === null) return null
      const label = `sale ${++sales} (cell ${cell.cell} of shard ${cell.shard})`
      return {
        label,
        steps: builder.holding(cell.place, sale(builder, cell, settings)),
        check: checkSale,
      }
    },
  }
}

function* sale(builder: StepBuilder, cell: Cell, { dataBytes, insolvent }: MarketSettings): Steps {
  const price = builder.random.float() < insolvent ? UNPAYABLE : 2 + builder.random.below(PRICE_MAX)
  yield [builder.put('offer', cell, access.offered, dataBytes)]
  const step = builder.deal('deal', builder.party(), builder.party(cell.shard), price)
  const [deal] = yield [{ ...step, isUnpayable: price === UNPAYABLE }]
  const isPaid = deal?.end === 'committed'
  if (isPaid) yield [builder.put('grant', cell, access.granted)]
  yield [builder.get('read', cell)]
  if (!isPaid) return
  yield [builder.put('revoke', cell, access.revoked)]
  yield [builder.get('read', cell)]
}

function checkSale(history: readonly Outcome[]): Finding {
  const done = new Set<string>()
  for (const { role, end, read, draft } of history) {
    if (end !== 'committed') continue
    if (draft.amount === UNPAYABLE) return broken('a deal was settled that its buyer cannot pay')
    done.add(role)
    if (role !== 'read') continue
    const isGranted = read === access.granted
    if (isGranted && !done.has('deal')) return broken('a read found access without a settled deal')
    if (isGranted && done.has('revoke')) return broken('a read found access after its revocation')
    if (!isGranted && done.has('deal') && !done.has('revoke'))
      return broken('the deal was settled, and a read found no access')
  }
  return HOLDS
}
