/**
 * Opens what a release stored in `verification/corpus` with this clone's command, and compares it
 * with the values that the release read. It uses only commands and RPC methods that users have.
 * `main.ts` records the folder of a new release.
 */
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import type { Ethereum, Expectation, Ledger } from './expectations.ts'
import { callRpc, readHeight, sendEthereumTransaction, type Workplace } from './workplace.ts'

/** Checks the archive that is unpacked in a workplace. */
export function checkArchive(place: Workplace, expected: Expectation): Promise<void> | void {
  switch (expected.kind) {
    case 'testnet':
      return checkTestnet(place, expected)
    case 'snapshots':
      return checkSnapshots(place, expected)
    case 'results':
      return checkReports(place, expected.reports)
    case 'sweep':
      return checkSweep(place, expected)
    case 'dump':
      // No command opens a dump, so its files only have to stay readable as JSON.
      for (const [path, facts] of Object.entries(expected.files))
        assertHolds(JSON.parse(place.read(path)), facts, path)
  }
}

async function checkTestnet(place: Workplace, expected: Expectation<'testnet'>): Promise<void> {
  const { name } = expected
  const { url, networkId } = await place.up(name)
  assert.equal(networkId, expected.networkId)
  for (const [shard, height] of expected.heights.entries())
    assert.ok((await readHeight(url, shard)) >= height, `shard ${shard} is below ${height}`)
  for (const { id, ...known } of expected.transactions) {
    const { fields } = await place.ask(`transaction ${id} --name ${name}`)
    assertHolds(fields, { result: known.result }, `transaction ${id}`)
    assertHolds(await callRpc(url, 'shardnet_getTransaction', { id }), known, `index of ${id}`)
  }
  if (expected.ethereum !== undefined) await checkEthereum(url, expected.ethereum)
  await checkLedgerAndStop(place, name, expected)
  for (const path of globSync('home/**/*.json', { cwd: place.folder }))
    JSON.parse(place.read(path), (key, value: unknown) => {
      assert.ok(typeof value !== 'string' || !isAbsolute(value), `${path} has a path in ${key}`)
      return value
    })
}

async function checkEthereum(url: string, { calls, next }: Ethereum): Promise<void> {
  for (const { chain, method, params, result } of calls)
    assertHolds(await callRpc(`${url}/evm/${chain}`, method, params), result, method)
  for (const { chain, raw, call, result } of next) {
    await sendEthereumTransaction(`${url}/evm/${chain}`, raw)
    assert.equal(await callRpc(`${url}/evm/${chain}`, 'eth_call', [call, 'latest']), result)
  }
}

async function checkSnapshots(place: Workplace, expected: Expectation<'snapshots'>): Promise<void> {
  const genesis = `--genesis ${expected.networkId}`
  for (const [file, facts] of Object.entries(expected.files))
    assertHolds((await place.ask(`snapshot verify ${file} ${genesis}`)).fields, facts, file)
  await place.up('seeded', [genesis, '--mode dense --snapshot', ...Object.keys(expected.files)])
  await checkLedgerAndStop(place, 'seeded', expected)
}

/** Checks balances and cells, makes a new payment, and stops the testnet with the audit. */
async function checkLedgerAndStop(place: Workplace, name: string, ledger: Ledger): Promise<void> {
  const accounts = Object.keys(ledger.balances)
  assert.deepEqual(await place.readBalances(name, accounts), ledger.balances)
  for (const { cell, from, value } of ledger.cells) {
    const { fields } = await place.ask(`verify cell ${cell} --from ${from} --name ${name}`)
    assertHolds(fields, { value }, `cell ${cell}`)
  }
  const [payee, before] = Object.entries(ledger.balances).at(-1) ?? assert.fail('no balance')
  await place.run(`send --from ${accounts[0]} --to ${payee} --amount 7 --name ${name}`)
  const after = String(BigInt(before) + 7n)
  assert.deepEqual(await place.readBalances(name, [payee]), { [payee]: after })
  await place.down(name)
}

async function checkReports(
  place: Workplace,
  reports: Expectation<'results'>['reports'],
): Promise<void> {
  for (const [path, { exitCode, figures }] of Object.entries(reports)) {
    const before = place.read(`${path}/result.json`)
    const { fields } = await place.ask(`report show ./${path} --out again/${path}`, [exitCode])
    assertHolds(fields, figures, path)
    assert.match(place.read(`again/${path}/report.html`), /<\/html>/)
    assert.ok(place.read(`${path}/result.json`) === before, `reading ${path} changed it`)
  }
}

async function checkSweep(place: Workplace, { reports, diff }: Expectation<'sweep'>) {
  await checkReports(place, reports)
  const { fields } = await place.ask(`report diff ${diff.a} ${diff.b}`, [diff.exitCode])
  assertHolds(fields, diff.figures, 'report diff')
}

/** Asserts that a value has all that was recorded. An object may have gained fields. */
function assertHolds(actual: unknown, recorded: unknown, path: string): void {
  if (typeof recorded !== 'object' || recorded === null) {
    const message = `${path}: expected ${JSON.stringify(recorded)}, got ${JSON.stringify(actual)}`
    return assert.equal(actual, recorded, message)
  }
  const keys = [...Object.keys(recorded), ...(Array.isArray(recorded) ? ['length'] : [])]
  for (const key of keys)
    assertHolds(Reflect.get(Object(actual), key), Reflect.get(recorded, key), `${path}.${key}`)
}
