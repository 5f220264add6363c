import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { parse } from 'yaml'
import { forwarded } from '../pods/forwarded.ts'
import { MAX_MS, PodFixture } from '../pods/pod-fixture.ts'
import { untruthsOf } from './compare.ts'
import { auditedBlocks, keepGeneration } from './kept-ledger.ts'
import { Recorder } from './recorder.ts'

const TENTH_OF_A_CORE = { requests: { cpu: '100m' }, limits: { cpu: '100m' } }
/** The burst is more than such validators can take, so a backlog forms and latency rises. */
const SCHEDULE = [
  { rate: 20, for: '90s' },
  { rate: 3_000, for: '15s' },
  { rate: 20, for: '2m' },
]
/** A generator without CPU would spread the burst out, and the validators would not be slow. */
const FOR_THE_BURST = { requests: { cpu: '800m' } }
/** Two validators on each side leave the shard without a quorum, and its pods ready. */
const SPLIT = { action: 'partition', selector: { shards: [0], validators: [0, 1] }, for: '75s' }
/** Where a run leaves what it compared, so that a failure can be studied without another run. */
const KEPT = join(tmpdir(), 'shardnet-starved.json')

async function specOf(example: string): Promise<object> {
  const file = join(import.meta.dirname, '../../../../examples', example)
  return (parse(await readFile(file, 'utf8')) as { spec: object }).spec
}

/** The README's commands, with half as many shards and a shorter load, and then a fault. */
async function runCommands(fixture: PodFixture) {
  const small = { shards: 1, resources: TENTH_OF_A_CORE }
  await fixture.apply('Testnet', 'demo', { ...(await specOf('testnet.yaml')), ...small })
  await fixture.until('condition=Ready', 'testnet/demo')
  await fixture.until('condition=Ready', 'pod/demo-rpc-0')
  using page = await forwarded(fixture, 'service/demo')
  await using recorder = new Recorder(fixture, page.address)
  const first = await keepGeneration(fixture, 1)
  const load = { arrivals: { schedule: SCHEDULE }, resources: FOR_THE_BURST }
  await fixture.apply('LoadTest', 'long', { ...(await specOf('long-load.yaml')), ...load })
  await fixture.until('jsonpath={.status.startTime}', 'loadtest/long')
  await fixture.kubectl('scale', 'testnet', 'demo', '--replicas=2')
  await fixture.until('condition=Ready', 'testnet/demo')
  const second = await keepGeneration(fixture, 2)
  // Afterwards, because transactions that wait for a stopped shard are rightly sent again.
  await fixture.until('jsonpath={.status.loadEndTime}', 'loadtest/long')
  await fixture.apply('Fault', 'split', { testnet: 'demo', ...SPLIT })
  await fixture.until('condition=Succeeded', 'fault/split')
  await fixture.until('condition=Available', 'testnet/demo')
  await fixture.until('condition=Finished', 'loadtest/long')
  // The recorder skips a page that does not answer, so it would miss a crash of the RPC node.
  const restarts = '--output=jsonpath={.status.containerStatuses[0].restartCount}'
  assert.equal(await fixture.kubectl('get', 'pod/demo-rpc-0', restarts), '0')
  return { views: await recorder.finish(), first, second }
}

test('all that a user sees of validators with a tenth of a core each agrees with the ledger', async (context) => {
  const fixture = await PodFixture.create('pods-starved')
  context.after(() => fixture.stop())
  const { views, first, second } = await runCommands(fixture)
  const loadTest = await fixture.read('loadtest', 'long')
  const result = await fixture.report('long')
  await fixture.kubectl('delete', 'testnet', 'demo')
  const isGone = async () => (await fixture.validators('demo')).length === 0
  await until('the end of the validators', isGone, { withinMs: MAX_MS, everyMs: 1_000 })
  const ledger = await auditedBlocks(fixture.folder, first, second)
  const recording = { views, loadTest, result }
  await writeFile(KEPT, JSON.stringify({ recording, ledger }))
  console.log(
    JSON.stringify({ counts: result.counts, admission: result.admission, verdict: result.verdict }),
  )
  assert.deepEqual(untruthsOf(recording, ledger), {}, `see ${KEPT}`)
})
