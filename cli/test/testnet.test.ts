import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, globSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { LoadResult } from '@shardnet/load-generator'
import { computeNetworkId, parseGenesis } from '@shardnet/node/config'
import { isSupervised, fetchLocalStatus as supervisorStatusOf } from '@shardnet/operator/local'
import { z } from 'zod'
import { until } from '@shardnet/node/until'
import { LocalTestnet, runMeasured, textOf } from './local-testnet.ts'

const Status = z.object({
  state: z.string(),
  supervisor: z.object({ pid: z.number() }).nullable(),
  validators: z.array(
    z.object({
      pid: z.number().nullable(),
      state: z.string(),
      height: z.number().nullable(),
      restarts: z.number(),
    }),
  ),
})

async function statusOf(testnet: LocalTestnet, name: string) {
  return Status.parse(JSON.parse((await testnet.run(['status', name, '--json', '-'])).output))
}

/** Without a command, whose start can take a busy machine longer than a short run lasts. */
function askSupervisor({ place }: LocalTestnet, name: string) {
  return supervisorStatusOf(place, name)
}

/** Every process of a testnet that is there now. */
async function processesOf(testnet: LocalTestnet, name: string): Promise<readonly number[]> {
  const { validators, supervisor } = await askSupervisor(testnet, name)
  return [supervisor?.pid, ...validators.map(({ pid }) => pid)].filter(
    (pid) => typeof pid === 'number',
  )
}

/** A zombie that nobody has collected yet does nothing any more. */
function isAlive(pid: number): boolean {
  const { stdout } = spawnSync('ps', ['-o', 'state=', '-p', String(pid)], { encoding: 'utf8' })
  return stdout.trim() !== '' && !stdout.startsWith('Z')
}

/** Small and slow enough for any machine. */
function gentle(seconds: number): readonly string[] {
  return ['--rate', '40', '--duration', `${seconds}s`, '--out', 'out']
}

describe('start', () => {
  test('runs a testnet, passes its own checks, and leaves a report and no process', async (context) => {
    const testnet = LocalTestnet.forTest(context)
    let processes: readonly number[] = []
    const { code, output, errors } = await runMeasured(4, async (seconds) => {
      const run = testnet.start([
        'start',
        '--shards',
        '2',
        ...gentle(seconds),
        '--json',
        'copy.json',
      ])
      await run.says(/First block/)
      processes = await processesOf(testnet, 'local')
      return run.ended
    })
    assert.equal(processes.length, 9)
    assert.equal(code, 0, errors + output)
    assert.match(output, /PASSED/)
    assert.match(output, /page and RPC at http:/)
    assert.deepEqual(processes.filter(isAlive), [])
    const result = testnet.resultIn('out')
    assert.equal(result.safety.kind, 'passed')
    assert.equal(result.counts.lost, 0)
    assert.ok(result.counts.committed > 0 && result.counts.committedCrossShard > 0)
    assert.deepEqual(
      LoadResult.parse(JSON.parse(readFileSync(join(testnet.home, 'copy.json'), 'utf8'))),
      result,
    )
    assert.match(readFileSync(join(testnet.home, 'out', 'report.html'), 'utf8'), /<html/)
  })

  test('Ctrl-C shuts it down gracefully, with a report of what was measured', async (context) => {
    const testnet = LocalTestnet.forTest(context)
    const run = testnet.start([
      'start',
      '--rate',
      '40',
      '--duration',
      '10m',
      '--out',
      'out',
      '--json',
      '-',
    ])
    await run.says(/ [1-9]\S* committed /)
    const processes = await processesOf(testnet, 'local')
    run.child.kill('SIGINT')
    const { code, output, errors } = await run.ended
    assert.equal(code, 130, errors)
    assert.match(errors, /Shutting down/)
    const result = LoadResult.parse(JSON.parse(output))
    assert.equal(result.interrupted, true)
    assert.equal(result.safety.kind, 'passed')
    assert.ok(result.counts.committed > 0)
    assert.equal(result.counts.lost, 0)
    assert.deepEqual(processes.filter(isAlive), [])
  })

  test('killing it stops all of its processes, and the next run reuses the name', async (context) => {
    const testnet = LocalTestnet.forTest(context)
    const run = testnet.start(['start', '--rate', '40', '--duration', '10m', '--out', 'out'])
    await run.says(/First block/)
    const processes = await processesOf(testnet, 'local')
    run.child.kill('SIGKILL')
    await until('the end of all processes', () => !processes.some(isAlive))
    const { code, output } = await runMeasured(4, (seconds) =>
      testnet.run(['start', '--shards', '1', ...gentle(seconds)]),
    )
    assert.equal(code, 0, output)
    assert.match(output, /Testnet local:/)
  })
})

