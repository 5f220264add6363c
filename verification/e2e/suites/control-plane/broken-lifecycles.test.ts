import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { type ApiCall, isWrite, labelOf } from '../../cluster/api-proxy/api-call.ts'
import type { CallAction, Interference } from '../../cluster/api-proxy/interference.ts'
import { caseChoice, countOf, inOrder } from '../../operator/case-choice.ts'
import { type Goldens, inShortest, kills, lostEvents } from '../../operator/disturbances.ts'
import { cover, coverageText, Lanes } from '../../operator/lanes.ts'
import {
  type Disturbance,
  disturbedLifecycle,
  goldenLifecycle,
  lateWriteLifecycle,
} from '../../operator/lifecycle.ts'

const choice = caseChoice()
/**
 * Of kills: some writes, such as evictions and repeated reconciles, do not occur in every
 * lifecycle.
 */
const MISSED_MAX = 0.1
/**
 * A third or later write of a Secret, or a repeated one for the RPC node: how many a lifecycle
 * makes depends on the machine's speed.
 */
const REPEATED = / apply secrets \S+ \((?:[3-9]|\d{2,})\)$| demo-rpc(?:-0)? \(\d+\)$/
/** Late writes beside those that are always tried, for one kill or lost event. */
const LATE_PART = 0.2
/** What a late write could do harm to. */
const LATE_ALWAYS = [
  'apply secrets demo-g1-shard-0-keys (2)',
  'apply shards.shardnet.dev demo-g1-shard-0',
  'apply shards.shardnet.dev demo-g1-shard-1 (2)',
  'apply statefulsets.apps demo-g1-shard-0',
  'apply statefulsets.apps demo-g1-shard-1 (2)',
]

/**
 * Lifecycles of a testnet, from creation to deletion, with one fault each. The objects of the ready
 * testnet, and those left after deletion, must equal those of a lifecycle without faults. All share
 * one cluster; each has its own namespace, installation, operator and proxy.
 */
