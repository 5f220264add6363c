import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { capture } from '../../cluster/process/capture.ts'
import { Fixture } from '../../operator/fixture.ts'
import type { OperatorProcess } from '../../operator/operator-process.ts'
import { TestnetHandle } from '../../operator/testnets.ts'

const CLI = join(import.meta.dirname, '../../../../cli/src/main.ts')
const MAX_MS = 180_000

describe('the commands with --cluster', () => {
  let fixture: Fixture
  let operator: OperatorProcess

  before(async () => {
    fixture = await Fixture.create('typed')
    operator = await fixture.startOperator()
    const demo = new TestnetHandle(fixture.cluster.api, fixture.namespace, 'demo')
    await demo.apply({ shards: 1, reshard: 'Never' })
    await demo.becomes('Ready', 'True', MAX_MS)
  })
  after(async () => {
    await operator?.kill()
    await fixture?.stop()
  })

  /** Runs a command, and matches its exit code, a space and its output. */
  async function expect(line: string, expected: RegExp): Promise<void> {
    const place = ['--cluster', '--kubeconfig', fixture.cluster.kubeconfig, '-n', fixture.namespace]
    const { code, text } = await capture(process.execPath, [CLI, ...line.split(' '), ...place], {})
    assert.match(`${code} ${text}`, expected)
  }
  const get = (...words: readonly string[]) =>
    fixture.cluster.mustRun('kubectl', ['--namespace', fixture.namespace, 'get', ...words])

  test('status shows the only testnet, and names it when another one is asked for', async () => {
    await expect('status', /^0 Testnet demo: .*1 shard x 4 validators\n.*\n0 .* 4\/4 /s)
    await expect('status other', /^2 .*no Testnet other .* which has demo/)
  })

  test('fault names the context first, and creates and deletes Faults', async () => {
    await expect('fault pause 1/0 --for 5s', /^2 .*a shard below 1/s)
    await expect(
      'fault pause 0/2 --at 1h --for 5s',
      /^0 Working in namespace typed of context .*\npause-\w+ +scheduled .* in (?:59:\d\d|1:00:00).*fault clear --name demo --cluster/s,
    )
    const file = join(fixture.cluster.folder, 'fault.yaml')
    await writeFile(file, await get('faults', '-o', 'yaml'))
    await expect(`fault apply ${file} --set for=7s`, /^0 /)
    const lengths = await get('faults', '-o', 'jsonpath={.items[*].spec.for}')
    assert.deepEqual(lengths.split(' ').toSorted(), ['5s', '7s'])
    await expect('fault clear', /^0 Working in .* cleared .* cleared /s)
    await fixture.cluster.mustRun('kubectl', [
      '-n',
      fixture.namespace,
      'wait',
      'faults',
      '--all',
      '--for=delete',
    ])
    await expect('fault ls', /^0 No faults/)
  })

  test('scale reports a refusal, and otherwise waits for the new network', async () => {
    await expect('scale 2', /^2 Working in .*spec\.reshard is Never/s)
    await expect('scale 2 --set reshard=Recreate', /^0 .*Testnet demo has 2 shards x 4 validators/s)
    assert.equal(await get('testnet/demo', '-o', 'jsonpath={.status.generation}'), '2')
  })
})
