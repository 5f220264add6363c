import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { appendFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer as createHttpServer } from 'node:http'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { encodeKnownChunks, KNOWN_BYTES_MAX } from '../../src/client/data-chunks.ts'
import {
  DATA_HEADERS,
  DATA_PATH,
  type DataOffer,
  requestValidatorFiles,
} from '../../src/client/data-copy.ts'
import { connectWithTls } from '../../src/client/data-tls.ts'
import { computeTokenHashes, deriveBearerToken } from '../../src/config/tokens.ts'
import { DataExport } from '../../src/host/rpc/data-export.ts'
import { until } from '../until.ts'
import { startServer, valueOf } from './fixture.ts'

const HOLDER = { generation: 1, shard: 0, validator: 0 }
const HASHES = computeTokenHashes({ admin: 'admin', data: 'data' }, HOLDER)
/** More than the sockets buffer, so that the answer is under way while the test goes on. */
const LARGE = Buffer.alloc(16 * 2 ** 20, 'segment')
const SERVED = {
  'inherited.json': '{}',
  'log/00000003.log': 'older',
  'log/00000004.log': LARGE,
  'log/00000005.log': '',
  'snapshot/00000002.state': 'state',
}
const PRIVATE = ['validator.key', 'link-rules.json', 'log/closed', 'snapshot/new', 'state/CURRENT']

/** Reads an offer's files by name, with the hash in hexadecimal for a chunk that is left out. */
async function download(offer: DataOffer): Promise<Record<string, string>> {
  const files: Record<string, string> = {}
  for (const { name, chunks } of offer.read()) {
    const parts = await Array.fromAsync(chunks, (one) =>
      one.kind === 'omitted' ? one.hash.toString('hex') : one.bytes.toString('latin1'),
    )
    files[name] = parts.join('')
  }
  return files
}

async function listen(context: TestContext, server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  context.after(() => void server.close())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

async function validatorWithFiles(context: TestContext, limits = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'data-export-'))
  context.after(() => rm(folder, { recursive: true, force: true }))
  const data = join(folder, 'data')
  const files = [...Object.entries(SERVED), ...PRIVATE.map((name) => [name, 'no'] as const)]
  for (const [name, content] of files) {
    await mkdir(dirname(join(data, name)), { recursive: true })
    await writeFile(join(data, name), content)
  }
  const running = await startServer(limits, { data: new DataExport(data, HASHES.data) })
  const ask = (shown = deriveBearerToken('data', HOLDER), address = running.address) =>
    requestValidatorFiles({ address, token: shown, method: 'GET', answerMs: 600_000 })
  return { ...running, data, ask }
}

test('a copy has log and snapshots as they were when it was asked for, and nothing else', async (context) => {
  const { api, data, ask, errors } = await validatorWithFiles(context)
  api.height = 7
  const offer = await ask()
  await appendFile(join(data, 'log/00000004.log'), 'later')
  await rm(join(data, 'log/00000003.log'))
  const files = await download(offer)
  assert.deepEqual(Object.keys(files).toSorted(), Object.keys(SERVED))
  for (const [name, content] of Object.entries(SERVED))
    assert.ok(files[name] === content.toString(), name)
  assert.deepEqual([offer.height, errors], [7, []])
})

test('a copy leads to the height that it names, although a commit is written late', async (context) => {
  const { api, data, ask } = await validatorWithFiles(context)
  api.height = 7
  api.syncLog = async () => {
    await appendFile(join(data, 'log/00000005.log'), 'commit 7')
    api.height = 8
  }
  const offer = await ask()
  const last = (await download(offer))['log/00000005.log']
  assert.deepEqual([offer.height, last], [7, 'commit 7'])
})