describe('lifecycles of a testnet', { concurrency: true }, () => {
  let lanes: Lanes
  let goldens: Goldens
  const events = new Set<string>()

  before(async () => {
    lanes = await Lanes.open()
    const [short, rolled, resharded] = await Promise.all([
      lanes.on((fixture) =>
        goldenLifecycle(fixture, 'short', {
          onWatchEvent: (_, { type, kind, name }) => {
            if (type !== 'BOOKMARK') events.add(`${type} ${kind} ${name}`)
            return 'pass'
          },
        }),
      ),
      lanes.on((fixture) => goldenLifecycle(fixture, 'rolled')),
      lanes.on((fixture) => goldenLifecycle(fixture, 'resharded')),
    ])
    goldens = { short, rolled, resharded }
  })
  after(() => lanes?.stop())

  const disturbed = (disturbance: Disturbance): Promise<readonly string[]> =>
    lanes.on((fixture) => disturbedLifecycle(fixture, goldens.short, disturbance))

  /** Each different request that is meant meets the action once. Leases have their own tests. */
  async function assertSurvives(action: CallAction, isMeant: (call: ApiCall) => boolean) {
    const met = new Set<string>()
    const onCall = (call: ApiCall): CallAction => {
      const label = labelOf(call)
      if (met.has(label) || call.resource === 'leases' || !isMeant(call)) return { kind: 'forward' }
      met.add(label)
      return action
    }
    assert.deepEqual(await disturbed(() => ({ onCall })), [])
    assert.ok(met.size > 0, 'no request met the fault')
  }

  test('a delayed write of a stopped operator changes nothing once another operator holds the lease', async () => {
    const cases = inShortest(
      goldens,
      // Nobody holds the lease any more when the operator is woken.
      ({ writes }) => writes.filter((label) => !label.includes(' leases.')),
      (label) => label,
    ).map(({ golden, each }) => ({ name: each, golden }))
    const isAlways = ({ name }: { readonly name: string }) => LATE_ALWAYS.includes(name)
    assert.equal(
      cases.filter(isAlways).length,
      LATE_ALWAYS.length,
      cases.map(({ name }) => name).join('\n'),
    )
    const ordered = inOrder(cases, choice)
    const always = ordered.filter(isAlways)
    const others = ordered.filter((each) => !isAlways(each))
    const wanted = always.length + countOf(others, choice, LATE_PART)
    const answers = new Map<string, number | null>()
    const found = await cover(lanes, [...always, ...others], wanted, async (fixture, each) => {
      const late = await lateWriteLifecycle(fixture, each.golden, each.name)
      answers.set(each.name, late.status)
      return late
    })
    console.log(coverageText('late were', found, cases.length, choice.seed))
    console.log([...answers].map(([name, status]) => `${status} to ${name}`).join('\n'))
    assert.deepEqual(found.failures, [])
    for (const { name } of always) assert.equal(answers.get(name), 409, name)
    if (wanted < ordered.length) assert.equal(found.covered, wanted)
  })

  test('an API server that never answers one write: the operator gives it up and tries again', async () => {
    const isIt = (call: ApiCall): boolean => isWrite(call) && call.resource === 'statefulsets'
    await assertSurvives({ kind: 'silence' }, isIt)
  })

  const actions: Readonly<Record<string, CallAction>> = {
    'refuses each write once as a conflict': { kind: 'answer', status: 409 },
    'fails once at each request': { kind: 'answer', status: 500 },
    'is busy once at each request, and says for how long': {
      kind: 'answer',
      status: 429,
      retryAfterSeconds: 1,
    },
    'cuts the connection before each request': { kind: 'cutBefore' },
    'cuts the connection after each request took effect': { kind: 'cutAfter' },
    'answers late': { kind: 'delay', ms: 1_500 },
  }
  for (const [name, action] of Object.entries(actions))
    test(`an API server that ${name}`, async () => {
      const isMeant = name.includes('each write') ? isWrite : () => true
      await assertSurvives(action, isMeant)
    })

  test('an API server that says 410 once to each list and watch: the operator reads anew', async () => {
    const gone: CallAction = { kind: 'answer', status: 410 }
    const isRead = ({ verb }: ApiCall): boolean => verb === 'watch' || verb === 'list'
    await assertSurvives(gone, isRead)
  })

  test('the lifecycle completes although the API server cuts each watch at its first event', async () => {
    const cut = new Set<string>()
    const cutting: Interference = {
      onWatchEvent: (call) => {
        if (cut.has(call.resource)) return 'pass'
        cut.add(call.resource)
        return 'cut'
      },
    }
    assert.deepEqual(await disturbed(() => cutting), [])
    assert.ok(cut.size > 0, 'no watch was cut')
  })

  test('the lifecycle completes although the operator is killed at a write or misses a watch event', async () => {
    const killed = kills(goldens)
    assert.ok(killed.length > 40, `only ${killed.length} kills were found`)
    assert.ok(events.size > 4, 'events were seen')
    const all = [...killed, ...lostEvents(goldens.short, events)]
    const cases = inOrder(all, choice)
    const wanted = countOf(cases, choice)
    const found = await cover(lanes, cases, wanted, async (fixture, { golden, disturbance }) => {
      let isReached = false
      const happens = disturbance(() => (isReached = true))
      return { problems: await disturbedLifecycle(fixture, golden, happens), isReached }
    })
    console.log(coverageText('killed, or not told:', found, all.length, choice.seed))
    assert.deepEqual(found.failures, [])
    if (wanted < cases.length) assert.equal(found.covered, wanted)
    const missed = found.missed.filter((name) => name.startsWith('killed ') && !REPEATED.test(name))
    assert.ok(missed.length <= Math.ceil(wanted * MISSED_MAX), `not come to: ${missed.join('; ')}`)
  })
})
