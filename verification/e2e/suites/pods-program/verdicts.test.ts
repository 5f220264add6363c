/** The examples with an image added, under `start --cluster`: their verdicts on real pods. */
import { unwrapped } from '@shardnet/cli/testing'
import { LoadResult } from '@shardnet/load-generator'
import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test, type TestContext } from 'node:test'
import { TEAM_IMAGE } from '../../image/team-image.ts'
import { ABCI_BUGS, assertBugFound } from '../../test/chains/abci-bugs.ts'
import { ETCD_BUGS } from '../../test/chains/etcd-bugs.ts'
import { ROOT } from '../../test/chains/user.ts'
import { NAMESPACE, type PodFixture } from '../pods/pod-fixture.ts'
import { createProgramFixture } from './program-fixture.ts'

const SMALL = ['resources.requests.cpu=50m', 'resources.requests.memory=128Mi']

describe('a load on a program in pods', () => {
  let fixture: PodFixture
  let runs = 0

  async function type(context: TestContext, words: readonly string[], sets: readonly string[]) {
    const out = `run${++runs}`
    const all = [`program.image=${TEAM_IMAGE}`, ...SMALL, ...sets].flatMap((each) => [
      '--set',
      each,
    ])
    const flags = ['--cluster', '-n', NAMESPACE, '--out', out, ...all]
    const { code, text } = await fixture.shardnet(...words, ...flags)
    context.diagnostic(text)
    return { code, output: unwrapped(text), folder: join(fixture.folder, out) }
  }

  async function start(context: TestContext, example: string, sets: string[], flags = '') {
    const words = [
      'start',
      join(ROOT, 'examples', example, 'chain.yaml'),
      ...(flags.match(/\S+/g) ?? []),
    ]
    const { code, output, folder } = await type(context, words, sets)
    const file = join(folder, 'result.json')
    if (!existsSync(file)) assert.fail(`${output}\n${await fixture.account()}`)
    return { code, output, ...LoadResult.parse(JSON.parse(readFileSync(file, 'utf8'))) }
  }

  before(async ({ signal }) => {
    fixture = await createProgramFixture('pods-program-verdicts', signal)
  })
  after(async () => fixture?.stop())

  test('etcd passes under a kill and a partition', async (context) => {
    const { code, output, counts, events } = await start(context, 'etcd', [])
    assert.equal(code, 0, output)
    assert.ok(counts.committed > 700 && counts.committed === counts.sent)
    assert.equal(events.filter(({ kind }) => kind === 'fault').length, 2)
  })

  for (const bug of Object.keys(ABCI_BUGS))
    test(`the bug ${bug} gets the verdict and quote of one machine`, async (context) => {
      const run = await start(context, 'abci', [`program.env.BUG=${bug}`])
      assertBugFound(bug, run, run.output)
    })

  test('the correct application passes under a partition and upgrades', async (context) => {
    const upgrades = [
      "{ validators: [0], at: 20s, env: { NEW: '$(HOME)' } }",
      "{ validators: [1], atHeight: 45, env: { NEW: '1' } }",
    ]
    const sets = [
      'faults=[{ action: partition, selector: { validators: [3] }, at: 5s, for: 8s }, { action: delay, selector: { all: true }, latency: 20ms, for: 1h }]',
      `program.upgrades=[${upgrades.join()}]`,
    ]
    const { code, output, chain } = await start(context, 'abci', sets, '--rate 20 --duration 80s')
    assert.equal(code, 0, output)
    assert.deepEqual(
      chain?.program?.upgrades.map(({ validator }) => validator),
      [0, 1],
    )
    assert.equal(chain?.program?.check?.end, 0)
  })

  test('etcd without two of three is beyond its tolerance, for two generators', async (context) => {
    const sets = [
      'faults=[{ action: kill, selector: { validators: [0, 1] }, at: 5s, for: 5s }]',
      'generators=2',
    ]
    const { code, output } = await start(context, 'etcd', sets, '--rate 20 --duration 30s')
    assert.equal(code, 0, output)
    assert.match(output, /no block for .* when more validators were away than it tolerates/)
  })

  function plant(bug: keyof typeof ETCD_BUGS): string[] {
    const [text, edited] = ETCD_BUGS[bug]
    const manifest = readFileSync(join(ROOT, 'examples', 'etcd', 'chain.yaml'), 'utf8')
      .replace(text, () => edited)
      .replace('kind: etcd.js', `kind: ${join(ROOT, 'examples', 'etcd', 'etcd.js')}`)
    writeFileSync(join(fixture.folder, `${bug}.yaml`), manifest)
    return ['start', `${bug}.yaml`, '--rate', '20', '--duration', '20s']
  }

  test('etcd fails if one acknowledged write is dropped', async (context) => {
    const { code, output } = await type(context, plant('drops'), ['faults=[]'])
    assert.match(`${code} ${output}`, /^1 .*1 lost: a node acknowledged them, and no block has/s)
  })

  test('etcd fails if a restart of all members forgets the writes', async (context) => {
    const kill = 'faults=[{ action: kill, selector: { all: true }, at: 3s, for: 3s }]'
    const { code, output } = await type(context, plant('forgets'), [kill])
    assert.match(`${code} ${output}`, /^1 .*FAILED: The agreement check/s)
  })

  test('etcd fails if the restart after the load forgets the writes', async (context) => {
    const { code, output } = await type(context, plant('forgets'), ['faults=[]'])
    // An empty member refuses to start if the others already know it, which depends on their order.
    const lost = /^1 .*FAILED: After the restart .*, validators? [\d, ]+(no longer had|gave no)/s
    assert.match(`${code} ${output}`, lost)
  })

  test('a driver loads a system that already runs', async (context) => {
    const url = 'http://0.0.0.0:2379'
    const command = `etcd --data-dir /data/etcd --listen-client-urls ${url} --advertise-client-urls ${url}`
    const securityContext = {
      runAsNonRoot: true,
      runAsUser: 65_532,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    }
    const volumeMounts = [{ name: 'data', mountPath: '/data' }]
    const container = { name: 'own', image: TEAM_IMAGE, securityContext, volumeMounts }
    const containers = [{ ...container, command: ['/bin/sh', '-c', command] }]
    const spec = { containers, volumes: [{ name: 'data', emptyDir: {} }] }
    await fixture.kubectl(
      'run',
      'own',
      `--image=${TEAM_IMAGE}`,
      `--overrides=${JSON.stringify({ spec })}`,
    )
    await fixture.until('condition=Ready', 'pod/own')
    const address = await fixture.kubectl('get', 'pod/own', '-o', 'jsonpath={.status.podIP}')
    const kind = join(ROOT, 'examples', 'etcd', 'etcd.js')
    const { code, text, result } = await fixture.load('own', {
      chain: { kind, chainId: 'own', endpoints: [`http://${address.trim()}:2379`] },
      arrivals: { process: 'constant', schedule: [{ rate: 5, for: '10s' }] },
    })
    context.diagnostic(text)
    assert.deepEqual([code, result.counts.committed], [0, 50], text)
  })

  test('a sweep makes a testnet for each point', async (context) => {
    const file = join(ROOT, 'examples', 'etcd', 'chain.yaml')
    const words = ['sweep', file, '--vary', 'rate=10,20', '--duration', '10s']
    const { code, output } = await type(context, words, ['faults=[]'])
    assert.equal(code, 0, output)
  })

  test('a setup that fails ends the command with its output', async (context) => {
    const words = ['start', join(ROOT, 'examples', 'etcd', 'chain.yaml')]
    const { code, output } = await type(context, words, ['program.setup=echo no genesis; exit 7'])
    assert.match(`${code} ${output}`, /^2 .*no genesis/s)
  })
})
