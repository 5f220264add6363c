import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { LocalTestnet } from './local-testnet.ts'

const MANIFEST = `apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: {name: local}
spec: {shards: 1, genesis: {accountsPerShard: 4}, protocol: {viewTimeoutMs: 3000}, storage: {size: 1Mi}}
`

test('following the --set of each error leads to a run', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const rows = Array.from({ length: 5 }, (_, row) =>
    [2 * row, 2 * row + 1].map((account) => `0x${String(account + 1).padStart(40, '0')}`).join(),
  )
  writeFileSync(join(testnet.home, 'testnet.yaml'), MANIFEST)
  writeFileSync(join(testnet.home, 'transfers.csv'), `from,to\n${rows.join('\n')}\n`)
  const start = 'start testnet.yaml --mode dense --replay transfers.csv --rate 5 --duration 2s'
  let line = `${start} --set protocol.idleBlockIntervalMs=3000 --out run`
  for (const field of ['protocol.viewTimeoutMs', 'genesis.accountsPerShard', 'storage.size']) {
    const { code, errors } = await testnet.run(line)
    assert.equal(code, 2, errors)
    const [advice, path] = /--set (\S+)=\S+/.exec(errors) ?? []
    assert.equal(path, field, errors)
    line += ` ${advice}`
  }
  const { errors, output } = await testnet.run(line)
  assert.match(output, /^Report /m, errors)
  assert.ok(testnet.resultIn('run').counts.committed > 0, output)
})
