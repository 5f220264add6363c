import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { DATA_HEADERS } from '@shardnet/node/data-copy'
import { DataExport } from '@shardnet/node/data-export'
import { must } from '@shardnet/protocol/primitives'
import { readAccountsFrom } from '../../src/audit-files.ts'
import {
  auditRunning,
  auditRunningPiece,
  type RunningInput,
  type ValidatorFolder,
} from '../../src/index.ts'
import { judgeRunningPieces, type RunningPiece } from '../../src/pieces/index.ts'
import { startOf } from './epochs.ts'
import type { FixtureNetwork } from './fixture-network.ts'
import type { FixtureShard } from './fixture-shard.ts'

/** The answer of a validator of 0.5.0 to a request for TLS. */
const NO_TLS = 'HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n'

/** What an honest validator would answer. */
export interface Answer {
  readonly shard: number
  readonly height: number
  readonly files: string
  readonly body: Buffer
}

/** How a validator answers a request. */
export type Conduct = (response: ServerResponse, answer: Answer) => void

/** Sends all files whole, as a validator of 0.5.0 does. */
export const honest: Conduct = (response, answer) => void begin(response, answer).end(answer.body)

/** Sends the headers of an answer. */
export function begin(response: ServerResponse, { shard, height, files }: Answer): ServerResponse {
  response.writeHead(200, {
    [DATA_HEADERS.shard]: shard,
    [DATA_HEADERS.height]: height,
    [DATA_HEADERS.files]: files,
  })
  response.flushHeaders()
  return response
}

export interface ServedOptions extends Pick<RunningInput, 'bytesMax' | 'patience'> {
  /** By `shard/validator` of the newest network; null has no address, and others are real. */
  readonly conducts?: Readonly<Record<string, Conduct | null>>
  /** By shard, what the newest network's validators say that they have executed. */
  readonly heights?: readonly number[]
  readonly serving?: number
  /** The number of first attempts that get addresses at which nobody listens. */
  readonly staleAttempts?: number
  /** Splits the check into so many pieces, which run in turn. */
  readonly pieces?: number
  readonly orderedMs?: number
  /** Gets the size of each answer. */
  readonly onSent?: (bytes: number) => void
  /** Changes the pieces before they are joined. */
  readonly lose?: (pieces: readonly RunningPiece[]) => readonly RunningPiece[]
}

/** Serves the folders of networks, oldest first, as running validators do, and checks them. */
export async function runServed(networks: readonly FixtureNetwork[], options: ServedOptions = {}) {
  const {
    conducts = {},
    heights,
    serving = networks.length,
    staleAttempts = 0,
    pieces: count,
    onSent,
    lose = (pieces) => pieces,
    ...limits
  } = options
  const directory = await mkdtemp(join(tmpdir(), 'audit-'))
  const servers: ReturnType<typeof createServer>[] = []
  const serve = async (folder: ValidatorFolder & { sitsIn?: number }, network: FixtureNetwork) => {
    const { shard, validator, dataDirectory, sitsIn = shard } = folder
    const isNewest = network === networks.at(-1)
    const conduct = isNewest ? conducts[`${shard}/${validator}`] : undefined
    if (conduct === null) return []
    const height = (isNewest ? heights?.[sitsIn] : undefined) ?? network.shard(sitsIn).ledger.height
    const answer = { shard: sitsIn, height, ...filesOf(dataDirectory) }
    const server = createServer((request, response) => {
      if (conduct === undefined) void answerForReal(dataDirectory, response, answer)
      else conduct(response, answer)
      const { socket } = request
      response.on('finish', () => onSent?.(socket.bytesWritten))
    })
    server.on('upgrade', (_request, socket) => socket.on('error', () => undefined).end(NO_TLS))
    servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
    return [{ shard, validator, address, token: 'token', mayLackTls: true }]
  }
  try {
    const generations = await Promise.all(
      networks.map(async (network, at) => {
        const written = await network.write(join(directory, `g${at}`), false)
        const served = await Promise.all(written.validators.map((one) => serve(one, network)))
        const stale = served.flat().map((one) => ({ ...one, address: '127.0.0.1:1' }))
        let attempts = 0
        const listValidators = () => (attempts++ < staleAttempts ? stale : served.flat())
        return { ...written, generation: at + 1, listValidators }
      }),
    )
    const input = {
      generations,
      serving,
      accountsFile: must(generations[0], 'a network').accountsFile,
      folder: join(directory, 'copies'),
      ...limits,
      patience: { reachMs: 0, answerMs: 600_000, copyMs: 600_000, ...limits.patience },
    }
    if (count === undefined) return await auditRunning(input)
    const loadAccounts = readAccountsFrom(input.accountsFile)
    const pieces: RunningPiece[] = []
    for (let index = 0; index < count; index++) {
      const piece = await auditRunningPiece({ ...input, piece: { index, count }, loadAccounts })
      pieces.push(JSON.parse(JSON.stringify(piece)) as RunningPiece)
    }
    return judgeRunningPieces(lose(pieces))
  } finally {
    for (const server of servers) server.close().closeAllConnections()
    await rm(directory, { recursive: true, force: true })
  }
}

async function answerForReal(folder: string, response: ServerResponse, answer: Answer) {
  const known = response.req.method === 'POST' ? await buffer(response.req) : null
  await new DataExport(folder, '').serve(response, answer, known)
}

function filesOf(folder: string): Omit<Answer, 'shard' | 'height'> {
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : []
  const files = names
    .filter((name) => name.includes('.') || name === 'configurations')
    .map((name) => ({ name, bytes: readFileSync(join(folder, name)) }))
  return {
    files: files.map(({ name, bytes }) => `${name}=${bytes.length}`).join(','),
    body: Buffer.concat(files.map(({ bytes }) => bytes)),
  }
}

type Outcome = Awaited<ReturnType<typeof runServed>>

export const factOf = ({ facts }: Outcome, name: string) =>
  facts.find((fact) => fact.name === name)?.value ?? ''

/** Ends a log after so many groups, with the snapshots that it had by then. */
export function endLog(shard: FixtureShard, validator: number, groups: number): void {
  must(shard.logs[validator], 'a log').splice(groups)
  const files = must(shard.snapshots[validator], 'snapshots')
  for (const epoch of files.keys()) if (startOf(shard, validator, epoch) < 0) files.delete(epoch)
}
