import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { reportOf, runAttackLoop, triggerFileOf, untilAllTried } from '../src/attack/attack-loop.ts'

test('an attack lasts until its rarest kind was tried, but not for ever', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-attack-test-'))
  let rare = 0
  const actions = new Map([
    ['floods', () => 1],
    ['forged proposals', () => rare],
  ])
  writeFileSync(triggerFileOf(folder), '')
  const loop = runAttackLoop(folder, async () => actions)
  context.after(async () => {
    rmSync(triggerFileOf(folder))
    await loop
    rmSync(folder, { recursive: true })
  })

  // The rare kind cannot come yet, so only the limit ends this wait.
  await untilAllTried(folder, 100, context.signal)

  const allTried = untilAllTried(folder, Infinity, context.signal)
  rare = 1
  await allTried
  assert.ok(Number(reportOf(folder)?.done['forged proposals']) > 0)
})
