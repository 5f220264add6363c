import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { API_VERSION } from '@shardnet/operator/api'
import { reportsHome } from '../src/process/place.ts'
import { type Kind, USES } from './argument-uses.ts'
import { type LocalTestnet, runMeasured, textOf } from './local-testnet.ts'
import { startProxy, untilPrints, upInProcess } from './typed-session.ts'

const documentOf = (kind: string, spec: object) =>
  JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name: 'x' }, spec })

const FILES = {
  'bad.yaml': documentOf('Testnet', { shrads: 2 }),
  'bad.csv': 'from,to\na,b\na,nobody\n',
  'fault.json': documentOf('Fault', { testnet: 'x', action: 'kill', selector: { all: true } }),
  key: randomBytes(32).toString('hex'),
  // The testnet that a command would take if it ignored what was typed.
  'testnets/local/testnet.json': '{}',
  // A kubeconfig, which `open` reads before its arguments.
  config: JSON.stringify({
    clusters: [{ name: 'a', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'a', user: { token: 'a' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  }),
}

const hexIn = (text: string) => /[0-9a-f]{64}/.exec(text)?.[0] ?? assert.fail(text)

/** Tries every use of a kind with every spelling, and tells all that fail. */
class Table {
  readonly values: Record<string, string> = {}
  readonly #user: LocalTestnet
  readonly #context: TestContext

  constructor(context: TestContext, user: LocalTestnet) {
    this.#context = context
    this.#user = user
  }

  try(kind: Kind, spellingsOf: (file: string, use: string) => Iterable<string>): Promise<void> {
    return this.#context.test(`every spelling of ${kind}, in every command`, async () => {
      const failures: string[] = []
      for (const [use, [template, { source, flags }, file = '']] of Object.entries(USES[kind])) {
        const expected = new RegExp(this.#filled(source), flags)
        for (const spelling of spellingsOf(file, use)) {
          const line = this.#filled(template).replace(/(?<= )%/, spelling)
          const text = await this.#run(line, spelling === '-' ? file : null)
          if (!expected.test(text)) failures.push(`${line}: ${text.slice(0, 400)}`)
        }
      }
      assert.deepEqual(failures, [])
    })
  }

  async #run(line: string, piped: string | null): Promise<string> {
    if (piped === null) return textOf(await this.#user.run(line))
    const input = piped === '' ? Buffer.alloc(0) : readFileSync(join(this.#user.home, piped))
    return textOf(await this.#user.start(line, input).ended)
  }

  #filled(text: string): string {
    return text.replaceAll(
      /\$([A-Z]+)/g,
      (_, name: string) => this.values[name] ?? assert.fail(name),
    )
  }
}

/** A testnet of one shard with a cell, and a key of the user's. */
async function prepare(context: TestContext) {
  const protocol = { epochBlocks: 30, payloadBytesMax: 100 }
  const user = await upInProcess(context, 'one', { shards: 1, protocol })
  const { home } = user
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(home, name)), { recursive: true })
    writeFileSync(join(home, name), text)
  }
  const table = new Table(context, user)
  table.values['HASH'] = (await user.status()).networkId ?? ''
  table.values['ID'] = hexIn(await user.expect('send', /^0 .*: OK in block \d+ of shard 0\n/))
  table.values['ADDRESS'] = hexIn(await user.expect('balance 0/3', /^0 /))
  const own = hexIn(await user.expect('balance --key-file key', /^0 /))
  await user.expect(`send --to ${own} --amount 500`, /^0 /)
  for (const payer of ['--from 0/3', '--key-file key'])
    await user.expect(`send put --cell note --value kept ${payer}`, /^0 /)
  return { user, table, home }
}

function* reportSpellings(context: TestContext, home: string, isRemoved: boolean) {
  const stored = join(reportsHome(), `spelling-${basename(home)}`)
  context.after(() => rmSync(stored, { recursive: true, force: true }))
  const page = join(stored, 'report.html')
  const copies = isRemoved ? [] : ['copy.json', '-']
  const own = [basename(stored), stored, page, `${stored}/result.json`]
  for (const spelling of [...own, ...copies]) {
    cpSync(join(home, 'run'), stored, { recursive: true })
    yield spelling
  }
}

test('names, paths and ids that commands print are accepted as arguments', async (context) => {
  const { user, table, home } = await prepare(context)
  const { validators, folder, networkId } = await user.status()
  const { name, httpAddress, dataDirectory } = validators[2] ?? assert.fail('no validator')
  const { ADDRESS: address = '' } = table.values
  await table.try('ACCOUNT', () => ['0/3', address, `0x${address.toUpperCase()}`])
  const proxy = await startProxy(context, user, httpAddress)
  const local = httpAddress.replace('127.0.0.1', 'localhost')
  await table.try('URL', () => [`${httpAddress}/`, `http://${local}`, `${proxy.http},127.0.0.1:1`])
  await context.test('a validator behind a TLS proxy is asked, and takes load', async () => {
    const verify = `verify account 0/9 --genesis ${networkId} --target ${proxy.https}`
    await user.expect(user.start(verify), /^0 .*: balance 5000\n/)
    const load = `load --target ${proxy.https} --rate 10 --out run --json copy.json --duration`
    const loaded = await runMeasured(2, (seconds) => user.start(`${load} ${seconds}s`).ended)
    assert.match(textOf(loaded), /^0 /)
    assert.ok(
      proxy.paths.has('/rpc/stream') && proxy.paths.has('/rpc/metrics?profile=full'),
      [...proxy.paths].join(),
    )
    const copy = readFileSync(join(home, 'copy.json'))
    assert.deepEqual(copy, readFileSync(join(home, 'run/result.json')))
    assert.ok(!copy.includes(proxy.https), 'the path of a URL may hold a token')
  })
  await table.try('REPORT', (_, use) => reportSpellings(context, home, use.includes(' rm ')))
  await untilPrints(user, 'snapshot export 0/2 state', /^0 /)
  cpSync((await user.status()).genesisFile ?? '', join(home, 'genesis'))
  await table.try('VALIDATOR', () => [
    '0/2',
    name,
    `pod/${name}`,
    httpAddress,
    `http://${httpAddress}/`,
  ])
  await table.try('FILE', (file) => [file === '' ? 'new/file' : file, '-'])
  await context.test('only snapshot commands take the folder of a validator', async () => {
    for (const path of [dataDirectory, dirname(dataDirectory)]) {
      await user.expect(`snapshot export ${path} /dev/null`, /^0 Snapshot of shard 0/)
      await user.expect(`validator replace ${path}`, /^2 shardnet: VALIDATOR: expected a validator/)
      await user.expect(`logs ${path}`, /^2 shardnet: TESTNET: expected the name or folder/)
      await user.expect(`fault kill --validator ${path}`, /^2 shardnet: --validator: expected/)
    }
  })
  await user.expect('down one', /^0 /)
  await table.try('TESTNET', () => ['one', 'testnet/one', folder, 'testnets/one/'])
  rmSync(join(home, 'testnets/local'), { recursive: true })
})
