import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { appendFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { encodeKnownChunks } from '../../src/client/data-chunks.ts'
import { type DataOffer, requestValidatorFiles } from '../../src/client/data-copy.ts'
import { computeTokenHashes, deriveBearerToken } from '../../src/config/tokens.ts'
import { DataExport } from '../../src/host/rpc/data-export.ts'
import { startServer } from './fixture.ts'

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

async function validatorWithFiles(context: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'data-export-'))
  context.after(() => rm(folder, { recursive: true, force: true }))
  const data = join(folder, 'data')
  const files = [...Object.entries(SERVED), ...PRIVATE.map((name) => [name, 'no'] as const)]
  for (const [name, content] of files) {
    await mkdir(dirname(join(data, name)), { recursive: true })
    await writeFile(join(data, name), content)
  }
  const running = await startServer({}, { data: new DataExport(data, HASHES.data) })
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
  await assert.rejects(requestValidatorFiles({ ...asked, token: '' }), /HTTP status 401/)
})

test('only its own data token gets the files of a validator, and none if it has no token', async (context) => {
  const { ask } = await validatorWithFiles(context)
  const others = [{ generation: 2 }, { shard: 1 }, { validator: 1 }].map((change) =>
    deriveBearerToken('data', { ...HOLDER, ...change }),
  )
  for (const token of ['', HASHES.data, deriveBearerToken('admin', HOLDER), ...others])
    await assert.rejects(ask(token), /HTTP status 401/)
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
