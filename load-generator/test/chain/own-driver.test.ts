/** Drivers in a user's file, on a replicated log that is correct or broken in a known way. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test, type TestContext } from 'node:test'
import { CriteriaSpec, resolveCriteria } from '../../src/analysis/criteria.ts'
import { Endpoint } from '../../src/drivers/chain/endpoint.ts'
import { OwnChain } from '../../src/drivers/own/own-chain.ts'
import { runChainLoad } from '../../src/runs/chain-load.ts'
import { ValidatorWatch } from '../../src/runs/validator-watch.ts'
import { judgeRun } from '../../src/verdict/verdict.ts'
import { WHOLE } from '../../src/workload/share.ts'

/** A log of ids, which its nodes serve below their paths. */
class Log {
  readonly ids: string[] = []
  nodes = 2
  readonly puts: string[] = []
  /** Whether an acknowledged write is dropped, given how many came before it. */
  drops = (_count: number) => false
  /** The entries that follow a write, given how many writes there are. */
  adds = (_count: number): string[] => []
  /** Whether a node refuses writes, as a follower may. */
  refuses = (_node: string) => false
  /** Whether a node answers the request for a block with an error. */
  withholds = (_node: string, _height: number) => false
  /** Runs where a program's faults end. */
  onLoadEnd = (): unknown => undefined
  /** The head that a node shows. */
  headAt = (_node: string) => this.ids.length
  /** The entry that a node shows. An empty one stands for an empty block. */
  shows = (_node: string, height: number) => this.ids[height - 1] || undefined

