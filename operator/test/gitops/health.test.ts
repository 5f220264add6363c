/** Runs the documented health rules of Argo CD and Flux on statuses that the operator planned. */
import { Environment } from '@marcbachmann/cel-js'
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { parse } from 'yaml'
import type { Testnet } from '../../src/api/testnet.ts'
import { NOTHING_OBSERVED, type ObservedTestnet, planTestnet } from '../../src/plan/index.ts'
import {
  type ConditionUpdate,
  buildKstatusConditions,
} from '../../src/plan/kubernetes/conditions.ts'
import { computeTestnetConditions } from '../../src/plan/status/testnet-conditions.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import { clustersOf, COMMITTING, hubSnapshot } from '../plan/hub-snapshot.ts'
import { carriedOut, testnetWith } from '../plan/model.ts'
import { OutageWorld, type Situation } from '../plan/outage-world.ts'

const PAGE = readFileSync(new URL('../../../docs/reference/kubernetes.md', import.meta.url), 'utf8')

function readSetting(key: string) {
  const blocks = [...PAGE.matchAll(/^```yaml\n(.*?)^```/gms)].map(([, text = '']) => text)
  return parse(blocks.find((text) => text.includes(`${key}:`)) ?? assert.fail(key))[key]
}

const SCRIPT: string = parse(readSetting('resource.customizations'))['shardnet.dev/*']['health.lua']
const [EXPRESSIONS] = readSetting('healthCheckExprs')

function toLua(value: unknown): string {
  if (typeof value === 'string') return `[==[${value}]==]`
  if (typeof value !== 'object' || value === null)
    return JSON.stringify(value ?? null).replace('null', 'nil')
  if (Array.isArray(value)) return `{${value.map(toLua).join()}}`
  return `{${Object.entries(value)
    .map(([key, field]) => `${key} = ${toLua(field)}`)
    .join()}}`
}

/** Argo CD gives a script the object, and none of Lua's libraries of strings or mathematics. */
function askArgo(kind: string, status: object | undefined): string {
  const object = toLua({ kind, metadata: { generation: 1 }, status })
  const input = `local function health()\n${SCRIPT}\nend
    setfenv(health, { obj = ${object}, ipairs = ipairs })
    io.write(health().status)`
  return execFileSync('lua5.1', ['-'], { input, encoding: 'utf8' })
}

/** Flux takes the first expression that holds (fluxcd/pkg, runtime/cel/status_evaluator.go). */
function askFlux(status: object): string {
  const cel = new Environment({ unlistedVariablesAreDyn: true })
  if (cel.evaluate(EXPRESSIONS.failed, { status }) === true) return 'Failed'
  return cel.evaluate(EXPRESSIONS.current, { status }) === true ? 'Current' : 'InProgress'
}

function live(situation: Situation): readonly ConditionUpdate[] {
  return new OutageWorld('Shards').live({}).live(situation).status.conditions ?? []
}

/** The conditions of a Testnet whose Shards have this report, and commit if they are ready. */
function plan(desired: Testnet, observed: ObservedTestnet, report: object = {}) {
  const hub = planHub(desired, hubSnapshot(observed, clustersOf(desired)))
  const reports = observed.generations.map(({ shards }) =>
    shards.map((shard) => {
      const { readyValidators } = shard
      const conditions = readyValidators === 0 ? [] : COMMITTING
      const status = { readyValidators, conditions, ...report }
      return { plan: shard.plan, status, isReported: true, ageMs: 0 }
    }),
  )
  return computeTestnetConditions({
    desired,
    hub,
    shards: reports.at(-1) ?? [],
    older: reports.slice(0, -1).flat(),
    clusters: [],
    networkId: 'id',
    image: 'image',
    before: {},
    nowMs: 0,
  })
}

