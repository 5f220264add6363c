import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { resolveCriteria, CriteriaSpec } from '../../src/analysis/criteria.ts'
import { LoadPod } from '../../src/pod/index.ts'
import { searchMsMax } from '../../src/search/run-search.ts'
import {
  applySearchObjective,
  fitSearchToTestnet,
  planSearch,
  resolveSearchRequest,
  SearchSpec,
} from '../../src/search/search-spec.ts'

const requestOf = (spec: object) => resolveSearchRequest(SearchSpec.parse(spec))

describe('a search that a document asks for', () => {
  test('has the defaults of the command line if it is empty', () => {
    assert.deepEqual(requestOf({}), {
      limits: { p50MaxMs: null, p99MaxMs: 2_000 },
      hasDefaultLimits: true,
      rateMin: 100,
      rateMax: 1_000_000,
      trialMs: 15_000,
      hasOverload: true,
    })
  })

  test('applies only the latency limits that are given', () => {
    const limits = { p50MaxMs: 500, p99MaxMs: null }
    assert.deepEqual(requestOf({ p50Max: '500ms' }).limits, limits)
    assert.deepEqual(requestOf({ p50Max: '500ms', p99Max: '1s' }).limits, {
      ...limits,
      p99MaxMs: 1_000,
    })
  })

  test('has a default limit that follows the longest round trip, unlike a given one', () => {
    const limitOf = (spec: object, longestMs: number) =>
      fitSearchToTestnet(
        requestOf(spec),
        { shards: 8, isPlaced: false },
        { roundTripsMs: [[2, longestMs]] },
      ).limits.p99MaxMs
    assert.deepEqual([limitOf({}, 214.4), limitOf({}, 80)], [4_300, 2_000])
    const ofSixteen = [false, true].map((isPlaced) =>
      fitSearchToTestnet(requestOf({}), { shards: 16, isPlaced }),
    )
    assert.deepEqual(
      ofSixteen.map(({ limits }) => limits.p99MaxMs),
      [3_600, 7_200],
    )
    assert.deepEqual(
      [limitOf({ p99Max: '2s' }, 214.4), limitOf({ p50Max: '1s' }, 214.4)],
      [2_000, null],
    )
  })

  test('checks its result against the limit that it searched with', () => {
    const criteria = resolveCriteria(CriteriaSpec.parse({ p99Max: '9s', lostMax: 3 }))
    const checked = applySearchObjective(criteria, requestOf({ p99Max: '1s' }))
    assert.deepEqual(checked, { ...criteria, p99MaxMs: 1_000 })
    assert.deepEqual(applySearchObjective(criteria, requestOf({ p50Max: '1s' })), criteria)
  })

  const wrong = {
    'a rate that is none': [{ rateMin: 0 }, 'rateMin', />=1/],
    'a field of something else': [{ slo: 'p99=1s' }, '', /slo/],
  } as const
  for (const [what, [spec, path, words]] of Object.entries(wrong))
    test(`is refused with ${what}`, () => {
      const { error } = SearchSpec.safeParse(spec)
      assert.deepEqual(
        error?.issues.map((issue) => issue.path.join('.')),
        [path],
      )
      assert.match(error.issues[0]?.message ?? '', words)
    })

  test('has a maximum duration that covers every trial with its preparation and drain', () => {
    const { search, overload } = planSearch(requestOf({ trial: '10s', overload: false }))
    assert.equal(overload, null)
    // With the slowest blocks a trial is lengthened to twenty of 15 s, and drains twice as long.
    assert.equal(searchMsMax({ search, overload }), 24 * (60_000 + 300_000 + 600_000))
    const longer = planSearch(requestOf({ trial: '10s' }))
    assert.ok(searchMsMax(longer) > searchMsMax({ search, overload }) + 100_000)
  })

  test('reaches the pod unchanged', () => {
    const search = SearchSpec.parse({ rateMax: 400 })
    const pod = {
      rpcNodeUrl: '',
      run: 'a',
      generators: 1,
      coordinator: 'a:1',
      testnet: 'demo',
      genesisParts: 1,
      httpHost: 'a:1',
      workload: {},
      arrivals: { schedule: [{ rate: 1, for: '1s' }] },
      criteria: {},
    }
    assert.deepEqual(LoadPod.parse({ ...pod, search }).search, search)
    assert.equal(LoadPod.parse(pod).search, undefined)
  })
})