  async listen(context: TestContext): Promise<string[]> {
    const server = createServer((request, response) => {
      const [, node = '', method, word = ''] = (request.url ?? '').split('/')
      if (method === 'put' && this.refuses(node)) return void response.writeHead(503).end()
      if (method === 'block' && this.withholds(node, Number(word)))
        return void response.writeHead(500).end()
      if (method === 'put' && !this.drops(this.puts.push(word)))
        this.ids.push(word, ...this.adds(this.puts.length))
      const ids = method === 'block' ? [this.shows(node, Number(word)) ?? []].flat() : []
      response.end(JSON.stringify({ head: this.headAt(node), ids }))
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    context.after(() => server.close().closeAllConnections())
    const { port } = server.address() as AddressInfo
    return Array.from({ length: this.nodes }, (_, node) => `http://127.0.0.1:${port}/${node}`)
  }
}

/** Writes a correct driver, in which `changes` replace functions. */
function writeDriver(context: TestContext, changes = ''): string {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-driver-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const text = `const get = async (url) => (await fetch(url)).json()
    const made = []; let copies = 0
    const correct = {
      next: (n) => (made.push('t' + n), { id: 't' + n }),
      submit: (url, { id }) => fetch(url + '/put/' + id),
      head: async (url) => (await get(url + '/head')).head,
      block: (url, height) => get(url + '/block/' + height),
    }
    export default ({ run }) => ({ ...correct, ${changes} })`
  writeFileSync(join(folder, 'log.js'), text)
  return join(folder, 'log.js')
}

async function load(context: TestContext, log: Log, changes = '', rate = 10) {
  const figures = await runChainLoad({
    spec: { kind: writeDriver(context, changes) },
    inputs: {
      endpoints: await log.listen(context),
      names: ['one', 'two'],
      afterLoad: async () => log.onLoadEnd(),
    },
    arrivals: { process: 'constant', schedule: [{ rate, forMs: 3_000 }] },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    seed: 1,
    search: null,
    drainMsMax: 10_000,
    signal: context.signal,
    say: () => undefined,
  })
  const result = judgeRun(figures)
  const missed = result.verdict.criteria.filter(({ outcome }) => outcome === 'missed')
  // A busy machine may hold the generator up.
  return {
    ...result,
    missed: missed.map(({ name }) => name).filter((name) => name !== 'generator'),
  }
}

describe('a load through a driver', { concurrency: true }, () => {
  test('counts every write of a correct system once', async (context) => {
    const log = new Log()
    const { counts, chain, missed } = await load(context, log)
    assert.deepEqual([missed, counts.committed, log.puts.length], [[], 30, 32])
    assert.deepEqual([chain?.kind, chain?.chainId, chain?.isFinal], ['driver', 'log', true])
    assert.partialDeepStrictEqual(chain?.review, { read: 64, blocks: 64, isLate: false })
  })

  test('fails for an acknowledged write that is lost, and sends no copy', async (context) => {
    const log = new Log()
    log.drops = (count) => count === 10
    const { counts, chain, missed, verdict } = await load(context, log)
    assert.deepEqual([verdict.kind, missed, counts.lost], ['failed', ['lost'], 1])
    assert.deepEqual(chain?.lostByCause, { 'a node acknowledged them, and no block has them': 1 })
    assert.equal(log.puts.length, 32)
    const id = log.puts.find((each) => !log.ids.includes(each))
    assert.ok(verdict.reasons.includes(`Lost: ${id}`), verdict.reasons.join('\n'))
    assert.doesNotMatch([...verdict.reasons, ...verdict.notes].join(), /confirmed no block/)
  })

  test('writes to the leader if a follower refuses', async (context) => {
    const log = new Log()
    log.refuses = (node) => node === '0'
    const { counts, missed } = await load(context, log)
    assert.deepEqual([missed, counts.committed, log.puts.length], [[], 30, 32])
  })

  test('sends a copy of what a pool has dropped', async (context) => {
    const log = new Log()
    log.drops = (count) => count === 10
    const { counts, missed } = await load(context, log, 'hasPool: true')
    assert.deepEqual([missed, counts.committed], [[], 30])
  })

  test('fails for a write that vanishes from one node after it was counted', async (context) => {
    const log = new Log()
    log.shows = (node, height) =>
      node === '1' && height === 5 && log.ids.length > 30 ? undefined : log.ids[height - 1]
    const { chain, verdict } = await load(context, log)
    assert.equal(verdict.kind, 'failed')
    const finding = /^block 5 was \w+ \(t\d\) at \w+, and after the load is \w+ \(empty\) at two$/
    assert.match(chain?.agreement.findings.join() ?? '', finding)
  })

  test('does not pass when one node can no longer give a counted block', async (context) => {
    const isGone = "url.endsWith('/1') && h === 5 && (await correct.head(url)) > 30"
    const changes = `block: async (url, h) => ${isGone} ? h.no.such : correct.block(url, h)`
    const { verdict, deviations } = await load(context, new Log(), changes)
    assert.equal(verdict.kind, 'invalid')
    assert.match(deviations.join(), /two did not give block 5 again/)
  })

  test('fails for a last write that all nodes forget', async (context) => {
    const log = new Log()
    let last: string | undefined
    log.shows = (_, height) => (height === 32 ? (last ??= log.ids.pop()) : log.ids[height - 1])
    const { chain, verdict } = await load(context, log)
    assert.equal(verdict.kind, 'failed')
    assert.match(
      chain?.agreement.findings.join() ?? '',
      /^block 32 was .* no node has it any more$/,
    )
  })

  test('does not pass when block begins to throw', async (context) => {
    const changes = 'block: (url, h) => h > 10 ? h.no.such : correct.block(url, h)'
    const { verdict, events } = await load(context, new Log(), changes)
    assert.notEqual(verdict.kind, 'passed')
    assert.match(events.map(({ text }) => text).join(), /block threw TypeError.*log\.js:9/)
  })

  for (const [what, changes, error] of [
    ['repeats an id', "next: (n) => ({ id: 't' + (n % 9) })", /next gave the id "t0" twice/],
    [
      'exits',
      "submit: (url, tx) => tx.id === 't9' ? process.exit(0) : correct.submit(url, tx)",
      /it exited with code 0/,
    ],
  ] as const)
    test(`has no result if the driver ${what}`, (context) =>
      assert.rejects(load(context, new Log(), changes), error))
})

describe('blocks that a load did not count', { concurrency: true }, () => {
  test('fails for a fork in a block from before the load', async (context) => {
    const log = new Log()
    log.ids.push('a', 'b', 'c', 'd')
    log.shows = (node, height) => (node === '1' && height === 1 ? 'z' : log.ids[height - 1])
    const { chain, missed } = await load(context, log)
    assert.deepEqual(missed, ['agreement'])
    const finding = /^block 1 is \w+ \(a\) at one and \w+ \(z\) at two$/
    assert.match(chain?.agreement.findings.join() ?? '', finding)
  })

  test('fails for what the end of the faults does to a counted block or a later one', async (context) => {
    const spoil = (spoilt: number) => {
      const log = new Log()
      log.onLoadEnd = () => {
        log.ids.push('a', 'b')
        log.shows = (node, height) =>
          node === '1' && height === spoilt ? 'z' : log.ids[height - 1]
      }
      return load(context, log)
    }
    const [counted, later] = await Promise.all([spoil(5), spoil(33)])
    assert.deepEqual([counted.missed, later.missed], [['agreement'], ['agreement']])
    assert.match(
      counted.verdict.reasons.join(),
      /block 5 was .* after the load is \w+ \(z\) at two/,
    )
    assert.match(later.verdict.reasons.join(), /block 33 is \w+ \(a\) at one and \w+ \(z\) at two/)
  })

  test('passes when a node has pruned blocks from before the load', async (context) => {
    const log = new Log()
    log.ids.push('a', 'b', 'c', 'd')
    const changes =
      "block: (url, h) => url.endsWith('/1') && h < 3 ? h.no.such : correct.block(url, h)"
    const { missed, deviations } = await load(context, log, changes)
    assert.deepEqual([missed, deviations], [[], []])
  })

  test('fails for a write that is applied twice, unless a pool may copy it', async (context) => {
    const repeat = (changes: string) => {
      const log = new Log()
      log.adds = (count) => (count === 10 ? ['t4'] : [])
      return load(context, log, changes)
    }
    const [alone, pooled] = await Promise.all([repeat(''), repeat('hasPool: true')])
    assert.deepEqual([alone.missed, pooled.missed], [['surplus'], []])
    assert.match(
      alone.verdict.reasons.join(),
      /block 11 lists t4 again, which was submitted only once/,
    )
  })

  test('passes for a write that is applied twice because it was sent twice', async (context) => {
    const log = new Log()
    // The answer to the first copy is lost, and no block shows it until the second has come.
    const changes = `submit: async (url, one) => {
      await correct.submit(url, one)
      if (one.id === 't9' && ++copies === 1) throw new Error('late')
    }, head: async (url) => Math.min(await correct.head(url), copies < 2 ? 9 : Infinity)`
    const { missed, chain } = await load(context, log, changes)
    assert.deepEqual([missed, chain?.repeated, chain?.surplus?.count], [[], 1, 0])
  })

  test('fails for a write of this run that nobody submitted, but not for other clients’', async (context) => {
    const invent = (change: (id: string) => string) => {
      const log = new Log()
      log.adds = (count) => (count === 10 ? [change(log.ids[0] ?? '')] : [])
      return load(context, log, 'next: (n) => ({ id: run + n })')
    }
    const [own, other] = await Promise.all([invent((id) => `${id}x`), invent(() => 'other')])
    assert.deepEqual([own.missed, other.missed], [['surplus'], []])
    assert.match(own.verdict.reasons.join(), /block 11 lists \w+x, which was never submitted/)
  })
})

async function watchLog(context: TestContext, log: Log) {
  const driverFile = writeDriver(context)
  const endpoints = await log.listen(context)
  const watched = { kind: driverFile, driverFile, endpoints, honest: [0, 1] }
  const watch = await ValidatorWatch.start({ ...watched, onHead: () => undefined })
  context.after(() => watch.close())
  return watch
}

describe('the recovery of a system with fast blocks', { concurrency: true }, () => {
  /** Waits for two nodes with a block every 10 ms, of which the second shows each one later. */
  async function recover(context: TestContext, lagMs: number) {
    const log = new Log()
    const madeMs: number[] = []
    const timer = setInterval(() => (madeMs[log.ids.push('') - 1] = performance.now()), 10)
    context.after(() => clearInterval(timer))
    log.headAt = (node) =>
      madeMs.findLastIndex((atMs) => node === '0' || atMs < performance.now() - lagMs) + 1
    const watch = await watchLog(context, log)
    const untilMs = performance.now() + 15_000
    const end = { height: 0, finalized: -1, isIdle: false, spares: [] }
    const { recovery } = await watch.recover(end, () => performance.now() < untilMs)
    return [recovery.reached, recovery.behind?.map(({ validator }) => validator)]
  }

  test('allows a node to be a second behind', async (context) =>
    assert.deepEqual(await recover(context, 1_000), [2, []]))

  test('names a node that reaches every block, but stays far behind', async (context) =>
    assert.deepEqual(await recover(context, 7_000), [2, [1]]))
})

describe('a restart after the recovery', { concurrency: true }, () => {
  /** Lists what two nodes have lost of two old blocks, that of the write, and an empty one. */
  async function restart(context: TestContext, befall: (log: Log) => unknown, pollsMax = 4) {
    const log = new Log()
    log.ids.push('a', 'b')
    log.adds = () => ['']
    const watch = await watchLog(context, log)
    const end = { height: 2, finalized: -1, isIdle: true, spares: 'unsigned' } as const
    const { recovery } = await watch.recover(end, () => !context.signal.aborted)
    let polls = 0
    const losses = await watch.checkRestart(recovery, async () => {
      befall(log)
      return () => polls++ < pollsMax
    })
    return losses.map(({ validator, loss }) => `${validator} ${loss}`)
  }

  test('may take a node some time', async (context) => {
    const startLate = (log: Log, readyMs = performance.now() + 1_000) =>
      (log.headAt = () => (performance.now() < readyMs ? 0 : log.ids.length))
    assert.deepEqual(await restart(context, startLate, 100), [])
  })

  test('must not lose the ledger', async (context) => {
    const losses = await restart(context, (log) => log.ids.splice(0))
    assert.deepEqual(losses, ['0 no longer had block 3', '1 no longer had block 3'])
  })

  test('must not replace it by as many empty blocks', async (context) => {
    const losses = await restart(context, (log) => log.ids.fill(''))
    assert.deepEqual(losses, ['0 had another block 3', '1 had another block 3'])
  })
})

describe('the recovery of a system that makes blocks on demand', { concurrency: true }, () => {
  /** Waits for two nodes that had five blocks, of which the load saw two, for a number of polls. */
  async function recover(context: TestContext, log: Log, pollsMax = Infinity) {
    log.ids.push('a', 'b', 'c', 'd', 'e')
    const watch = await watchLog(context, log)
    let polls = 0
    const end = { height: 2, finalized: -1, isIdle: true, spares: 'unsigned' } as const
    return watch.recover(end, () => polls++ < pollsMax)
  }

  test('needs a new write, which any node may take', async (context) => {
    const log = new Log()
    log.refuses = (node) => node === '0'
    const { recovery, fork } = await recover(context, log)
    const { height, reached, hasWritten } = recovery
    assert.deepEqual([height, reached, hasWritten, fork], [6, 2, true, null])
  })

  test('fails if the system orders no write any more, or makes only empty blocks', async (context) => {
    const still = new Log()
    const empty = new Log()
    still.drops = () => true
    empty.shows = () => undefined
    for (const log of [still, empty]) {
      const { recovery } = await recover(context, log, 3)
      const { reached, hasWritten, unreadBlock } = recovery
      assert.deepEqual([reached, hasWritten, unreadBlock], [2, false, undefined])
    }
  })

  test('asks another node for the block of the write, and tells if none gives it', async (context) => {
    const one = new Log()
    const all = new Log()
    for (const log of [one, all]) log.adds = () => ['', '']
    one.withholds = (node, height) => node === '0' && height === 6
    all.withholds = (_, height) => height === 6
    const outcomes = [await recover(context, one), await recover(context, all, 6)].map(
      ({ recovery }) => [recovery.reached, recovery.hasWritten, recovery.unreadBlock?.height],
    )
    assert.deepEqual(outcomes, [
      [2, true, undefined],
      [2, false, 6],
    ])
  })
})

test('a load compares the blocks of a hundred nodes', async (context) => {
  const log = new Log()
  log.nodes = 100
  log.shows = (node, height) => (node === '99' && height === 4 ? 'other' : log.ids[height - 1])
  const { chain } = await load(context, log, '', 2)
  assert.equal(chain?.quorum, 34)
  assert.match(chain?.agreement.findings.join() ?? '', /^block 4 .* \(other\) at http/)
})

describe('the rehearsal names the function that is wrong', { concurrency: 3 }, () => {
  const cases = {
    'block: () => ({ ids: made })': /block listed t1 at height 1, which was never submitted/,
    "block: (_, h) => ({ ids: ['t0', 't1'].slice(0, h) })": /block listed t0 again at height 2/,
    'block: () => ({ ids: [] })': /block did not list t0 at heights 1 to 1/,
    'block: async (u, h) => ({ ...await correct.block(u, h), hash: `${Math.random()}` })':
      /block gave two different answers for height 1/,
    'block: (_, h) => ({ ids: made.slice(h - 1, h) })':
      /block did not list t1 at height 2 in a second copy of the driver/,
    'head: (url) => correct.head((correct.first ??= url))':
      /head gave 2 for an address without a node/,
    'block: (url, h) => correct.block((correct.first ??= url), h)':
      /block listed t1 for an address without a node/,
    'block: () => [1]': /block gave \[ 1 \], not \{ ids/,
    'block() { for (;;); }': /block never returned, as in an endless loop/,
    'submit: async () => {}': /head stayed at 0 after submit had resolved/,
    "submit: () => new Response('no leader', { status: 503 })": /submit threw .*HTTP 503 no leader/,
    'submit: () => new Promise(() => {})': /submit gave no answer in 2 s/,
    "submit: async () => void Promise.reject(new Error('late'))": /outside its functions.*late/,
    "head: async () => '7'": /head gave '7', not a whole number/,
    "submit: async (url) => void Promise.reject(new Error('no ' + url))": /: no <URL>/,
    'head: 7': /not an object with the function head/,
    'next: async (n) => ({ id: `${n}` })': /next gave Promise.*not an object with a text as id/,
    'next: () => missing': /next threw ReferenceError: missing is not defined, at log\.js:9/,
    'next() { for (;;); }': /next never returned/,
    'next: (': /its start threw SyntaxError/,
  }
  for (const [changes, error] of Object.entries(cases))
    test(changes, async (context) => {
      const urls = await new Log().listen(context)
      const endpoints = urls.map((url) => new Endpoint(new URL(url), 1))
      const rehearse = async () => {
        const chain = await OwnChain.open({ kind: 'log.js' }, writeDriver(context, changes), 2_000)
        context.after(() => chain.close())
        await chain.rehearse(endpoints, WHOLE, context.signal)
      }
      await assert.rejects(rehearse(), error)
    })
})
