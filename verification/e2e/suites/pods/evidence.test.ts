import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { MAX_MS, NAMESPACE, PodFixture, SLOW } from './pod-fixture.ts'

const IN_CLUSTER = ['--cluster', '-n', NAMESPACE]

describe('the evidence of a slow testnet of real pods', () => {
  let fixture: PodFixture

  before(async () => {
    fixture = await PodFixture.create('evidence')
    await fixture.apply('Testnet', 'demo', {
      shards: 1,
      validatorsPerShard: 4,
      protocol: SLOW,
      genesis: { accountsPerShard: 100 },
      storage: { size: '1Gi', retention: 'Delete' },
    })
    await fixture.until('condition=Ready', 'testnet/demo')
  })
  after(async () => fixture?.stop())

  test('a CPU profile of a pod is named after its validator', async () => {
    const words = ['0/1', '--for', '2s', '--out', 'profiles', ...IN_CLUSTER]
    const { code, text } = await fixture.shardnet('profile', ...words)
    assert.equal(code, 0, text)
    const file = join(fixture.folder, 'profiles/demo-g1-shard-0-1.cpuprofile')
    const { nodes, samples } = JSON.parse(await readFile(file, 'utf8'))
    assert.ok(nodes.length > 3 && samples.length > 10)
  })

  test('a failed load keeps the ends of the logs, and a killed pod’s log survives', async () => {
    const pod = 'demo-g1-shard-0-2'
    const uid = () => fixture.kubectl('get', 'pod', pod, '-o', 'jsonpath={.metadata.uid}')
    const before = { uid: await uid(), log: await fixture.kubectl('logs', pod) }
    const { code, text, result } = await fixture.load('strict', {
      testnet: 'demo',
      safetyCheck: false,
      arrivals: { schedule: [{ rate: 40, for: '20s' }] },
      criteria: { p99Max: '1ms' },
      faults: [{ action: 'kill', selector: { validators: [2] }, at: '8s' }],
    })
    assert.equal(code, 1, text)
    assert.equal(result.breakdown?.validators.length, 4)
    assert.ok((result.breakdown.stepsMs?.ordering ?? 0) > 0)
    const logs = new Map(result.logs?.map(({ name, lines }) => [name, lines.join('\n')]))
    assert.equal(logs.size, 5)
    assert.match(logs.get('demo-g1-shard-0-0') ?? '', /info +ready/)
    const [generator = '', generatorLog = ''] = [...logs].at(-1) ?? []
    assert.match(generator, /^strict-\w+-load-0/)
    assert.notEqual(generatorLog, '')
    assert.doesNotMatch(generatorLog, /result-end|could not be read/)

    const read = () => fixture.kubectl('logs', pod).catch(() => '')
    const holds = (log: string) => log.includes('kept on the volume')
    const log = await until('its next pod', read, { holds, everyMs: 1_000, withinMs: MAX_MS })
    assert.notEqual(await uid(), before.uid)
    assert.match(before.log, /"msg":"ready"/)
    assert.ok(log.startsWith(before.log), log)
  })
})
