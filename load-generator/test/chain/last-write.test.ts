/** The write after a load whose transactions are signed, on a chain that makes empty blocks. */
import { must } from '@shardnet/protocol/primitives'
import assert from 'node:assert/strict'
import { describe, test, type TestContext } from 'node:test'
import { CriteriaSpec, resolveCriteria } from '../../src/analysis/criteria.ts'
import { Key, parsePrivateKey } from '../../src/drivers/evm/signing.ts'
import { runChainLoad } from '../../src/runs/chain-load.ts'
import { ValidatorWatch } from '../../src/runs/validator-watch.ts'
import type { ChainInputs } from '../../src/workload/profiles/chain-spec.ts'
import { FeeNode, GWEI } from './fee-node.ts'

const ETHER = 10n ** 18n
const SECRET = '46'.repeat(32)
const FUNDER = new Key(parsePrivateKey(SECRET), 1)

/** A file with this many transfers of the funder. */
function signFile(length: number): string {
  const draft = { to: FUNDER.address, gas: 21_000n, fee: { cap: 2n * GWEI, tip: GWEI } }
  const toLine = (_: unknown, nonce: number) =>
    JSON.stringify({ raw: FUNDER.sign(draft, nonce).wire, sender: 'funder' })
  return Array.from({ length }, toLine).join('\n')
}

/** Sends two transactions, lets something befall the node, and waits for its recovery. */
async function load(context: TestContext, file?: string, befall?: (node: FeeNode) => unknown) {
  const node = new FeeNode({})
  node.balances.set(FUNDER.address, ETHER)
  const endpoints = [must((await node.listen(context)).endpoints[0], 'it has one').name]
  const timer = setInterval(() => node.blocks.push([]), 200)
  const watch = await ValidatorWatch.start({ kind: 'evm', endpoints, honest: [0], onHead() {} })
  context.after(() => (clearInterval(timer), watch.close()))
  let outcome: unknown
  const afterLoad: ChainInputs['afterLoad'] = async (_, spares) => {
    befall?.(node)
    const untilMs = performance.now() + 10_000
    const end = { height: node.blocks.length, finalized: -1, isIdle: false, spares }
    const { recovery } = await watch.recover(end, () => performance.now() < untilMs)
    outcome = [recovery.reached, recovery.hasWritten]
    node.isWedged = false
    node.pool = []
  }
  const funded = { accounts: 1, spendMax: '1ether' }
  const figures = await runChainLoad({
    spec: { kind: 'evm', ...(file === undefined ? funded : { profile: 'signed' }) },
    inputs: { endpoints, afterLoad, isOneNetwork: true, ...(file ? { file } : { funder: SECRET }) },
    arrivals: { process: 'constant', schedule: [{ rate: 2, forMs: 1_000 }] },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    seed: 1,
    search: null,
    signal: context.signal,
    say: () => undefined,
  })
  assert.equal(figures.counts.committed, 2)
  return { outcome, node, money: figures.chain?.money }
}

describe('the write after a signed load', { concurrency: true }, () => {
  test('is a transfer of the funder, which counts as spent', async (context) => {
    const { outcome, node, money } = await load(context)
    const left = node.balances.values().reduce((sum, wei) => sum + wei)
    assert.deepEqual([outcome, money?.wei?.spent], [[1, true], String(ETHER - left)])
  })

  test('is the next transaction of a file, if it has one', async (context) => {
    const [longer, exact] = await Promise.all([3, 2].map((each) => load(context, signFile(each))))
    assert.deepEqual(
      [longer?.outcome, exact?.outcome],
      [
        [1, true],
        [1, null],
      ],
    )
  })

  test('is missed if the chain makes only empty blocks', async (context) => {
    const wedge = (node: FeeNode) => (node.isWedged = true)
    const runs = await Promise.all(
      [undefined, signFile(3)].map((each) => load(context, each, wedge)),
    )
    for (const { outcome } of runs) assert.deepEqual(outcome, [1, false])
  })

  test('counts if a reorganisation puts it at a height that was read', async (context) => {
    const hide = (node: FeeNode) => (node.onMined = (id) => node.blocks[0]?.push(id))
    assert.deepEqual((await load(context, signFile(3), hide)).outcome, [1, true])
  })
})