test('a validator sends the hash in place of a batch that is known, and never of a vote', async (context) => {
  const { data, address } = await validatorWithFiles(context)
  const record = (tag: number, text: string) =>
    `\0\0\0\u0004crc.${String.fromCodePoint(tag)}${text}`
  const records = [record(2, 'old'), record(6, 'yes'), record(2, 'new')]
  const head = `${'h'.repeat(64)}SGRP${'s'.repeat(8)}\0\0\0${String.fromCodePoint(36)}${'c'.repeat(8)}`
  await writeFile(join(data, 'log/00000005.log'), `${head}${records.join('')}torn`)
  const hashes = records.map((one) => hash('sha256', one))
  const known = encodeKnownChunks(hashes.slice(0, 2))
  const token = deriveBearerToken('data', HOLDER)
  const asked = { address, token, method: 'POST', answerMs: 600_000 } as const
  const files = await download(await requestValidatorFiles({ ...asked, known }))
  assert.equal(files['log/00000005.log'], `${head}${hashes[0]}${records[1]}${records[2]}torn`)
  assert.ok(files['log/00000004.log'] === LARGE.toString())
  await assert.rejects(requestValidatorFiles({ ...asked, token: '' }), /no TLS handshake/)
})

test('only its own data token gets the files of a validator, and none if it has no token', async (context) => {
  const { ask, address } = await validatorWithFiles(context)
  const others = [{ generation: 2 }, { shard: 1 }, { validator: 1 }].map((change) =>
    deriveBearerToken('data', { ...HOLDER, ...change }),
  )
  for (const token of ['', HASHES.data, deriveBearerToken('admin', HOLDER), ...others]) {
    await assert.rejects(ask(token), /no TLS handshake with its token/)
    const headers = { authorization: `Bearer ${token}` }
    assert.equal((await fetch(`http://${address}${DATA_PATH}`, { headers })).status, 401)
  }
  await assert.rejects(ask(undefined, (await startServer()).address), /HTTP status 401/)
})

test('a validator serves one copy at a time, the one that was asked for last', async (context) => {
  const { ask, errors } = await validatorWithFiles(context)
  const first = await ask()
  const second = await ask()
  await assert.rejects(download(first))
  await download(second)
  assert.deepEqual(errors, [])
})

test('the traffic of a copy shows neither the token nor a byte of the files', async (context) => {
  const { port, errors } = await validatorWithFiles(context)
  const sent: Buffer[] = []
  const answered: Buffer[] = []
  const relay = createServer((near) => {
    const far = connect(port, '127.0.0.1')
    near.on('data', (bytes: Buffer) => sent.push(bytes)).on('error', () => far.destroy())
    far.on('data', (bytes: Buffer) => answered.push(bytes)).on('error', () => near.destroy())
    near.pipe(far).pipe(near)
  })
  const token = deriveBearerToken('data', HOLDER)
  const asked = { address: await listen(context, relay), token, answerMs: 600_000 }
  const known = Buffer.alloc(KNOWN_BYTES_MAX)
  for (const way of [{ method: 'GET' }, { method: 'POST', known }] as const) {
    const offer = await requestValidatorFiles({ ...asked, ...way })
    assert.ok((await download(offer))['log/00000004.log'] === LARGE.toString())
    offer.close()
  }
  const traffic = Buffer.concat([...sent, ...answered])
  assert.ok(traffic.length > 2 * LARGE.length)
  for (const secret of [token, HASHES.data, 'segmentsegment', '00000003.log'])
    assert.ok(!traffic.includes(secret), secret)
  assert.deepEqual(errors, [])
})

test('the hash of the token opens TLS with an ephemeral key, and no file', async (context) => {
  const { address } = await validatorWithFiles(context)
  const token = deriveBearerToken('data', HOLDER)
  const ask = async (headers: string) => {
    const socket = await connectWithTls(`http://${address}${DATA_PATH}`, token, context.signal)
    assert.ok(socket !== null)
    assert.match(JSON.stringify(socket.getEphemeralKeyInfo()), /"name":"\w+"/)
    socket.write(`GET ${DATA_PATH} HTTP/1.1\r\nHost: a\r\n${headers}\r\n\r\n`)
    const answer = String(await once(socket, 'data'))
    socket.destroy()
    return answer
  }
  assert.match(await ask(`Authorization: Bearer ${HASHES.data}`), /^HTTP\/1.1 401/)
  assert.match(await ask('Connection: upgrade\r\nUpgrade: TLS/1.3'), /^HTTP\/1.1 404/)
})

