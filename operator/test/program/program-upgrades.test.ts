import { describeUpgradeStops } from '@shardnet/load-generator/schema'
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import type { ScriptRun } from '../../src/program/index.ts'
import { Upgrades } from '../../src/program-run/program-upgrades.ts'

/** One validator with an upgrade at block 8, whose process runs. */
function start(context: TestContext) {
  const run: ScriptRun = {
    name: '0',
    validator: 0,
    log: '',
    startedMs: 1,
    fromByte: 0,
    upgrades: 0,
    executables: [],
    stop: null,
    exit: null,
  }
  const calls: string[] = []
  const call = async (method: string) => {
    calls.push(method)
    if (method === 'upgrade' && run.exit === null) run.stop = { cause: 'upgrade', atByte: 0 }
    return [run]
  }
  const upgrades = new Upgrades([{ validators: [0], atHeight: 8, env: {} }], {
    listRuns: () => call('state'),
    upgrade: () => call('upgrade'),
    cut: () => call('cut'),
  })
  context.after(() => upgrades.close())
  const countLooks = () => calls.filter((method) => method === 'state').length
  return {
    upgrades,
    calls,
    end: () => void (run.exit = { end: 0, atMs: Date.now(), atByte: 0 }),
    isUpgraded: async () => {
      const before = countLooks()
      await until('two looks', () => countLooks() > before + 1)
      return calls.includes('upgrade')
    },
    describe: () => describeUpgradeStops(upgrades.listStops([run])),
  }
}

/** The process ends by itself after these heads. */
async function endAfter(context: TestContext, heads: readonly number[], othersHead = 0) {
  const node = start(context)
  node.end()
  for (const head of heads) node.upgrades.onHead(0, head, 0)
  node.upgrades.onHead(1, othersHead, 0)
  return { ...node, wasUpgraded: await node.isUpgraded() }
}

/** The process has stood at the height of its upgrade for 9 s, and is still left alone. */
async function standAtHeight(context: TestContext) {
  context.mock.timers.enable({ apis: ['Date'], now: Date.now() })
  const node = start(context)
  node.upgrades.onHead(0, 8, 0)
  context.mock.timers.tick(9_000)
  assert.equal(await node.isUpgraded(), false)
  return node
}

test('a process that works for seconds at the height is upgraded when it ends', async (context) => {
  const node = await standAtHeight(context)
  node.end()
  assert.equal(await node.isUpgraded(), true)
  assert.deepEqual(node.describe(), ['Validator 0 ended at block 8, for the upgrade at block 8'])
})

test('a process that stays at the height is stopped in the end', async (context) => {
  const node = await standAtHeight(context)
  context.mock.timers.tick(1_000)
  assert.equal(await node.isUpgraded(), true)
  assert.deepEqual(node.describe(), [
    'Validator 0 stayed at block 8 until the upgrade sent SIGTERM',
  ])
})

test('a process that goes beyond the height is stopped at once, and its block is told', async (context) => {
  const node = await standAtHeight(context)
  node.upgrades.onHead(0, 11, Date.now())
  assert.equal(await node.isUpgraded(), true)
  node.upgrades.onHead(0, 12, Date.now())
  assert.match(node.describe().join(), /did not halt .* block 8, and ran on to block 11$/)
})

test('an end at the height of an upgrade is asked for, and one well below it is not', async (context) => {
  const there = await endAfter(context, [6, 7, 8])
  assert.deepEqual([there.wasUpgraded, there.upgrades.isGone(0)], [true, false])
  const below = await endAfter(context, [5, 6])
  assert.deepEqual([below.wasUpgraded, below.upgrades.isGone(0)], [false, true])
})

test('after an end just below that height, the first block that the node shows decides', async (context) => {
  for (const first of [7, 8]) {
    const { upgrades, wasUpgraded, describe } = await endAfter(context, [6, 7])
    for (const head of [0, first, 9]) upgrades.onHead(0, head, Date.now())
    assert.deepEqual([wasUpgraded, upgrades.listUnexpectedExits().length], [true, 8 - first])
    assert.match(describe().join(), new RegExp(`ended at block ${first},`))
  }
})

test('a validator that may have synced up to the height has no peers until it answers', async (context) => {
  const { upgrades, calls } = await endAfter(context, [2, 3], 12)
  const listSteps = () => calls.filter((method) => method !== 'state')
  assert.deepEqual(listSteps(), ['cut', 'upgrade'])
  upgrades.onHead(0, 8, Date.now())
  await until('its links', () => listSteps().length === 3)
  assert.deepEqual(upgrades.listUnexpectedExits(), [])
})
