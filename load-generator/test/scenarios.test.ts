import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FinalStatus } from '../src/counting/final-status.ts'
import { draftKind, type Draft } from '../src/workload/profiles/profile.ts'
import { marketScenario } from '../src/workload/scenarios/market.ts'
import { ScenarioRun } from '../src/workload/scenarios/scenario-run.ts'
import type { Steps, Scenario } from '../src/workload/scenarios/scenario.ts'
import { sourceOf, type ProfileName } from '../src/workload/workload.ts'

const space = { shards: 4, accountsPerShard: 1_000 }
const UNPAYABLE = 2 ** 52
const TIMED_OUT: FinalStatus = { kind: 'failed', code: 'TIMED_OUT' }

function runOf(profile: ProfileName): ScenarioRun {
  const workload = { profile, gridSide: 16, fee: 1, validityHeights: 100, seed: 5 }
  const source = sourceOf(workload, space)
  assert.ok(source instanceof ScenarioRun)
  return source
}

/** Executes 2,000 arrivals and what follows, ten to a block; `failure` ends one without effect. */
function runToEnd(
  run: ScenarioRun,
  failure: (draft: Draft) => FinalStatus | null = () => null,
): Draft[] {
  const cells = new Map<string, number>()
  const execute = (draft: Draft): FinalStatus => {
    const key = `${draft.payerShard}/${draft.cell}`
    const held = cells.get(key) ?? 0
    const bytes = Buffer.alloc(8)
    bytes.writeBigUInt64BE(BigInt(held))
    if (draft.kind === draftKind.get) run.onRead(draft.step ?? 0, bytes)
    if (draft.amount === UNPAYABLE) return { kind: 'failed', code: 'REFUSED' }
    if (draft.kind === draftKind.compareAndSet && held !== draft.expected)
      return { kind: 'failed', code: 'CAS_MISMATCH' }
    if (draft.kind === draftKind.put || draft.kind === draftKind.compareAndSet)
      cells.set(key, draft.value)
    return { kind: 'committed' }
  }
  const sent: Draft[] = []
  const order = (block: readonly Draft[]): void => {
    for (const draft of block) run.onFinalStatus(draft.step ?? 0, failure(draft) ?? execute(draft))
    sent.push(...block)
  }
  while (sent.length < 2_000) order(Array.from({ length: 10 }, () => run.next()).toReversed())
  run.close()
  for (let draft = run.followUp(); draft !== null; draft = run.followUp()) order([draft])
  assert.ok(run.isOver)
  run.stop()
  return sent
}

/** A seller to whom every deal is as good as settled once it is locked. */
function grantingOnLocked(scenario: Scenario): Scenario {
  function* trusting(steps: Steps): Steps {
    for (let next = steps.next([]); next.done !== true;) {
      const outcomes = yield next.value
      next = steps.next(outcomes.map((outcome) => ({ ...outcome, end: 'committed' })))
    }
  }
  return {
    ...scenario,
    open() {
      const script = scenario.open()
      return script && { ...script, steps: trusting(script.steps) }
    },
  }
}

test('a market that grants on LOCKED is caught by the deals that time out', () => {
  const outcomeOf = (change: (scenario: Scenario) => Scenario) => {
    const scenario = marketScenario({ dataBytes: 0, insolvent: 0 }, { seed: 1, space })
    const run = new ScenarioRun(change(scenario))
    runToEnd(run, ({ kind, salt }) =>
      kind === draftKind.deal && salt % 4 === 0 ? TIMED_OUT : null,
    )
    return run.result()
  }
  assert.equal(outcomeOf((scenario) => scenario).outcome, 'holds')
  assert.match(outcomeOf(grantingOnLocked).example ?? '', /access without a settled deal/)
})

test('a market whose ledger settles a deal without the money is caught', () => {
  const run = new ScenarioRun(marketScenario({ dataBytes: 0, insolvent: 0.1 }, { seed: 1, space }))
  runToEnd(run, ({ kind }) => (kind === draftKind.deal ? { kind: 'committed' } : null))
  assert.match(run.result().example ?? '', /its buyer cannot pay/)
})

for (const profile of ['market', 'collectibles', 'jackpot', 'map'] as const) {
  test(`transactions that expire never break ${profile}: three times make an item undecided`, () => {
    const run = runOf(profile)
    runToEnd(run, ({ step = 0 }) =>
      Math.imul(step, step * 2_654_435_761) % 3 === 0 ? { kind: 'expired' } : null,
    )
    const { outcome, held, broken, example } = run.result()
    assert.deepEqual([outcome, held > 10, broken], ['undecided', true, 0])
    assert.match(example ?? '', /ended as expired 3 times/)
  })
}

test('a jackpot has one winner among the bids of a block, and the others are contention', () => {
  const run = runOf('jackpot')
  const bids = runToEnd(run).filter(({ kind }) => kind === draftKind.compareAndSet).length
  const { outcome, held, contention } = run.result()
  // The final count is an item too.
  assert.deepEqual([outcome, held - 1, contention], ['holds', bids / 10, bids * 0.9])
})

test('a jackpot whose last win left no trace is caught by the final count', () => {
  const run = runOf('jackpot')
  const answer = (draft: Draft | null) => run.onFinalStatus(draft?.step ?? 0, { kind: 'committed' })
  answer(run.next())
  answer(run.next())
  run.close()
  const count = run.followUp()
  run.onRead(count?.step ?? 0, Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1))
  answer(count)
  assert.match(run.result().example ?? '', /counts 0 rounds for 1 winners/)
})

test('on a map only messages over a border between two columns cross shards', () => {
  const messages = runToEnd(runOf('map')).filter(({ kind }) => kind === draftKind.transfer)
  for (const { payerIndex, payeeIndex, payerShard, payeeShard } of messages) {
    assert.ok([1, 16].includes(Math.abs(payerIndex - payeeIndex)))
    assert.deepEqual([payerShard, payeeShard], [(payerIndex % 16) >> 2, (payeeIndex % 16) >> 2])
  }
  assert.ok(messages.some(({ payerShard, payeeShard }) => payerShard !== payeeShard))
})
