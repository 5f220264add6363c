import { type FileHandle, open, readdir } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { join, relative } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createTake, cutFile, encodeChunk } from '../../client/data-chunks.ts'
import { DATA_HEADERS } from '../../client/data-copy.ts'
import { nullIfMissing } from '../../config/files.ts'
import { hasToken } from '../../config/tokens.ts'
import { resolveDataPaths } from '../storage/data-folders.ts'

/** Maximum duration of one download, since an open file keeps its disk space after it is pruned. */
const STREAM_MS_MAX = 3_600_000
/** The bytes of a file whose frames are gathered for one write. */
const WRITE_BYTES = 2 ** 18

interface OpenedFile {
  readonly name: string
  readonly handle: FileHandle
  readonly bytes: number
}

/**
 * Serves the log and the snapshots of a running validator to the safety check. It only reads, and
 * for one client at a time: a new request ends the one before.
 */
export class DataExport {
  /** The hash of the data token, in hexadecimal. */
  readonly tokenHash: string
  readonly #dataDirectory: string
  #current: ServerResponse | null = null

  constructor(dataDirectory: string, tokenHash: string) {
    this.#dataDirectory = dataDirectory
    this.tokenHash = tokenHash
  }

  isAllowed({ headers }: IncomingMessage): boolean {
    return hasToken(headers.authorization, this.tokenHash)
  }

  /**
   * Answers an authorised request with the validator's files.
   * @param known the body of a `POST`, which names the chunks to leave out; else null.
   */
  async serve(
    response: ServerResponse,
    { shard, height }: { readonly shard: number; readonly height: number },
    known: Buffer | null,
  ): Promise<void> {
    this.#current?.destroy()
    this.#current = response
    const files: OpenedFile[] = []
    try {
      await this.#openInto(files)
      const bytes = files.reduce((sum, file) => sum + file.bytes, 0)
      if (known === null) response.setHeader('content-length', bytes)
      response.writeHead(200, {
        allow: 'GET, HEAD, POST',
        'content-type': 'application/octet-stream',
        'cache-control': 'no-store',
        [DATA_HEADERS.shard]: shard,
        [DATA_HEADERS.height]: height,
        [DATA_HEADERS.files]: files.map((file) => `${file.name}=${file.bytes}`).join(','),
      })
      const sent = response.req.method === 'HEAD' ? [] : files
      const body = known === null ? streamContents(sent) : streamFrames(sent, known)
      // A client that leaves is no error of the validator, and sees a short answer in any case.
      await pipeline(body, response, { signal: AbortSignal.timeout(STREAM_MS_MAX) }).catch(() =>
        response.destroy(),
      )
    } finally {
      if (this.#current === response) this.#current = null
      await Promise.all(files.map(({ handle }) => handle.close()))
    }
  }

  /**
   * Opens all data files of a download before the first byte is sent, so pruning takes none away.
   * Snapshots come first, because one is written only after the log has its epoch.
   */
  async #openInto(files: OpenedFile[]): Promise<void> {
    const { log, snapshot, inherited, configurations } = resolveDataPaths(this.#dataDirectory)
    const add = async (path: string): Promise<boolean> => {
      const handle = await open(path).catch(nullIfMissing)
      if (handle === null) return false
      const file = { name: relative(this.#dataDirectory, path), handle, bytes: 0 }
      files.push(file)
      file.bytes = (await handle.stat()).size
      return true
    }
    await add(inherited)
    for (const path of await listNewestFirst(snapshot, /^\d{8}\.state$/)) await add(path)
    // Segments are pruned from the oldest on, so those before a missing one would leave a hole.
    for (const path of await listNewestFirst(log, /^\d{8}\.log$/)) if (!(await add(path))) break
    // Last, so that it has every configuration that the log names.
    await add(configurations)
  }
}

async function listNewestFirst(folder: string, pattern: RegExp): Promise<readonly string[]> {
  const all = (await readdir(folder).catch(nullIfMissing)) ?? []
  const names = all.filter((name) => pattern.test(name))
  return names.toSorted((a, b) => b.localeCompare(a)).map((name) => join(folder, name))
}

async function* streamContents(files: readonly OpenedFile[]): AsyncGenerator<Buffer> {
  for (const { handle, bytes } of files)
    if (bytes > 0) yield* handle.createReadStream({ start: 0, end: bytes - 1, autoClose: false })
}

async function* streamFrames(files: readonly OpenedFile[], known: Buffer): AsyncGenerator<Buffer> {
  const take = createTake(streamContents(files))
  for (const { name, bytes } of files) {
    const frames: Buffer[] = []
    let gathered = 0
    for await (const chunk of cutFile(name, bytes, take)) {
      frames.push(...encodeChunk(chunk, known))
      gathered += chunk.bytes.length
      if (gathered < WRITE_BYTES) continue
      yield Buffer.concat(frames.splice(0))
      gathered = 0
    }
    yield Buffer.concat(frames)
  }
}