const TWO = testnetWith({})
const THREE = testnetWith({ shards: 3 })
const STARTING = carriedOut(planTestnet(TWO, NOTHING_OBSERVED), NOTHING_OBSERVED, 0)
const RUNNING = carriedOut(planTestnet(TWO, NOTHING_OBSERVED), NOTHING_OBSERVED)
const STANDBY = carriedOut(planTestnet(THREE, RUNNING), RUNNING, 0)
const DRAINING: ObservedTestnet = {
  ...STANDBY,
  generations: STANDBY.generations.map((each, index) => {
    const attempt = { attempt: 1, state: 'running', atAgeMs: 0, revision: 0, timeouts: 0 } as const
    return index === 0 ? each : { ...each, attempt }
  }),
}
const SUSPENDED = testnetWith({ suspend: true })

const TESTNETS = [
  ['is healthy', live({}), 'Healthy', 'Current'],
  ['is new', plan(TWO, NOTHING_OBSERVED), 'Progressing', 'InProgress'],
  ['is starting', plan(TWO, STARTING), 'Progressing', 'InProgress'],
  ['is rolled out', live({ isRollingOut: true }), 'Progressing', 'InProgress'],
  ['has a successor in standby', plan(THREE, STANDBY), 'Progressing', 'InProgress'],
  ['pauses for a resharding', plan(THREE, DRAINING), 'Progressing', 'InProgress'],
  ['is suspended', plan(SUSPENDED, RUNNING, { phase: 'Suspended' }), 'Suspended', 'Current'],
  ['has no quorum', live({ validators: ['down', 'down'] }), 'Degraded', 'Failed'],
  ['does not commit', live({ validators: ['cutOff', 'cutOff'] }), 'Degraded', 'Failed'],
  ['has lost a validator', live({ validators: ['down'] }), 'Degraded', 'Failed'],
  ['has lost a cluster', live({ unreachable: ['b'] }), 'Degraded', 'Failed'],
  ['has a link down in one direction', live({ blocked: ['ba'] }), 'Degraded', 'Failed'],
  ['is cut in two', live({ blocked: ['ab', 'ba'] }), 'Degraded', 'Failed'],
  ['has an RPC node that is cut off', live({ isRpcNodeBlocked: true }), 'Degraded', 'Failed'],
  ['has forbidden pods', live({ podProblem: 'PodsForbidden' }), 'Degraded', 'Failed'],
  [
    'has ended',
    plan(testnetWith({ ttl: '1s' }), { ...NOTHING_OBSERVED, ageMs: 2_000 }),
    'Degraded',
    'Failed',
  ],
] as const

for (const [title, conditions, argo, flux] of TESTNETS)
  test(`a Testnet that ${title} is ${argo} in Argo CD and ${flux} in Flux`, () => {
    const status = { observedGeneration: 1, conditions }
    assert.deepEqual([askArgo('Testnet', status), askFlux(status)], [argo, flux])
  })

test('Argo CD waits for a status of the present specification', () => {
  assert.equal(askArgo('Testnet', undefined), 'Progressing')
  assert.equal(askArgo('Testnet', { observedGeneration: 0, conditions: live({}) }), 'Progressing')
})

test('Argo CD follows the outcome of a LoadTest or Fault, and the readiness of a Cluster', () => {
  const cause = { reason: 'Why', message: '' }
  const ask = (kind: string, type: string, status: string, more: readonly object[] = []) =>
    askArgo(kind, { observedGeneration: 1, conditions: [{ type, status, ...cause }, ...more] })
  const running = buildKstatusConditions({ moving: cause, stuck: null })
  assert.equal(ask('LoadTest', 'Succeeded', 'Unknown', running), 'Progressing')
  assert.equal(ask('LoadTest', 'Succeeded', 'True'), 'Healthy')
  assert.equal(ask('Fault', 'Succeeded', 'False'), 'Degraded')
  assert.equal(ask('Cluster', 'Ready', 'True'), 'Healthy')
  assert.equal(ask('Cluster', 'Ready', 'False'), 'Degraded')
})
