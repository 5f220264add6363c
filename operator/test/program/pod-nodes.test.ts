/** A load's view of validators in pods, from agents that restart, lag or do not answer. */
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { PodNodes } from '../../src/program-run/pod-nodes.ts'
import type { ScriptRun } from '../../src/program/validator-script.ts'

const HOUR_MS = 3_600_000

function createRun(startedMs: number, upgrades = 0, exit: ScriptRun['exit'] = null): ScriptRun {
  const names = { name: '0', validator: 0, log: 'log', executables: [] }
  return { ...names, startedMs, fromByte: 0, upgrades, stop: null, exit }
}

/** One agent whose clock is an hour behind, and whose disk has a crash from an earlier load. */
async function connect(context: TestContext) {
  const crash = createRun(1, 0, { end: 1, atMs: 2, atByte: 0 })
  const lists = { heard: [], idleRules: ['old-outbound'], bypasses: [] as string[] }
  const state = { ...lists, startedMs: 1, runs: [crash, createRun(3, 1)], busyMs: 0, cpuMs: 0 }
  const stop = new AbortController()
  const agent = { state, stop, calls: [] as string[], onOrder: (): unknown => null }
  const call = async (method: string) => {
    if (method === 'state') return structuredClone({ ...state, nowMs: Date.now() - HOUR_MS })
    agent.calls.push(method)
    return agent.onOrder()
  }
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-nodes-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const partitions = ['old', 'new'].map((name, index) => ({ index, name, targets: 1 }))
  const nodes = await PodNodes.connect([{ call: call as never, forwardRpc: async () => 1 }], {
    partitions,
    folder,
    signal: stop.signal,
  })
  context.after(() => nodes.close())
  return { agent, nodes }
}

test('the runs and upgrades of earlier loads are left out, and times are this clock’s', async (context) => {
  const { nodes } = await connect(context)
  const runs = await nodes.listRuns()
  assert.deepEqual(
    runs.map(({ startedMs }) => Math.round(startedMs / HOUR_MS)),
    [1],
  )
  const upgrade = { validators: [0], env: {} }
  const open = nodes.selectOpenUpgrades([upgrade, upgrade])
  assert.deepEqual(
    open.map(({ validators }) => validators),
    [[], [0]],
  )
})

test('an upgrade whose answer is lost takes place once', async (context) => {
  const { agent, nodes } = await connect(context)
  agent.onOrder = () => {
    agent.state.runs.push(createRun(4, 2))
    throw new Error('reset')
  }
  await nodes.upgrade(0, {})
  assert.deepEqual([agent.calls, nodes.listDeviations()], [['upgrade'], []])
})

test('an upgrade that no agent takes is a deviation', async (context) => {
  const { agent, nodes } = await connect(context)
  agent.onOrder = () => {
    agent.stop.abort()
    throw new Error('no answer')
  }
  await nodes.upgrade(0, {})
  assert.deepEqual(nodes.listDeviations(), ['The load could not upgrade validator 0: no answer'])
})

test('the start after the last stop is no part of the run', async (context) => {
  const { agent, nodes } = await connect(context)
  agent.onOrder = () => agent.state.runs.push(createRun(4, 1, { end: 1, atMs: 5, atByte: 0 }))
  await nodes.shutDown()
  assert.equal((await nodes.listRuns()).length, 1)
})

test('the programs of the check are not taken for those of an upgrade', async (context) => {
  const { agent, nodes } = await connect(context)
  agent.onOrder = () => {
    for (const run of agent.state.runs) run.executables = [{ name: 'check.js', sha256: '' }]
    return { end: 0, log: '' }
  }
  await nodes.check()
  await nodes.shutDown()
  assert.deepEqual((await nodes.listRuns())[0]?.executables, [])
})

test('a busy relay, an idle partition and a bypass are seen across a new pod', async (context) => {
  const { agent, nodes } = await connect(context)
  const fromMs = Date.now()
  agent.state.bypasses.push('10.0.0.7')
  agent.state.idleRules.push('new-inbound')
  await until('the bypass', () => nodes.listDeviations().length > 0)
  Object.assign(agent.state, { startedMs: 9, busyMs: 60_000, bypasses: [], idleRules: [] })
  const end = () => nodes.endLoad({ fromMs, untilMs: Date.now() })
  await until('a sample', async () => (await end()).busyShare > 0.8)
  assert.deepEqual((await end()).idlePartitions, [1])
  assert.match(nodes.listDeviations().join(), /^Validator 0 had peers .*\(10\.0\.0\.7\)/)
})
