import { profileOf, type AccountSpace, type SourceContext } from '../profiles/profile.ts'
import { StepBuilder, type Cell, type Party } from './step-builder.ts'
import { ScenarioRun } from './scenario-run.ts'
import { broken, HOLDS, type Finding, type Outcome, type Steps, type Scenario } from './scenario.ts'

/** Sales of one collectible: the second one begins from what the first left. */
const SALES = 2
/** Buyers who race for each sale. */
const BIDDERS = 2
const PRICE_MAX = 100

/** The scenario of collectibles, whose single owners are recorded in cells. */
export const collectibles = profileOf({
  summary:
    'a scenario: buyers race for a collectible by compareAndSet, and the winner pays by a deal',
  fields: {},
  scenario: { dealShare: 0.2 },
  source: (_, context) => new ScenarioRun(collectiblesScenario(context)),
  payloadBytesMax: () => 0,
})

/** One script is the lifecycle of one collectible. */
function collectiblesScenario(context: SourceContext): Scenario {
  const builder = new StepBuilder('collectibles', context)
  let minted = 0
  return {
    name: 'collectibles',
    invariant:
      'A collectible has one owner at a time, and after a sale that is the buyer if and only if the deal was settled.',
    idle: () => builder.idle(),
    open() {
      const cell = builder.freeCell()
      if (cell === null) return null
      return {
        label: `collectible ${++minted} (cell ${cell.cell} of shard ${cell.shard})`,
        steps: builder.holding(cell.place, lifecycle(builder, cell)),
        check: (history) => checkCollectible(history, context.space),
      }
    },
  }
}

/** What the cell holds while an account owns it; one more while it is reserved for that account. */
function ownedBy({ shard, index }: Party, { accountsPerShard }: AccountSpace): number {
  return 2 * (shard * accountsPerShard + index + 1)
}

function* lifecycle(builder: StepBuilder, cell: Cell): Steps {
  const owned = (party: Party): number => ownedBy(party, builder.space)
  let owner = builder.party()
  yield [builder.put('mint', cell, owned(owner))]
  for (let sale = 0; sale < SALES; sale++) {
    const before = owned(owner)
    const buyers = Array.from({ length: BIDDERS }, () => builder.party())
    const bids = yield buyers.map((each) =>
      builder.compareAndSet('bid', cell, before, owned(each) + 1),
    )
    const buyer = buyers[bids.findIndex(({ end }) => end === 'committed')]
    if (buyer === undefined) return
    const [deal] = yield [builder.deal('deal', buyer, owner, 2 + builder.random.below(PRICE_MAX))]
    if (deal?.end === 'committed') owner = buyer
    yield [builder.compareAndSet('hand over', cell, owned(buyer) + 1, owned(owner))]
    yield [builder.get('read', cell)]
  }
}

/**
 * Checks a collectible's history. A sale's bids are in one shard, so they are in execution order.
 */
function checkCollectible(history: readonly Outcome[], space: AccountSpace): Finding {
  let owner = 0
  let isReserved = false
  for (const { role, end, read, draft } of history) {
    if (end === 'failed') continue
    const isDone = end === 'committed'
    if (role === 'mint') owner = draft.value
    if (role === 'deal')
      owner = ownedBy({ shard: draft.payerShard, index: draft.payerIndex }, space)
    if (role === 'bid' && isDone === isReserved)
      return broken(isDone ? 'two buyers won one sale' : 'the first bid did not find the owner')
    if (role === 'hand over' && !isDone) return broken('the reservation of a sale was lost')
    if (role === 'bid' || role === 'hand over') isReserved = role === 'bid'
    if (role === 'read' && read !== owner)
      return broken(
        `a read found the owner ${read}, but after the deals the owner must be ${owner}`,
      )
  }
  return HOLDS
}
