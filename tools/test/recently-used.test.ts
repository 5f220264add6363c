import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { keepRecentlyUsed } from '../recently-used.ts'

test('cached versions unused for two weeks are removed, but only those with the same prefix', (context) => {
  const cache = mkdtempSync(join(tmpdir(), 'shardnet-cache-'))
  context.after(() => rmSync(cache, { recursive: true }))
  const daysAgo = (days: number) => new Date(Date.now() - days * 24 * 3_600_000)
  const ages = { 'node-1': 20, 'node-2': 13, 'node-3': 20, 'other-1': 20 }
  for (const [name, days] of Object.entries(ages)) {
    mkdirSync(join(cache, name))
    utimesSync(join(cache, name), daysAgo(days), daysAgo(days))
  }
  keepRecentlyUsed(join(cache, 'node-3'), 'node-')
  assert.deepEqual(readdirSync(cache).sort(), ['node-2', 'node-3', 'other-1'])
  keepRecentlyUsed(join(cache, 'node-2'))
  assert.deepEqual(readdirSync(cache).sort(), ['node-2', 'node-3'])
})
