import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { runHere } from '../run-here.ts'

const ADDRESS = `0x${'ab'.repeat(20)}`
const MANIFEST = `# café
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: demo }
spec:
  shards: 3
`

/** Runs `config print` with a file, whose path replaces FILE in the words. */
async function printWith(context: TestContext, content: string | Uint8Array, ...words: string[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-files-'))
  const file = join(folder.path, 'given')
  writeFileSync(file, content)
  return await runHere(context, ['config', 'print', ...words.map((w) => w.replace('FILE', file))])
}

const printGenesis = (context: TestContext, content: string) =>
  printWith(context, content, '--set', 'genesis.evm.alloc=@FILE')

test('a manifest means the same in UTF-16 and with any line ends', async (context) => {
  const { output } = await printWith(context, MANIFEST, 'FILE')
  assert.match(output, /shards: 3/)
  for (const variant of [
    Buffer.from(`\u{feff}${MANIFEST}`, 'utf16le'),
    `\u{feff}${MANIFEST.replaceAll('\n', '\r\n')}`,
    MANIFEST.replaceAll('\n', '\r'),
  ])
    assert.equal((await printWith(context, variant, 'FILE')).output, output)
})

test('a manifest in another encoding is refused with the line', async (context) => {
  const { code, errors } = await printWith(context, Buffer.from(`\n${MANIFEST}`, 'latin1'), 'FILE')
  assert.match(`${code} ${errors}`, /^2 .*saved as UTF-8, got another encoding in .*given:2\n/)
})

test('a no-break space and a comment of JavaScript are named as the cause', async (context) => {
  const { errors } = await printWith(context, MANIFEST.replace('kind: ', 'kind:\u00A0'), 'FILE')
  assert.match(errors, /given:3: expected YAML, got a no-break space/)
  const commented = await printGenesis(context, '// accounts\n{\n"alloc": {}}')
  assert.match(commented.errors, /given:1: expected YAML, got a comment/)
})

test('a balance without quotes stays exact in a genesis, and a manifest asks for quotes', async (context) => {
  const alloc = `{"${ADDRESS}": {"balance": 1000000000000000000001}}`
  const { output } = await printGenesis(context, `{"alloc": ${alloc}}`)
  assert.match(output, /balance: ['"]1000000000000000000001['"]/)
  const manifest = `${MANIFEST}  genesis: { evm: { alloc: ${alloc} } }\n`
  assert.match((await printWith(context, manifest, 'FILE')).errors, /:7: .*expected wei in quotes/)
})

test('a genesis that cannot be read is refused with the line and the cause', async (context) => {
  for (const [account, cause] of [
    ['"balance": "1"\n"nonce": 1', /given:3: expected YAML, got Missing ,/],
    ['"balance": "1",\n"balance": "2"', /given:3: expected YAML, got Map keys must be unique/],
    ['"balance": "1",\n// a counter\n"code": "0x00"', /given:3: .* got a comment/],
    ['"storage": &a { x: *a }', /given:2: .* got an alias inside its own anchor/],
  ] as const) {
    const { code, errors } = await printGenesis(context, `{\n"${ADDRESS}": {${account}}}`)
    assert.equal(code, 2)
    assert.match(errors, cause)
  }
  assert.match((await printGenesis(context, '# empty\n')).errors, /given:1: .* got nothing/)
  assert.match((await printGenesis(context, '{}\n---\n{}')).errors, /given:2: expected one doc/)
})

test('--set reads a group as a manifest does', async (context) => {
  const group = '{ epochBlocks: 10_000, batchAgeMs: 0x10 }'
  const written = await printWith(context, `${MANIFEST}  protocol: ${group}\n`, 'FILE')
  const set = await printWith(context, MANIFEST, 'FILE', '--set', `protocol=${group}`)
  assert.match(set.output, /epochBlocks: 10000/)
  assert.equal(set.output, written.output)
})
