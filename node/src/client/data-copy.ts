import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { systemCodeOf } from '../config/files.ts'
import { type Chunk, createTake, cutFile, decodeChunks } from './data-chunks.ts'
import { connectWithTls } from './data-tls.ts'

/**
 * The HTTP path at which a validator serves its log and snapshots (protocol/spec/log-format.md).
 */
export const DATA_PATH = '/v1/data'
/** The names of the HTTP headers in a validator's response at `DATA_PATH`. */
export const DATA_HEADERS = {
  shard: 'shardnet-shard',
  height: 'shardnet-height',
  files: 'shardnet-files',
} as const

/** Maximum size of the response headers, which may name thousands of segments. */
const HEADER_BYTES_MAX = 131_072
const FILE = /^(log\/\d{8}\.log|snapshot\/\d{8}\.state|inherited\.json|configurations)=(\d{1,12})$/

/**
 * A validator's unverified response to a request for its files. Only its headers have been read.
 */
export interface DataOffer {
  /** The shard in which the validator has its seat. */
  readonly shard: number
  /** The height that the validator offering its files has executed in its shard. */
  readonly height: number
  /** The total size of the log and snapshot files that a validator offers. */
  readonly bytes: number
  /** Whether the validator can leave out known chunks. One of 0.5.0 cannot. */
  readonly canOmit: boolean
  /**
   * Downloads the files, whose chunks have to be read in their order. Reading them throws if the
   * response is cut short, malformed or closed.
   */
  read(): Iterable<{ readonly name: string; readonly chunks: AsyncIterable<Chunk> }>
  /** Closes the connection on which a validator offers its files. */
  close(): void
}

/** The address, token and options of a request for a validator's log and snapshots. */
export interface DataRequest {
  /** The `host:port` of the validator's HTTP server. */
  readonly address: string
  /** The secret token that authorises the download of a validator's log and snapshots. */
  readonly token: string
  /**
   * Whether the validator may be one of 0.5.0, which is sent its token without TLS. Anybody can
   * answer as one, so this has to be known from elsewhere.
   */
  readonly mayLackTls?: boolean
  /** The HTTP method. `HEAD` asks for the headers alone. */
  readonly method: 'GET' | 'HEAD' | 'POST'
  /** With `POST`, the chunks that the validator is to leave out, from `encodeKnownChunks`. */
  readonly known?: Buffer | undefined
  /** Maximum wait for the response headers, in milliseconds. */
  readonly answerMs: number
}

/**
 * Asks a running validator for its log and snapshots, as a crash at this moment would leave them.
 * Reads only the response's headers: download the files with `read`, and `close` the offer.
 * @throws Error with a short message that quotes nothing of the response but its status.
 */
export async function requestValidatorFiles(asked: DataRequest): Promise<DataOffer> {
  const response = await sendDataRequest(asked)
  try {
    if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode}`)
    const height = String(response.headers[DATA_HEADERS.height])
    if (!/^\d{1,15}$/.test(height)) throw new Error('an answer without a height')
    const shard = String(response.headers[DATA_HEADERS.shard])
    const files = parseFileList(String(response.headers[DATA_HEADERS.files]))
    if (!/^\d{1,4}$/.test(shard)) throw new Error('an answer without a shard')
    return {
      shard: Number(shard),
      height: Number(height),
      bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
      canOmit: response.headers.allow?.includes('POST') === true,
      read: () => readFiles(response, files, asked.method === 'POST'),
      close: () => void response.destroy(),
    }
  } catch (error) {
    response.destroy()
    throw error
  }
}

async function sendDataRequest(asked: DataRequest): Promise<IncomingMessage> {
  const { address, token, method, known, answerMs } = asked
  const url = `http://${address}${DATA_PATH}`
  const late = new AbortController()
  const { signal } = late
  using _ = setTimeout(() => late.abort(), answerMs)
  try {
    const secure = await connectWithTls(url, token, signal)
    if (secure === null && asked.mayLackTls !== true)
      throw new Error('no TLS, although its image has it')
    const way = secure === null ? { agent: false } : { createConnection: () => secure }
    const headers = { authorization: `Bearer ${token}` }
    const options = { ...way, method, headers, signal, maxHeaderSize: HEADER_BYTES_MAX }
    // The reader of the body notices there when it breaks off.
    const asking = request(url, options).on('error', () => undefined)
    const [response] = (await once(asking.end(known), 'response', { signal })) as [IncomingMessage]
    return response.on('error', () => undefined)
  } catch (cause) {
    if (signal.aborted) throw new Error(`no answer within ${answerMs / 1_000} s`, { cause })
    const code = systemCodeOf(cause)
    throw code === '' ? cause : new Error(`no answer: ${code}`, { cause })
  }
}

interface ListedFile {
  readonly name: string
  readonly bytes: number
}

function parseFileList(header: string): readonly ListedFile[] {
  return (header === '' ? [] : header.split(',')).map((entry) => {
    const [, name, bytes] = FILE.exec(entry) ?? []
    if (name === undefined) throw new Error('an answer without a list of files')
    return { name, bytes: Number(bytes) }
  })
}

function readFiles(response: IncomingMessage, files: readonly ListedFile[], isFramed: boolean) {
  const take = createTake(response)
  return files.map(({ name, bytes }) => {
    return { name, chunks: isFramed ? decodeChunks(bytes, take) : cutFile(name, bytes, take) }
  })
}
