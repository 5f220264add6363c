import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { join } from 'node:path'
import { ExitWatch } from '../src/testnet/exit-watch.ts'
import { ChaosTestnet } from '../src/testnet/chaos-testnet.ts'

test('an exit watch reports a violation if its last poll gets no answer', async (context) => {
  const home = mkdtempSync(join(tmpdir(), 'shardnet-chaos-test-'))
  context.after(() => rmSync(home, { recursive: true }))
  const place = { home, cacheFolder: home, program: 'none' }
  const violations: string[] = []
  const nobody = new ChaosTestnet(place, 'nobody', new AbortController().signal)
  const watch = new ExitWatch(nobody, (violation) => void violations.push(violation))
  await watch.close()
  assert.equal(violations.length, 1)
  assert.match(violations[0] ?? '', /^how validators ended could not be seen: /)
})
