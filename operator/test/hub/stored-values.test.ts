import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { OVERRIDDEN_ANNOTATION } from '../../src/objects/genesis-config-map.ts'
import { genesisName } from '../../src/objects/names.ts'
import { MAPS, OWN, startHub, TESTNET } from './hub-fixture.ts'

const recordOf = (generation: number) =>
  `${MAPS}/${genesisName({ testnet: 'demo', generation }, 0)}`

/** Starts a testnet whose `outboxWindow` is not today's default. */
async function startTestnet(context: TestContext) {
  const protocol = { outboxWindow: 4_096 }
  const spec = { placement: { clusters: [] }, reshard: 'Recreate', protocol }
  const { hub } = await startHub(context, { spec, only: 'hub' })
  const edit = (fields: object): void => {
    const testnet = hub.get(TESTNET) ?? assert.fail()
    hub.put(TESTNET, { ...testnet, spec: { ...(testnet['spec'] as object), ...fields } })
  }
  return { hub, edit }
}

test('removing a field that overrode its default begins another network', async (context) => {
  const { hub, edit } = await startTestnet(context)
  edit({ protocol: {} })
  await until('the next network', () => hub.get(recordOf(2)))
})

test('an earlier default and a value that a later rule refuses leave the network running', async (context) => {
  const { hub, edit } = await startTestnet(context)
  await until('the status', () => hub.get(TESTNET)?.['status'])
  const record = hub.get(recordOf(1)) ?? assert.fail()
  const { [OVERRIDDEN_ANNOTATION]: overridden, ...annotations } = record.metadata.annotations ?? {}
  assert.equal(overridden, 'outboxWindow')
  hub.put(recordOf(1), { ...record, metadata: { ...record.metadata, annotations } })
  const awaitShards = (text: string) =>
    until(`${text} in both Shards`, () =>
      [0, 1].every((shard) =>
        JSON.stringify(hub.get(`${OWN}/shards/demo-g1-shard-${shard}`)).includes(text),
      ),
    )
  // The hub has seen the record without its annotation once it has carried out a later edit.
  edit({ image: 'second' })
  await awaitShards('second')
  edit({ protocol: {}, corsOrigins: ['no origin'] })
  await awaitShards('no origin')
  assert.equal(hub.get(recordOf(2)), undefined)
})