const SHORT_EPOCHS = { shards: 2, validatorsPerShard: 4, protocol: { epochBlocks: 20 } }

describe('in steps', () => {
  test('up, ls, status, send, load, logs and down run and use a testnet step by step', async (context) => {
    const testnet = LocalTestnet.forTest(context)
    testnet.writeTestnet('steps', SHORT_EPOCHS, 'epochs.json')
    const up = await testnet.run(['up', 'epochs.json', '--detach', '--name', 'steps'])
    assert.equal(up.code, 0, up.errors)
    const page = /Page and RPC +(http:\S+)/.exec(up.output)?.[1] ?? ''
    assert.match(await (await fetch(page)).text(), /<!doctype html>/, up.output)
    const processes = await processesOf(testnet, 'steps')
    assert.equal(processes.filter(isAlive).length, 9, 'it outlives the command')
    assert.match((await testnet.run(['ls'])).output, /steps\s+Available\s+2\s+8\/8/)

    const near = await testnet.run(['send', '--from', '0/1', '--to', '0/2', '--amount', '5'])
    assert.match(near.output, /: OK in block \d+ of shard 0\n/)
    const far = await testnet.run(['send', '--from', '0/1', '--to', '1/2', '--amount', '5'])
    assert.match(far.output, /: OK in block \d+ of shard 0, credited at height \d+ of shard 1\n/)
    assert.ok(
      far.output.endsWith(`\nPage ${page}/?q=${/\w{64}/.exec(far.output)?.[0]}\n`),
      far.output,
    )
    const status = await testnet.expect('status --verbose', /public test key \w{64}\n/)
    await mustBeProved(testnet, status, far.output)
    const poor = await testnet.run(['send', '--from', '1/3', '--to', '0/2', '--amount', '99999999'])
    assert.deepEqual([poor.code, /INSUFFICIENT/.test(poor.output)], [1, true])
    await mustSendCells(testnet)
    const swap = 'send deal --payer 0/11=10 --payer 1/11=7 --payee 1/11=10 --payee 0/11=7'
    assert.match((await testnet.run(swap)).output, /^Deal \w{64}: SETTLED in block/m)

    const { supervisor, validators } = await statusOf(testnet, 'steps')
    assert.deepEqual([supervisor?.pid, ...validators.map(({ pid }) => pid)], processes)
    process.kill(validators[2]?.pid ?? assert.fail('no process'), 'SIGKILL')
    await until(
      'a restart',
      async () => (await askSupervisor(testnet, 'steps')).validators[2]?.restarts === 1,
    )
    assert.equal((await statusOf(testnet, 'steps')).validators[2]?.restarts, 1)
    const load = await runMeasured(4, (seconds) => testnet.run(['load', ...gentle(seconds)]))
    assert.equal(load.code, 0, load.errors + load.output)
    assert.equal(testnet.resultIn('out').safety.kind, 'passed')
    const running = await testnet.run(['check'])
    assert.equal(running.code, 0, running.errors + running.output)
    assert.match(
      running.output,
      /shard 1 of generation 1: validators 1\/0, 1\/1, 1\/2, 1\/3 read, heights/,
    )
    assert.match(
      (await testnet.run(['logs', 'steps', '0/2', '--lines', '200'])).output,
      /^\S+Z {2}0\/2 {2}info +ready/m,
    )

    const snapshots = join(
      testnet.home,
      'testnets/steps/*/shard-0/validator-0/data/snapshot/*.state',
    )
    await until('a snapshot', () => globSync(snapshots).length > 0)
    const down = await testnet.run(['down', 'steps', '--check'])
    assert.equal(down.code, 0, down.output)
    assert.match(down.output, /10 processes stopped/)
    assert.match(down.output, /Safety check passed/)
    assert.deepEqual(processes.filter(isAlive), [])
    const folder = join(testnet.home, 'testnets', 'steps')
    assert.ok(statSync(folder).isDirectory())
    const copies = copyAsFromCluster(testnet, join(folder, 'generation-1'))
    const checked = await testnet.run(['check', 'evidence'])
    assert.equal(checked.code, 0, checked.errors + checked.output)
    assert.match(checked.output, /Safety check passed \(validators read 8,/)
    writeFileSync(join(copies[0] ?? assert.fail(), 'format'), '2\n')
    const unknown = await testnet.run(['check', 'evidence'])
    assert.equal(unknown.code, 2, unknown.output)
    assert.match(unknown.errors, /expected format 1/)
    for (const copy of copies.slice(0, 4)) rmSync(copy, { recursive: true })
    const halved = await testnet.run(['check', 'evidence'])
    assert.equal(halved.code, 1, halved.errors)
    assert.match(halved.output, /no folder of this shard was given/)
    await mustMoveSnapshot(testnet, join(folder, 'generation-1'), status)
    assert.equal((await testnet.run(['down', 'steps', '--remove-data'])).code, 0)
    assert.throws(() => statSync(folder), { code: 'ENOENT' })
  })
})

async function mustSendCells(testnet: LocalTestnet): Promise<void> {
  const words = async (...line: string[]) => (await testnet.run(['send', ...line])).output.trim()
  assert.match(await words('get', '--cell', 'note'), /: OK in block \d+ of shard 0, read nothing$/m)
  assert.match(await words('put', '--cell', 'note', '--value', 'one'), /: OK in block \d+/)
  const swap = ['compareAndSet', '--cell', 'note', '--expect', 'one', '--value', '0x00ff']
  assert.match(await words(...swap), /: OK in block/)
  assert.match(await words(...swap), /: CAS_MISMATCH in block/)
  assert.match(await words('get', '--cell', 'note'), /, read 0x00ff$/m)
  const mixed = await testnet.run(['send', 'get', '--value', 'x', '--amount', '1', '--fee', '-1'])
  assert.equal(mixed.code, 2)
  for (const flag of ['amount', 'fee', 'value', 'cell'])
    assert.match(mixed.errors, new RegExp(`--${flag}: expected`))
}

/** The light client, with nothing but what `status` and `send` printed. */
async function mustBeProved(testnet: LocalTestnet, status: string, sent: string): Promise<void> {
  const [hash = '', address = ''] = status.match(/[0-9a-f]{64}/g) ?? []
  const [id = ''] = /[0-9a-f]{64}/.exec(sent) ?? []
  const account = await testnet.run([
    'verify',
    'account',
    address,
    '--genesis',
    hash,
    '--max-age=1h',
  ])
  assert.match(account.output, /: balance \d+\nProved by block \d+ of shard 0/, account.errors)
  const receipt = await testnet.run(['verify', 'transaction', id, '--genesis', hash, '--json', '-'])
  assert.partialDeepStrictEqual(JSON.parse(receipt.output), { kind: 'proved', result: 'OK' })
  const other = await testnet.run(['verify', 'account', address, '--genesis', id])
  assert.match(other.output, /^Not proved \(wrongGenesis\)/)
  assert.deepEqual([account.code, receipt.code, other.code], [0, 0, 1])
}

async function mustMoveSnapshot(
  testnet: LocalTestnet,
  generation: string,
  status: string,
): Promise<void> {
  const [hash = ''] = /[0-9a-f]{64}/.exec(status) ?? []
  const home = join(generation, 'shard-0', 'validator-0')
  const expect = async (words: readonly string[], expected: RegExp) => {
    assert.match(textOf(await testnet.run(['snapshot', ...words])), expected)
  }
  await expect(['export', home, 'state'], /^0 Snapshot of shard 0, epoch \d+/)
  await expect(['verify', 'state', '--genesis', hash], /^0 .*The snapshot is valid/s)
  await expect(['verify', 'state', '--genesis', '0'.repeat(64)], /^1 Not proved \(otherNetwork/)
  await expect(['import', 'state', home], /^2 .*has a log/)
  rmSync(join(home, 'data'), { recursive: true })
  await expect(['import', 'state', join(home, 'data')], /^0 .*Imported into/s)
}

/** Copies the validators' disks to folders named as their claims, as the runbooks do. */
function copyAsFromCluster(testnet: LocalTestnet, generation: string): readonly string[] {
  const evidence = join(testnet.home, 'evidence')
  const genesisFile = join(generation, 'genesis.json')
  cpSync(genesisFile, join(evidence, 'genesis.json'))
  const networkId = computeNetworkId(parseGenesis(readFileSync(genesisFile, 'utf8')))
  return Array.from({ length: 8 }, (_, index) => {
    const shard = Math.floor(index / 4)
    const validator = index % 4
    const claim = `data-${networkId.slice(0, 8)}-steps-g1-shard-${shard}-${validator}`
    const data = join(generation, `shard-${shard}`, `validator-${validator}`, 'data')
    cpSync(data, join(evidence, claim), { recursive: true })
    return join(evidence, claim)
  })
}

test('up --detach that is interrupted while it starts leaves no testnet, and exits with 130', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const up = testnet.start(`up --name ${testnet.name} --shards 1 --mode dense --detach`)
  await up.says(/Starting testnet/)
  up.child.kill('SIGTERM')
  await testnet.expect(up, /^130 /)
  assert.equal(isSupervised(testnet.place, testnet.name), false)
})
