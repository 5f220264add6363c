import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Workplace } from './shardnet.ts'

test('a command finishes its work after its standard output is closed', async (context) => {
  const place = await Workplace.create(context)
  const { child, ended } = place.start(['help'])
  child.stdout?.destroy()
  const { code, errors } = await ended
  assert.equal(errors, '')
  assert.equal(code, 0)
})
