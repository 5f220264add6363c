import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { BARE_IMAGE } from '../../image/team-image.ts'
import { IS_SHORT, longTest } from '../pods/long-test.ts'
import { MAX_MS, type PodFixture } from '../pods/pod-fixture.ts'
import { createProgramFixture, readExampleSpec, withOwnMetrics } from './program-fixture.ts'

const WITHIN = { withinMs: MAX_MS, everyMs: 1_000 }
const pod = (validator: number) => `abci-g1-shard-0-${validator}`

describe('a program on pods', () => {
  let fixture: PodFixture
  const inPod = (validator: number, script: string) =>
    fixture.kubectl('exec', pod(validator), '-c', 'validator', '--', '/bin/sh', '-c', script)
  const readLog = (validator: number) => inPod(validator, 'cat /var/lib/shardnet/agent/*.log')
  /** Reads from an agent's port inside its pod; empty while there is no answer. */
  function scrape(validator: number, path: string): Promise<string> {
    const script = `fetch("http://${pod(validator)}:8080${path}").then((r) => r.text()).then(console.log)`
    return inPod(validator, `node -e '${script}'`).catch(() => '')
  }
  const readHeight = async (validator: number) =>
    Number(
      /^shardnet_consensus_committed_height\S* (\d+)/m.exec(
        await scrape(validator, '/metrics'),
      )?.[1],
    )
  const awaitHeight = (validator: number, height: number) =>
    until(`block ${height}`, async () => (await readHeight(validator)) >= height, WITHIN)
  async function inject(name: string, spec: object, state: string): Promise<void> {
    await fixture.apply('Fault', name, { testnet: 'abci', ...spec })
    await fixture.until(`jsonpath={.status.state}=${state}`, `fault/${name}`)
  }
  async function awaitStall(name: string, spec: object): Promise<string> {
    await fixture.apply('Testnet', name, spec)
    await fixture.until('condition=Stalled', `testnet/${name}`)
    const { state, message } = await fixture.read('testnet', name)
    await fixture.kubectl('delete', 'testnet', name)
    return `${String(state)} / ${String(message)}`
  }

  before(async ({ signal }) => {
    fixture = await createProgramFixture('pods-program', signal)
  })
  after(async () => fixture?.stop())

  test('becomes ready from the example’s scripts, and shows its own metrics', async (context) => {
    await fixture.apply('Testnet', 'abci', readExampleSpec('abci', withOwnMetrics()))
    await fixture.until('condition=Ready', 'testnet/abci')
    context.diagnostic(await fixture.kubectl('get', 'testnets,shards,pods,jobs'))
    assert.match(await inPod(0, 'cat /proc/1/cmdline'), /agent\/main\.js/)
    assert.match(await scrape(2, '/program/metrics'), /^cometbft_consensus_height/m)
    assert.match(await fixture.kubectl('logs', pod(1), '-c', 'validator'), /committed state/i)
    const stored = await fixture.kubectl('get', 'configmaps', '-o', 'json')
    const setupLog = await fixture.kubectl('logs', 'job/abci-g1-setup', '-c', 'setup')
    const key = await inPod(0, 'cat /var/lib/shardnet/files/net/0/config/priv_validator_key.json')
    assert.ok(!(stored + setupLog).includes(JSON.parse(key).priv_key.value))
  })

  longTest('a dump has its logs, and misses nothing', async (context) => {
    const words = ['abci', '--cluster', '-n', fixture.namespace, '--out', 'dump']
    const { code, text } = await fixture.shardnet('dump', ...words)
    context.diagnostic(text)
    assert.equal(code, 0, text)
    assert.doesNotMatch(text, /Not saved/)
    const read = (file: string) => readFileSync(join(fixture.folder, 'dump', file), 'utf8')
    assert.match(read(`logs/${pod(0)}.log`), /validator 0 starts/)
  })

  test('a lasting kill leaves the pod, and a deleted pod keeps its data and log', async () => {
    const uids = async () => (await fixture.validators('abci')).map(({ metadata }) => metadata.uid)
    const old = await uids()
    await inject('down', { action: 'kill', selector: { validators: [3] }, for: '3s' }, 'Undone')
    assert.deepEqual(await uids(), old)
    assert.doesNotMatch(await inPod(3, 'cat /proc/[0-9]*/stat; :'), /\) Z 1 /)
    await inject('once', { action: 'kill', selector: { validators: [3] } }, 'Undone')
    await until('another pod', async () => ![undefined, old[3]].includes((await uids())[3]), WITHIN)
    await awaitHeight(3, (await readHeight(0)) + 1)
    const marks = (await readLog(3)).match(/(?<=^# shardnet: \S+ ).*/gm)
    const run = ['validator 3 starts', 'SIGKILL (kill)', 'ended with SIGKILL']
    assert.deepEqual(marks, [...run, ...run, 'validator 3 starts'])
  })

  longTest('a partition stops the chain until it ends', async () => {
    await inject(
      'cut',
      { action: 'partition', selector: { validators: [0, 1] }, for: '1h' },
      'Active',
    )
    const cutAt = await readHeight(2)
    await fixture.until('condition=Available=False', 'testnet/abci')
    assert.ok((await readHeight(2)) <= cutAt + 2)
    await fixture.kubectl('delete', 'fault', 'cut')
    await awaitHeight(0, cutAt + 4)
  })

  test('a hundred validators are admitted', async () => {
    const spec = { ...readExampleSpec('abci'), validatorsPerShard: 100 }
    const object = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', spec }
    const text = JSON.stringify({ ...object, metadata: { name: 'hundred' } })
    const words = ['-n', fixture.namespace, 'create', '--dry-run=server', '-f', '-']
    assert.match(await fixture.cluster.mustRun('kubectl', words, text), /hundred created/)
  })

  test('loss and a resharding are refused by the field’s name', async () => {
    await inject('lossy', { action: 'loss', share: '10%', for: '5s' }, 'Failed')
    assert.match(JSON.stringify(await fixture.read('fault', 'lossy')), /action: expected delay/)
    const patch = ['--type=merge', '-p', '{"spec":{"validatorsPerShard":7}}']
    await assert.rejects(
      fixture.kubectl('patch', 'testnet', 'abci', ...patch),
      /spec.validatorsPerShard: Forbidden: .*cannot be resharded/,
    )
  })

  longTest('an edit of env replaces the pods gracefully, with their data', async () => {
    const patch = '{"spec":{"program":{"env":{"NOTE":"$(HOME) $$"}}}}'
    await fixture.kubectl('patch', 'testnet', 'abci', '--type=merge', '-p', patch)
    await fixture.until('condition=Progressing', 'testnet/abci')
    await fixture.until('condition=Progressing=False', 'testnet/abci')
    assert.match(
      await readLog(0),
      /SIGTERM \(shutdown\)\n[^]* ended with exit code 0\n[^]* starts\n/,
    )
    assert.match(await inPod(0, 'cat /proc/[0-9]*/environ; :'), /NOTE=\$\(HOME\) \$\$\0/)
  })

  longTest('a validator whose disk was replaced stays down', async () => {
    const claim = (await fixture.validatorClaims()).find((name) => name.endsWith(pod(2))) ?? ''
    await fixture.kubectl('delete', claim, '--wait=false')
    await fixture.kubectl('delete', 'pod', pod(2))
    await fixture.until('condition=Stalled', 'testnet/abci')
    const { message } = await fixture.read('testnet', 'abci')
    assert.match(String(message), /abci-g1-shard-0-2 .*Its disk is empty, and it has run before/)
    await awaitHeight(0, (await readHeight(0)) + 2)
  })

  test('an image that cannot run the scripts gets a status that says why', async (context) => {
    await fixture.kubectl('delete', 'testnet', 'abci')
    const cases = [
      ['bare', { image: BARE_IMAGE }, /ImageCannotStart.* has no \/bin\/sh/],
      ['root', { setup: 'mkdir /app/keys' }, /SetupFailed.*Read-only file system.*user 65532/],
      ['none', { image: 'localhost/Not An Image' }, /ImageCannotStart.*Check spec.program.image/],
      [
        'exit',
        { start: 'echo no such flag; exit 3' },
        /ValidatorFails.*exit code 3 and "no such flag"/,
      ],
    ] as const
    await Promise.all(
      cases.slice(0, IS_SHORT ? 1 : undefined).map(async ([name, program, expected]) => {
        const status = await awaitStall(name, readExampleSpec('abci', program))
        context.diagnostic(status)
        assert.match(status, expected)
      }),
    )
  })
})
