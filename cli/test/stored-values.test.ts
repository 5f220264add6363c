/**
 * A testnet of an earlier release is played by one whose stored files say that values which are not
 * today's defaults were chosen for it, and have a value that today's rules refuse.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'

const LAUNCHER = join(import.meta.dirname, '..', 'launch.cjs')
const SPEC = { shards: 1, reshard: 'Recreate', genesis: { accountsPerShard: 10 } }
const EARLIER_DEFAULTS = { batchAgeMs: 40, outboxWindow: 4_096 }
/** One origin more than a manifest may have. */
const ORIGINS = Array.from({ length: 17 }, (_, index) => `http://localhost:${3_000 + index}`)

function createUser(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-stored-'))
  const env = { ...process.env, SHARDNET_HOME: join(folder, 'home'), INIT_CWD: folder }
  const type = (command: string) =>
    spawnSync(process.execPath, [LAUNCHER, ...command.split(' ')], { env, encoding: 'utf8' })
  const run = (command: string, code = 0): string => {
    const { status, stdout, stderr } = type(command)
    assert.equal(status, code, `${command}\n${stdout}${stderr}`)
    return code === 0 ? stdout : stderr
  }
  const write = (name: string, spec: object) => {
    const manifest = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', metadata: { name } }
    writeFileSync(join(folder, 'testnet.yaml'), JSON.stringify({ ...manifest, spec }))
  }
  context.after(() => {
    type('down old')
    rmSync(folder, { recursive: true })
  })
  return { run, write, stateFile: join(folder, 'home', 'old', 'testnet.json') }
}

test('a changed default and a tightened rule harm no stored testnet', (context) => {
  const { run, write, stateFile } = createUser(context)
  const up = (words: string) => JSON.parse(run(`up ${words} --detach --json -`))
  write('old', { ...SPEC, protocol: EARLIER_DEFAULTS })
  const { networkId } = up('testnet.yaml --mode dense')
  run('down old')
  const state = JSON.parse(readFileSync(stateFile, 'utf8'))
  state.defaulted.push('spec.protocol.batchAgeMs')
  state.generations[0].overridden = []
  delete state.document.spec.protocol.outboxWindow
  state.document.spec.corsOrigins = ORIGINS
  writeFileSync(stateFile, JSON.stringify(state))
  write('old', { ...SPEC, corsOrigins: ORIGINS })

  assert.match(run('ls'), /old.*stopped/i)
  assert.equal(up('old').networkId, networkId)
  assert.equal(up('testnet.yaml').networkId, networkId)
  run('down old')
  assert.equal(up('testnet.yaml --set ttl=1h').networkId, networkId)

  const refusal = /corsOrigins: expected at most 16 origins/
  assert.match(run(`up old --set corsOrigins=${ORIGINS.toReversed().join()}`, 2), refusal)
  assert.match(run('up testnet.yaml --name new', 2), refusal)
  const edited = up('testnet.yaml --set protocol.batchAgeMs=50')
  assert.notEqual(edited.networkId, networkId)
  const { protocol } = JSON.parse(readFileSync(stateFile, 'utf8')).generations.at(-1).network
  assert.partialDeepStrictEqual(protocol, { batchAgeMs: 50, outboxWindow: 245_760 })
  run('down old')

  const later = JSON.stringify({ ...state, format: 3, isEphemeral: true })
  writeFileSync(stateFile, later)
  for (const command of ['up old', 'down old --remove-data', 'start --name old'])
    assert.match(run(command, 2), /has format 3, and this version of shardnet reads up to 2/)
  assert.equal(readFileSync(stateFile, 'utf8'), later)
})
