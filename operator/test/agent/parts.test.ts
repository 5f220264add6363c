import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, mkdtempDisposableSync, readFileSync } from 'node:fs'
import { readlinkSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { sealFolder, unsealFolder } from '../../src/agent/archive.ts'
import { parseBypasses } from '../../src/agent/bypasses.ts'
import { followAgentAddresses } from '../../src/agent/peer-addresses.ts'
import { advanceProgress, beginProgress } from '../../src/agent/progress.ts'
import { RotatingLog } from '@shardnet/node/rotating-log'
import { createTunnelServer, dialTunnel } from '../../src/agent/tunnel.ts'

const KEY = { key: 'ab', generation: 1 }
const createFolder = () => mkdtempDisposableSync(join(tmpdir(), 'shardnet-agent-'))

test('a setup’s files arrive with their modes and links, and only under their key', async () => {
  using folder = createFolder()
  const from = join(folder.path, 'from')
  const to = join(folder.path, 'to')
  // Without a long window, 100 copies of this genesis would not fit.
  const genesis = randomBytes(150_000)
  for (let validator = 0; validator < 100; validator++) {
    mkdirSync(join(from, `${validator}`, 'empty'), { recursive: true })
    writeFileSync(join(from, `${validator}`, 'genesis'), genesis, { mode: 0o600 })
  }
  symlinkSync('/usr/bin', join(from, 'link'))
  const sealed = sealFolder(from, KEY)
  await assert.rejects(unsealFolder(sealed, to, { ...KEY, generation: 2 }), /do not belong/)
  await unsealFolder(sealed, to, KEY)
  assert.ok(readFileSync(join(to, '99', 'genesis')).equals(genesis))
  assert.equal(statSync(join(to, '99', 'genesis')).mode & 0o777, 0o600)
  assert.ok(statSync(join(to, '99', 'empty')).isDirectory())
  assert.equal(readlinkSync(join(to, 'link')), '/usr/bin')
  writeFileSync(join(from, 'large'), randomBytes(7 * 2 ** 20))
  assert.throws(
    () => sealFolder(from, KEY),
    /setup: expected at most 6 MiB in \$NET when compressed/,
  )
})

test('a log’s offsets mean the same bytes after its start is dropped, and after a restart', async () => {
  using folder = createFolder()
  const file = join(folder.path, 'validator.log')
  const first = new RotatingLog(file, 4)
  for (const text of ['0123', '45', '678', '9']) {
    appendFileSync(file, text)
    await first.rotate()
  }
  for (const log of [first, new RotatingLog(file, 4)]) {
    const read = (from: number, until: number) => {
      const found = log.read(from, until)
      return [found.from, found.bytes.toString()]
    }
    assert.equal(log.bytes, 10)
    assert.deepEqual(
      [read(0, 10), read(5, 7), read(9, 10), read(0, 2)],
      [
        [4, '456789'],
        [5, '56'],
        [9, '9'],
        [4, ''],
      ],
    )
  }
})

test('a standing height counts against a chain only once it has made empty blocks', () => {
  const follow = (blocks: readonly (readonly number[])[]) => {
    let height = 1
    return [[], ...blocks, []].reduce(
      (progress, transactions, second) => {
        height += transactions.length
        return advanceProgress(progress, { height, isSyncing: false, transactions }, second)
      },
      beginProgress(false, 0),
    )
  }
  const onDemand = follow([[0], [5], [0], [], [2, 0]])
  assert.deepEqual([onDemand.progressedMs, onDemand.transactions, onDemand.blocks], [6, 7, 6])
  assert.equal(follow([[0], [0], [0], [], []]).progressedMs, 3)
  const syncing = advanceProgress(
    onDemand,
    { height: 106, isSyncing: true, transactions: [1, 3] },
    9,
  )
  assert.deepEqual([syncing.transactions, syncing.notReady], [207, 'it fetches blocks'])
})

test('a connection to a peer port is a bypass unless it comes from loopback', () => {
  const mapped = '0000000000000000FFFF0000'
  const table = [
    '  sl  local_address rem_address   st',
    '   0: 0100007F:6820 0100007F:A000 01',
    '   1: 0500F40A:6820 0700F40A:A001 01',
    '   2: 0500F40A:2328 0800F40A:A002 01',
    '   3: 00000000:6820 00000000:0000 0A',
    `   4: ${mapped}0100007F:6820 ${mapped}0100007F:A003 01`,
    `   5: ${mapped}0500F40A:6820 ${mapped}0900F40A:A004 01`,
  ]
  assert.deepEqual(parseBypasses(table.join('\n'), [26_656]), ['10.244.0.7', '10.244.0.9'])
})

test('an agent finds peers of other clusters in the address book, and keeps their last address', async () => {
  using folder = createFolder()
  const find = await followAgentAddresses({
    validators: 3,
    peerHost: 'pod-{shard}-{validator}',
    bookFolder: folder.path,
  })
  const publish = async (validator: number, address: string) => {
    const local = [{ shard: 0, start: 0, count: 1 }]
    const exposedValidators = [{ shard: 0, validator, address, rpcPort: 30_009 }]
    const book = JSON.stringify({ format: 1, local, exposedValidators })
    writeFileSync(join(folder.path, 'peers.json'), book)
    await until(address, () => find(validator) === address)
    return [0, 1, 2].map(find)
  }
  const own = 'pod-0-0:9000'
  const first = '203.0.113.1:30001'
  const second = '203.0.113.2:30002'
  assert.deepEqual(await publish(1, first), [own, first, undefined])
  assert.deepEqual(await publish(2, second), [own, first, second])
})

test('silent strangers displace each other, and no caller that has proven the key', async (t) => {
  const key = { key: randomBytes(32).toString('hex'), generation: 1 }
  const server = createTunnelServer(key, 0, (socket) => socket.pipe(socket))
  t.after(() => server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const peer = await dialTunnel(
    key,
    { validator: 0, address: `127.0.0.1:${port}` },
    { kind: 'rpc' },
  )
  const echo = async (text: string) => {
    peer.write(text)
    assert.equal(String((await once(peer, 'data'))[0]), text)
  }
  await echo('before')
  const strangers = []
  for (let count = 0; count < 513; count++) {
    const stranger = connect(port, '127.0.0.1').on('error', () => undefined)
    strangers.push(stranger.resume())
    await once(stranger, 'connect')
  }
  const [first, second] = strangers
  await until('the oldest stranger is dropped', () => first?.destroyed === true)
  assert.equal(second?.destroyed, false)
  await echo('after')
  for (const socket of [peer, ...strangers]) socket.destroy()
})