test('handshakes that never end take the places and timeouts of other connections', async (context) => {
  const stall = async (port: number) => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    socket.write(`GET ${DATA_PATH} HTTP/1.1\r\nConnection: upgrade\r\nUpgrade: TLS/1.3\r\n\r\n`)
    assert.match(String(await once(socket, 'data')), /^HTTP\/1.1 101/)
    return socket
  }
  const { port, ask } = await validatorWithFiles(context, { connectionsMax: 16 })
  const stalled: Socket[] = []
  for (let count = 0; count < 20; count++) stalled.push(await stall(port))
  // Of 16 places six are for HTTP.
  await until('the evictions', () => stalled.filter(({ closed }) => !closed).length <= 6)
  await download(await ask())
  const alone = await stall((await validatorWithFiles(context, { idleTimeoutMs: 200 })).port)
  await until('the timeout', () => alone.closed)
})

test('bytes that are no TLS, and a client that leaves during a copy, end only their connection', async (context) => {
  const { port, ask, errors, metrics } = await validatorWithFiles(context)
  const upgrade = `GET ${DATA_PATH} HTTP/1.1\r\nConnection: upgrade\r\nUpgrade: TLS/1.3\r\n\r\n`
  for (const bytes of [
    'GET / HTTP/1.1\r\n\r\n',
    `\u0016\u0003\u0001\0\u0008${'x'.repeat(99_999)}`,
  ]) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    socket.resume().write(upgrade + bytes)
    await until('the end of the connection', () => socket.closed)
  }
  const left = await ask()
  left.close()
  const series = 'shardnet_rpc_connections{kind="http"}'
  await until('no connection', async () => (await valueOf(metrics, series)) === 0)
  await download(await ask())
  assert.deepEqual(errors, [])
})

test('only a validator that may be of 0.5.0, and answers as one, is sent its token without TLS', async (context) => {
  const shown: unknown[] = []
  const askBehind = async (refusal: string, known: object = { mayLackTls: true }) => {
    const server = createHttpServer(({ headers }, response) => {
      shown.push(headers.authorization)
      const { shard, height, files } = DATA_HEADERS
      response.writeHead(200, { [shard]: 0, [height]: 7, [files]: 'configurations=3' }).end('old')
    }).on('upgrade', (_request, socket) => socket.end(`HTTP/1.1 ${refusal}\r\n\r\n`))
    const address = await listen(context, server)
    return requestValidatorFiles({
      address,
      token: 'mine',
      method: 'GET',
      answerMs: 600_000,
      ...known,
    })
  }
  await assert.rejects(askBehind('404 Not Found\r\nServer: another'), /HTTP status 404/)
  await assert.rejects(askBehind('503 Service Unavailable'), /HTTP status 503/)
  await assert.rejects(askBehind('101 OK\r\nConnection: upgrade\r\nUpgrade: TLS/1.3'), /no TLS/)
  const asOld = '404 Not Found\r\nConnection: close\r\nContent-Length: 0'
  await assert.rejects(askBehind(asOld, {}), /no TLS, although/)
  assert.deepEqual(shown, [])
  const offer = await askBehind(asOld)
  assert.deepEqual([await download(offer), shown], [{ configurations: 'old' }, ['Bearer mine']])
})

test('the safety check of 0.5.0 gets the files without TLS', async (context) => {
  const { address } = await validatorWithFiles(context)
  const headers = { authorization: `Bearer ${deriveBearerToken('data', HOLDER)}` }
  const response = await fetch(`http://${address}${DATA_PATH}`, { headers })
  assert.ok((await response.text()).endsWith('older'))
})
