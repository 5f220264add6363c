import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalTestnet } from './local-testnet.ts'

test('a command finishes its work after its standard output is closed', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const { child, ended } = testnet.start(['help'])
  child.stdout?.destroy()
  const { code, errors } = await ended
  assert.equal(errors, '')
  assert.equal(code, 0)
})
