/** Loads on a node with CometBFT's RPC that syncs, restarts or repeats as a test tells it to. */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { describe, test, type TestContext } from 'node:test'
import { resolveCriteria, CriteriaSpec } from '../../src/analysis/criteria.ts'
import { runChainLoad } from '../../src/runs/chain-load.ts'
import { ValidatorWatch } from '../../src/runs/validator-watch.ts'
import { judgeRun } from '../../src/verdict/verdict.ts'

const BLOCK_MS = 200
const FIRST_HEIGHT = 1_000

interface Call {
  readonly id: number
  readonly method: string
  readonly params: Readonly<Record<string, string>>
}

class ScriptedNode {
  readonly blocks: string[][] = [[]]
  pool: string[] = []
  /** The blocks that it has yet to fetch, ten in each tick. */
  behind = 0
  /** The ticks for which it is down, and then those for which it refuses everything. */
  downTicks = 0
  coldTicks = 0
  /** The transactions that it has evicted, and whose copies it refuses. */
  readonly evicted = new Set<string>()
  /** Is called before each block. */
  onTick: (node: ScriptedNode) => void = () => undefined

  tick(): void {
    this.onTick(this)
    if (this.downTicks-- > 0 || this.coldTicks-- > 0) return
    const count = Math.max(1, Math.min(10, this.behind))
    this.behind -= Math.min(this.behind, count)
    for (let made = 0; made < count; made++) this.blocks.push(this.pool.splice(0))
  }

  answer({ method, params }: Call): object {
    const head = FIRST_HEIGHT + this.blocks.length - 1
    const height = Number(params['height'] ?? params['minHeight'] ?? head)
    const txs = this.blocks[height - FIRST_HEIGHT] ?? []
    const name = (at: number) => ({ hash: hash('sha256', String(at)).toUpperCase() })
    const header = { height: String(height), last_block_id: name(height - 1) }
    if (method === 'broadcast_tx_sync') return this.#take(params['tx'] ?? '')
    return {
      node_info: { network: 'test', version: '1' },
      sync_info: {
        latest_block_height: String(head),
        earliest_block_height: String(FIRST_HEIGHT),
        earliest_block_hash: '',
        catching_up: this.behind > 0,
      },
      block_metas: [{ block_id: name(height), num_txs: String(txs.length), header }],
      block_id: name(height),
      block: { data: { txs } },
      height: String(height),
      txs_results: txs.length === 0 ? null : txs.map(() => ({})),
    }
  }

  #take(transaction: string): object {
    if (this.coldTicks > 0) return { code: 4, codespace: 'sdk', log: 'bad signature' }
    if (this.evicted.has(transaction)) return { code: 5, log: 'too old for the mempool' }
    if (![...this.blocks.flat(), ...this.pool].includes(transaction)) this.pool.push(transaction)
    return {}
  }
}

/** Serves the JSON-RPC of a scripted CometBFT node until the test ends. Returns its address. */
async function listen(context: TestContext, node: ScriptedNode): Promise<string> {
  const server = createServer((request, response) => {
    if (node.downTicks > 0) return void response.destroy()
    const reply = (call: Call) => ({ id: call.id, result: node.answer(call) })
    void json(request).then((body) =>
      response.end(JSON.stringify(Array.isArray(body) ? body.map(reply) : reply(body as Call))),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const timer = setInterval(() => node.tick(), BLOCK_MS)
  context.after(() => (clearInterval(timer), void server.close()))
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

async function load(context: TestContext, node: ScriptedNode, waits: { drainMsMax?: number } = {}) {
  const said: string[] = []
  const figures = await runChainLoad({
    spec: { kind: 'cometbft' },
    inputs: { endpoints: [await listen(context, node)] },
    arrivals: { process: 'constant', schedule: [{ rate: 20, forMs: 3_000 }] },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    ...waits,
    seed: 1,
    search: null,
    signal: context.signal,
    say: (text) => said.push(text),
  })
  return { ...judgeRun(figures), said: said.join('\n') }
}

describe('one node of CometBFT', { concurrency: true }, () => {
  test('is not timed while it syncs', async (context) => {
    const { said } = await load(context, Object.assign(new ScriptedNode(), { behind: 100 }))
    assert.match(said, /^Waiting for \S+ to finish syncing/)
    assert.ok(Number(/a block every (\d+) ms/.exec(said)?.[1] ?? Infinity) > BLOCK_MS / 2, said)
  })

  test('refuses nothing for good between its restart and its next block', async (context) => {
    const node = new ScriptedNode()
    node.onTick = () => {
      if (node.blocks.flat().length < 15) return
      Object.assign(node, { pool: [], downTicks: 3, coldTicks: 3, onTick: () => undefined })
    }
    const { counts, admission } = await load(context, node)
    assert.deepEqual([counts.committed, counts.refused], [counts.sent, 0])
    assert.ok((admission.refusalsByCode['sdk code 4: bad signature'] ?? 0) > 0)
  })

  test('evicts a transaction and refuses its copies, in words that the verdict quotes', async (context) => {
    const node = new ScriptedNode()
    node.onTick = () => {
      if (node.evicted.size === 0 && node.pool.length > 0) node.evicted.add(node.pool.pop() ?? '')
    }
    const { verdict } = await load(context, node, { drainMsMax: 4_000 })
    assert.equal(verdict.kind, 'failed')
    assert.match(verdict.reasons.join(), /last answer to 1 of the lost .*too old for the mempool/)
    assert.doesNotMatch(verdict.notes.join(), /may still include/)
  })

  test('takes the write after a load, although an empty block comes first', async (context) => {
    const node = new ScriptedNode()
    node.onTick = () => {
      if (node.pool.length > 0) node.blocks.push([])
    }
    const endpoints = [await listen(context, node)]
    const watch = await ValidatorWatch.start({
      kind: 'cometbft',
      endpoints,
      honest: [0],
      onHead() {},
    })
    context.after(() => watch.close())
    const untilMs = performance.now() + 10_000
    const end = { height: FIRST_HEIGHT, finalized: -1, isIdle: false, spares: 'unsigned' } as const
    const { recovery } = await watch.recover(end, () => performance.now() < untilMs)
    assert.deepEqual([recovery.reached, recovery.hasWritten], [1, true])
  })

  test('runs some transactions twice, which count once and are noted', async (context) => {
    const node = new ScriptedNode()
    let repeats = 0
    node.onTick = () => {
      const [earlier] = node.blocks.at(-1) ?? []
      if (earlier !== undefined && repeats++ < 3) node.pool.push(earlier, earlier)
    }
    const { counts, chain, verdict } = await load(context, node)
    assert.deepEqual([counts.committed, chain?.repeated], [counts.sent, 3])
    assert.match(verdict.notes.join(), /3 of the transactions ran more than once/)
  })
})
