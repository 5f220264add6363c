import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { LocalTestnet } from './local-testnet.ts'

/** The delay of all links of each shard. */
const DELAYS = ['300ms', '700ms', '1500ms', '3000ms']
/** The idle spell is the test's input: it does not wait for anything to happen. */
const IDLE_MS = 60_000

test('after a minute without work on evenly slow links, every shard commits a payment', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const succeeds = async (command: string): Promise<string> => {
    const { code, output, errors } = await testnet.run(command)
    assert.equal(code, 0, `${command}\n${output}${errors}`)
    return output
  }
  await succeeds(`up --detach --mode dense --shards ${DELAYS.length}`)
  for (const [shard, latency] of DELAYS.entries())
    await succeeds(`fault delay --shard ${shard} --latency ${latency} --for 30m`)
  await delay(IDLE_MS)
  for (const shard of DELAYS.keys())
    assert.match(await succeeds(`send --from ${shard}/0 --to ${shard}/1`), /\bOK\b/)
  assert.equal((await succeeds('fault ls')).match(/\bactive\b/g)?.length, DELAYS.length)
})
