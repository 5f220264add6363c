import { LocalTestnet, textOf } from '@shardnet/cli/testing'
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { startNode } from '../chains/evm.ts'

for (const profile of ['poker', 'market', 'access'])
  test(`${profile} holds on anvil`, async (context) => {
    const node = await startNode(context, 'anvil', '--block-time 1')
    const client = LocalTestnet.forTest(context)
    writeFileSync(join(client.home, 'key'), `0x${(await node.newFunder()).key}\n`)
    const load = `load --chain evm --target ${node.url} --key-file key --profile ${profile}`
    const text = textOf(await client.run(`${load} --rate 25 --duration 20s --out run`))
    context.diagnostic(text)
    assert.match(text, /^0 /)
    assert.equal(client.resultIn('run').scenario?.outcome, 'holds')
  })
