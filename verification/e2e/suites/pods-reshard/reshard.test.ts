import { ClientError, connect } from '@shardnet/client'
import type { Hash } from '@shardnet/protocol/primitives'
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { Page } from 'playwright-core'
import { until } from '@shardnet/node/until'
import { formsOf, type Typed, typedIn, withTyped } from '../../docs/console-block.ts'
import { openTab, searchFor, untilShown } from '../page/open-page.ts'
import { MAX_MS, PodFixture } from '../pods/pod-fixture.ts'
import { forwarded, type Running, runningKubectl } from '../pods/forwarded.ts'
import { RpcNodeAccess } from '../pods/rpc-node.ts'

const PAGE = join(import.meta.dirname, '../../../../docs/how-to/kubernetes.md')
const HEADING = 'Resharding'
/** In the last slot, so of the last shard. No load pays to it, and no genesis funds it. */
const PAYEE = new Uint8Array(32).fill(0xff)
const AMOUNT = 4_321
/** Of examples/testnet.yaml. */
const SUPPLY = String(2 * 1_000 * 1_000_000)

/** Blocks of each stage. A stage without any is measured together with its successor's start. */
const STAGE_BLOCKS = [80, 50, 50]
const STOP_LOAD = "kubectl exec job/long-load -- /usr/local/bin/node -e 'process.kill(1)'"

