import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { isWrite, labelOf } from '../../cluster/api-proxy/api-call.ts'
import { dryRun } from '../../operator/dry-run.ts'
import { differences } from '../../operator/snapshot.ts'
import { Fixture } from '../../operator/fixture.ts'
import { TestnetHandle } from '../../operator/testnets.ts'

const MAX_MS = 180_000
const NAMESPACE = 'dry-run'

describe('an operator that only prints what it would write', () => {
  let fixture: Fixture
  let demo: TestnetHandle

  before(async () => {
    fixture = await Fixture.create(NAMESPACE)
    demo = new TestnetHandle(fixture.cluster.api, NAMESPACE, 'demo')
  })
  after(() => fixture?.stop())

  /** What it prints; nothing of the namespace differs afterwards, and no write was tried. */
  async function planOf(): Promise<string> {
    const there = await fixture.contents.read()
    fixture.proxy.forget()
    const { code, text } = await dryRun(fixture.cluster, fixture.namespace, fixture.url)
    assert.equal(code, 0, text)
    assert.deepEqual(fixture.proxy.calls.filter(isWrite).map(labelOf), [])
    assert.ok(fixture.proxy.calls.length > 0, 'it asked by way of the proxy')
    assert.deepEqual(differences(there, await fixture.contents.read()), [])
    return text
  }

  test('has nothing to do where there is no testnet', async () => {
    assert.equal(await planOf(), 'Nothing to do.\n')
  })

  test('names a testnet that is new, and writes nothing of it', async () => {
    await demo.apply()
    assert.match(await planOf(), /^\S+ Testnet dry-run\/demo$/m)
  })

  test('prints what an edit changes as lines of a diff', async () => {
    const operator = await fixture.startOperator()
    await demo.becomes('Ready', 'True', MAX_MS)
    await operator.kill()
    await demo.apply({ image: 'localhost/shardnet:2' })
    const plan = await planOf()
    const changeOf = (title: string): string => {
      const found = plan.split(/^(?=\S)/m).filter((each) => each.startsWith(`${title}\n`))
      assert.equal(found.length, 1, `${title} in:\n${plan}`)
      return found[0] ?? ''
    }
    assert.match(changeOf('apply Shard dry-run/demo-g1-shard-0'), /^ {2}\+ +image: \S+:2$/m)
    const set = changeOf('apply StatefulSet dry-run/demo-g1-shard-0')
    assert.match(set, /^ {2}- +image: localhost\/shardnet:1$/m)
    assert.match(set, /^ {2}\+ +image: localhost\/shardnet:2$/m)
    assert.match(set, /^\S.*\n(?: {2}(?:[-+ ] .*|…)\n)+$/, 'lines of a diff, and a title')
  })
})
