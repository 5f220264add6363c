import assert from 'node:assert/strict'
import { test } from 'node:test'
import { evm } from './evm.ts'

test('a load on anvil counts what its blocks hold, pays back, and shows no secret', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5')
  const target = `${chain.node.url.replace('//', '//alice:open-sesame@')}/?token=second-secret`
  const flags = `--chain evm --target ${target} --key-file key --spend-max 1ether`
  chain.user.write('headers', 'X-Api-Key: third-secret\n')
  const access = '--target-file headers --header X-Team:fourth-secret --chain-id 31337'
  const run = await chain.user.load(`${flags} ${access} --rate 20 --duration 10s`).report()
  assert.equal(run.code, 0, run.output)
  assert.equal(run.counts.committed, run.counts.sent)
  await chain.recount(run)
  assert.partialDeepStrictEqual(run.chain?.money?.wei, await chain.mustBePaidBack())
  assert.match(run.output, /Agreement +not compared/)
  const inHeaders = ['third-secret', 'fourth-secret']
  for (const secret of [chain.key, 'alice', 'open-sesame', 'second-secret', ...inHeaders])
    assert.ok(!run.written.includes(secret), secret)
})