/** A transcript without figures or the field `pause`, which a starved testnet's status may omit. */
const formsWithoutPause = (steps: readonly Typed[]) =>
  formsOf(steps).map((form) => form.replace(/"pause":"[^"]*",/, ''))

interface Status {
  readonly height?: number
  readonly generation: number
  readonly networkId: Hash
  readonly shards: number
  readonly ready: string
  readonly lastResharding?: { readonly pause?: string; readonly supply: string }
  readonly cutCheck?: { readonly generation: number } & Record<'result' | 'message', string>
  readonly conditions: readonly Record<'type' | 'status' | 'message', string>[]
}

describe('a testnet of real pods that is resharded', () => {
  let fixture: PodFixture
  let watch: Running
  let firstNetwork: Hash

  before(async () => {
    fixture = await PodFixture.create('pods-reshard')
    watch = runningKubectl(fixture, 'get', 'testnet', '--watch')
    // The quota refuses every pod that lacks one of these amounts.
    const amounts = 'requests.cpu=99,requests.memory=99Gi,limits.cpu=99,limits.memory=99Gi'
    await fixture.kubectl('create', 'quota', 'amounts', `--hard=${amounts}`)
    await fixture.until('jsonpath={.status.hard.limits\\.cpu}=99', 'quota/amounts')
    await fixture.typed('kubectl create -f testnet.yaml')
    await fixture.until('condition=Ready', 'testnet/demo')
  })
  after(async () => {
    if (fixture === undefined) return
    watch[Symbol.dispose]()
    console.log(`$ kubectl get testnet --watch\n${watch.text()}`)
    console.log(`$ kubectl events --for testnet/demo\n${await events()}`)
    await fixture.stop()
  })

  const status = async () => (await fixture.read('testnet', 'demo')) as unknown as Status
  const events = () => fixture.kubectl('events', '--for', 'testnet/demo')
  const untilOnPods = (what: string, holds: () => boolean | Promise<boolean>) =>
    until(what, holds, { withinMs: MAX_MS, explain: () => fixture.account() })
  const killOperator = () =>
    fixture.kubectl('delete', 'pod', '-l', 'app.kubernetes.io/name=shardnet-operator', '--now')

  /** The payee's balance, proved by the serving network against the trust in `networkId`. */
  async function provedBalance(networkId?: Hash): Promise<number | string> {
    const now = await status()
    using source = await forwarded(fixture, `demo-g${now.generation}-shard-${now.shards - 1}-0`)
    const options = { networkId: networkId ?? now.networkId, timeoutMs: MAX_MS }
    const testnet = await connect(source.address, options).catch((error: unknown) => {
      if (error instanceof ClientError && error.code === 'wrongNetwork') return null
      throw error
    })
    if (testnet === null) return 'invalid'
    const verdict = await testnet.proveAccount(PAYEE, { timeoutMs: MAX_MS })
    return verdict.kind === 'proved' ? Number(verdict.account?.balance ?? 0) : verdict.reason
  }

  async function hasTheLedger(generation: number, ready: string): Promise<void> {
    assert.partialDeepStrictEqual(await status(), { generation, ready }, 'when it is Ready')
    assert.equal(await provedBalance(), AMOUNT)
    await fixture.until(`jsonpath={.status.lastResharding.to.generation}=${generation}`, 'tn/demo')
    const { lastResharding } = await status()
    console.log(JSON.stringify(lastResharding))
    assert.equal(lastResharding?.supply, SUPPLY)
  }

  const disks = () => fixture.validatorClaims()

  async function cutBecomes(result: string): Promise<string> {
    await fixture.until(`jsonpath={.status.cutCheck.result}=${result}`, 'testnet/demo')
    const { cutCheck, generation } = await status()
    console.log(JSON.stringify(cutCheck))
    assert.equal(cutCheck?.generation, generation)
    return cutCheck.message
  }

  test('pays an account that its genesis does not have', async () => {
    firstNetwork = (await status()).networkId
    using first = await forwarded(fixture, 'demo-g1-shard-0-0')
    // All other validators are reached through this one.
    const options = { networkId: firstNetwork, timeoutMs: MAX_MS }
    const testnet = await connect(first.address, options)
    const order = { from: testnet.fundedAccount(0, 0), to: PAYEE, amount: AMOUNT }
    assert.partialDeepStrictEqual(await testnet.transfer(order, { timeoutMs: MAX_MS }), {
      result: 'OK',
      credits: [{ status: 'credited' }],
    })
    await untilOnPods('the payment', async () => (await provedBalance()) === AMOUNT)
  })

  test('goes from 2 to 4 to 2 shards under one LoadTest and one RPC node, as the Kubernetes how-to shows', async (context) => {
    const page = await readFile(PAGE, 'utf8')
    const typed: Typed[] = []
    using node = await RpcNodeAccess.open(fixture)
    const { page: tab, complaints } = await openTab(context)
    await tab.goto(node.url)
    const identity = await node.identity()
    const payments = [await node.pay()]
    let generation = 1
    // The test ends the load, because a busy machine needs longer than the example lasts.
    await fixture.typed("sed -i 's/for: [0-9]*m/for: 60m/' long-load.yaml")
    for (const { command } of typedIn(page, HEADING)) {
      const isLast = command.includes('condition=Finished')
      if (isLast || command.includes('--replicas='))
        await untilOnPods(
          'a stage to measure',
          async () => ((await status()).height ?? 0) >= (STAGE_BLOCKS[generation - 1] ?? 0),
        )
      if (isLast) await fixture.typed(STOP_LOAD)
      // A busy machine can need longer than the how-to's timeouts.
      const patient = command.replace(/--timeout=\S+/, `--timeout=${MAX_MS}ms`)
      typed.push({ command, answer: await fixture.typed(patient) })
      if (command.includes('--replicas=4')) await printStandby()
      if (!command.includes('condition=Ready')) continue
      await hasTheLedger(++generation, generation === 2 ? '16/16' : '8/8')
      await untilShown(tab, '#periods', generation === 2 ? '2 → 4 shards' : '4 → 2 shards')
      assert.match(await cutBecomes('Passed'), /passed: \d+ accounts and 0 cells compared with/)
      payments.push(await node.pay())
      for (const id of payments) await node.untilFound(id)
    }
    assert.deepEqual([generation, await node.identity()], [3, identity])
    if (process.env['SHARDNET_TRANSCRIPT'] !== undefined)
      await writeFile(PAGE, withTyped(page, HEADING, typed))
    const { counts, resharding, safety, verdict } = await fixture.report('long')
    console.log(JSON.stringify({ counts, verdict, pauses: resharding?.pauses }))
    assert.equal(verdict.kind, 'aborted')
    const unmet = verdict.criteria.filter(({ outcome }) => outcome !== 'met')
    assert.deepEqual(
      unmet.map(({ name, codes }) => [name, codes]),
      [['deviations', ['interrupted']]],
    )
    assert.equal(safety.kind, 'passed')
    assert.match(
      JSON.stringify(safety.facts),
      /generation \d","value":"passed: the operator checked/,
    )
    assert.deepEqual([counts.lost, counts.expired], [0, 0])
    assert.deepEqual(
      resharding?.stages.map(({ shards }) => shards.length),
      [2, 4, 2],
    )
    assert.equal(await provedBalance(firstNetwork), 'invalid', 'the first network’s id is no trust')
    const shown = typedIn(await readFile(PAGE, 'utf8'), HEADING)
    assert.deepEqual(formsWithoutPause(typed), formsWithoutPause(shown))
    await outlivesKillAndRestart(node, tab, payments)
    assert.deepEqual(complaints, [])
  })

  async function outlivesKillAndRestart(node: RpcNodeAccess, tab: Page, earlier: string[]) {
    const selector = { shards: [0], validators: [1] }
    await fixture.apply('Fault', 'away', { testnet: 'demo', action: 'kill', selector, for: '10m' })
    await tab.getByRole('img', { name: '0/1 is down' }).waitFor()
    const payments = [...earlier, await node.pay()]
    await fixture.kubectl('delete', 'fault', 'away')
    await fixture.until('condition=Ready', 'testnet/demo')
    await node.restartTestnet()
    // The client fails at once while no validator answers.
    await node.untilShows('Available', ({ state }) => state === 'Available')
    for (const id of [...payments, await node.pay()]) await node.untilFound(id)
    await searchFor(tab, payments[0] ?? '')
    await untilShown(tab, '.outcome', 'Done')
    await tab.close()
    await fixture.until('condition=Ready', 'testnet/demo')
  }

  /** For whoever reads the log: which Shards stand by at that moment is left to chance. */
  async function printStandby(): Promise<void> {
    await untilOnPods('a standby', () => /standby [1-9]\d|draining|starting/.test(watch.text()))
    console.log(`$ kubectl get shards\n${await fixture.kubectl('get', 'shards')}`)
  }

  test('resumes when the edit is taken back while a shard is cut off and the operator is killed', async () => {
    const { generation } = await status()
    const cut = { testnet: 'demo', action: 'partition', selector: { shards: [1] }, for: '10m' }
    await fixture.apply('Fault', 'cut', cut)
    await fixture.until('jsonpath={.status.state}=Active', 'fault/cut')
    await fixture.kubectl('scale', 'testnet', 'demo', '--replicas=1')
    await untilOnPods('a drain that waits for shard 1', async () => {
      const available = (await status()).conditions.find(({ type }) => type === 'Available')
      return available?.status === 'False' && available.message.includes('waits for shard 1')
    })
    console.log(`$ kubectl get tn,shards\n${await fixture.kubectl('get', 'tn,shards')}`)
    await killOperator()
    await fixture.kubectl('scale', 'testnet', 'demo', '--replicas=2')
    await fixture.until('condition=Ready', 'testnet/demo')
    await fixture.kubectl('delete', 'fault', 'cut')
    assert.partialDeepStrictEqual(await status(), { generation, ready: '8/8' })
    await untilOnPods('the balance', async () => (await provedBalance()) === AMOUNT)
    assert.match(await events(), /ReshardingCancelled/)
  })

  test('gets committees of seven, although the operator is killed in the pause and a quota delays the check', async () => {
    const { generation } = await status()
    const seen = watch.text().length
    await fixture.kubectl('create', 'quota', 'no-jobs', '--hard=count/jobs.batch=0')
    const patch = JSON.stringify({ spec: { validatorsPerShard: 7 } })
    await fixture.kubectl('patch', 'testnet', 'demo', '--type=merge', '--patch', patch)
    await untilOnPods('the pause', () => /draining|starting/.test(watch.text().slice(seen)))
    await killOperator()
    await fixture.until('condition=Ready', 'testnet/demo')
    // The successor that was given up has used a number.
    await hasTheLedger(generation + 2, '14/14')
    assert.match(await cutBecomes('NotChecked'), /exceeded quota: no-jobs.*discard-generation/)
    assert.equal((await disks()).length, 8 + 14, 'the predecessor keeps its disks')
    await fixture.kubectl('delete', 'quota', 'no-jobs')
    await cutBecomes('Passed')
    await untilOnPods('the end of all older disks', async () => (await disks()).length === 14)
    const checks = () =>
      fixture.kubectl('get', 'jobs,secrets', '-l', 'shardnet.dev/cut', '-o', 'name')
    await untilOnPods(
      'the end of the checks’ objects',
      async () => !(await checks()).includes('-cut'),
    )
  })

  test('has told the pause and the check of each resharding', async () => {
    assert.equal((await events()).match(/Resharded .* after a pause/g)?.length, 3)
    // Starved validators may not report a pause in time, so only one event must give its length.
    assert.match(await events(), /after a pause of \d+\.\ds/)
    assert.equal((await events()).match(/CutChecked/g)?.length, 3)
  })
})
