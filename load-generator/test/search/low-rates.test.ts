import assert from 'node:assert/strict'
import { test } from 'node:test'
import { searchPlanOf, searchRequestOf, SearchSpec } from '../../src/search/search-spec.ts'
import { afterTrial, nextStep, startSearch } from '../../src/search/search.ts'

test('a sharp knee between two whole rates is found in few trials, below every missed rate', () => {
  const { search } = searchPlanOf(searchRequestOf(SearchSpec.parse({ rateMin: 26, rateMax: 150 })))
  for (let knee = 30; knee < 100; knee++) {
    let state = startSearch(search)
    let step = nextStep(state)
    for (; step.kind === 'trial'; step = nextStep(state)) {
      const { rate, purpose } = step
      const figures = {
        ...{ offeredPerSecond: rate, committedPerSecond: rate, backlogPerSecond: 0, lost: 0 },
        latencyByKind: [
          { kind: 'inside' as const, p50Ms: 500, p99Ms: rate > knee ? 9_000 : 1_000 },
        ],
        generatorReasons: [],
      }
      state = afterTrial(state, { rate, purpose, fromMs: 0 }, figures)
    }
    assert.ok(state.trials.length <= 14, `${knee}: ${state.trials.map(({ rate }) => rate).join()}`)
    assert.ok(Math.abs((step.knee?.value ?? 0) / knee - 1) < 0.05)
    const shown = Math.round(step.knee?.value ?? 0)
    for (const { rate, outcome } of state.trials)
      assert.ok(outcome === 'met' || shown < rate, `a knee of ${shown}, and ${rate} was missed`)
  }
})

test('a search whose small trials miss without being slow says that this may be chance', () => {
  const endOf = (rateMin: number, p99Ms: number) => {
    const { search } = searchPlanOf(searchRequestOf(SearchSpec.parse({ rateMin })))
    const trial = { rate: rateMin, purpose: 'ramp', fromMs: 0 } as const
    const figures = {
      ...{ offeredPerSecond: rateMin, committedPerSecond: rateMin, backlogPerSecond: rateMin / 20 },
      latencyByKind: [{ kind: 'inside' as const, p50Ms: 500, p99Ms }],
      ...{ generatorReasons: [], lost: 0 },
    }
    const step = nextStep(
      afterTrial(afterTrial(startSearch(search), trial, figures), trial, figures),
    )
    assert.ok(step.kind === 'end' && step.limit === 'floor')
    return step.because
  }
  assert.match(endOf(8, 1_000), /about 120 transactions can miss by chance: raise/)
  assert.doesNotMatch(endOf(8, 9_000), /chance/)
  assert.doesNotMatch(endOf(100, 1_000), /chance/)
})
