import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalTestnet } from '@shardnet/cli/testing'
import { assertReadable, openTab, searchFor, untilShown } from './open-page.ts'

test('one open page follows a testnet through faults, a resharding and a restart', async (context) => {
  const { page, complaints } = await openTab(context)
  const testnet = LocalTestnet.forTest(context)
  await testnet.expect('up --detach --mode dense --shards 2 --validators 4', /^0 /)
  const url = (await testnet.status()).url ?? assert.fail('the testnet has no URL')
  const origins = new Set<string>()
  page.on('request', (request) => origins.add(new URL(request.url()).origin))
  await page.goto(url)
  const showWholeTestnet = () => page.getByRole('link', { name: 'Whole testnet' }).click()
  const kill = (validator: number) =>
    testnet.expect(`fault kill --shard 1 --validator ${validator} --for 30m`, /^0 /)
  await untilShown(page, '#state b', /^Available/)

  await kill(1)
  await page.getByRole('img', { name: '1/1 is down' }).waitFor()
  await untilShown(page, '#state b', 'Degraded')
  await untilShown(page, '#periods', /kill.*1\/1/)
  // A figure lasts ten seconds, which the command may need to exit on a slow machine.
  await Promise.all([
    testnet.expect('send --from 0/1 --to 1/1', /^0 /),
    untilShown(page, '#figures div', /across shards\s*[\d.]+ m?s/),
  ])
  await assertReadable(page, 'testnet-validator-down')

  await searchFor(page, '1/3')
  const balance = await page.locator('.facts b').innerText()
  await testnet.expect('send --from 0/1 --to 1/3 --amount 100', /^0 /)
  const raised = (Number(balance.replaceAll(',', '')) + 100).toLocaleString('en-US')
  await untilShown(page, '.facts b', raised)
  await testnet.expect('send deal --payer 0/4=10 --payer 1/4=5 --payee 1/3=15', /^0 /)
  await page
    .locator('.transactions li', { hasText: 'locked' })
    .first()
    .getByRole('link')
    .first()
    .click()
  await untilShown(page, '.facts', /pays\s+10\s[^]*LOCKED[^]*pays\s+5\s[^]*LOCKED[^]*gets\s+15/)
  await assertReadable(page, 'testnet-deal')
  await searchFor(page, 'ab'.repeat(32))
  await untilShown(page, '#result', 'check its digits')
  await showWholeTestnet()

  await kill(2)
  await untilShown(page, '.row', /Shard 1[^]*no quorum/)
  const sending = testnet.start('send --from 0/2 --to 1/2 --amount 77 --timeout 10m')
  const [id] = await sending.says(/\b[0-9a-f]{64}\b/)
  await untilShown(page, '#figures div', /In flight\s*1\s/)
  await assertReadable(page, 'testnet-shard-stopped')
  await searchFor(page, id)
  await untilShown(page, '.outcome', /Waiting[^]*shard 1/i)
  await untilShown(page, '.leg.lasting', 'relayed')
  await untilShown(page, '.facts', 'gets 77 in shard 1')
  await assertReadable(page, 'testnet-transfer-waits')

  await Promise.all([kill(0), kill(3)])
  await searchFor(page, '1/5')
  await untilShown(page, '.facts', 'Shard 1 does not answer')
  await untilShown(page, '#state b', 'Unavailable: quorum missing')
  await assertReadable(page, 'testnet-shard-silent')
  await testnet.expect('fault clear', /^0 /)
  await untilShown(page, '.facts', 'as one validator reports it')
  await searchFor(page, id)
  await untilShown(page, '.outcome', 'Done')
  await testnet.expect(sending, /^0 /)
  await page.locator('.leg', { hasText: 'executed' }).getByRole('link').click()
  await untilShown(page, '.transactions', id.slice(0, 8))
  await showWholeTestnet()

  await testnet.expect('scale 3', /^0 /)
  await untilShown(page, '.row', /Shard 2[^]*height/)
  await untilShown(page, '#periods', '2 → 3 shards')
  await assertReadable(page, 'testnet-resharded')
  await searchFor(page, '1,234,567')
  await untilShown(page, '#result', /Not found[^]*generation 2\. Heights began again/)

  await testnet.expect('down', /^0 /)
  await untilShown(page, '#state b', 'No answer')
  await assertReadable(page, 'testnet-no-answer')
  await testnet.expect('up --detach', /^0 /)
  await untilShown(page, '#state b', /^Available/)
  await searchFor(page, id)
  await untilShown(page, '.outcome', 'Done')

  assert.deepEqual(complaints, [])
  assert.deepEqual([...origins], [new URL(url).origin])
})
