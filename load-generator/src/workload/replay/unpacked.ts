import { Gunzip, ZlibError } from 'minizlib'
import { createTextDecoder } from '../../common/text.ts'
import { WorkloadError } from '../../common/workload-error.ts'

/** Opens a file of a workload by the name that the document gives it, and yields its bytes. */
export type OpenFile = (file: string) => Iterable<Uint8Array>

/** Gzip can expand a piece a thousandfold, so the pieces that are unpacked at once are small. */
const PACKED_PIECE_BYTES = 4_096
const GZIP = '1f8b'
/** The first bytes of formats that are not read, in hexadecimal digits. */
const OTHER_FORMATS = {
  '504b0304': 'a zip archive or an Excel workbook',
  d0cf11e0: 'an Excel workbook',
  '50415231': 'a Parquet file',
  '4f626a01': 'an Avro file',
  '28b52ffd': 'a zstd file',
  fd377a58: 'an xz file',
  '425a68': 'a bzip2 file',
  '377abcaf': 'a 7z archive',
}
/** The longest text that is read whole, such as a module or signed transactions. */
const WHOLE_CHARACTERS_MAX = 500 * 2 ** 20

/**
 * Yields the text of a file in pieces, and unpacks it on the way if it is in gzip.
 * @throws {WorkloadError} that names another format, and for a gzip file that is damaged.
 */
export function* readTextPieces(file: string, open: OpenFile): Generator<string> {
  let decoder: ReturnType<typeof createTextDecoder> | null = null
  for (const bytes of unpack(file, open(file))) {
    decoder ??= createTextDecoder(bytes)
    yield decoder.decode(bytes, { stream: true })
  }
  yield decoder?.decode() ?? ''
}

/** Reads the whole text of a file, which may be in gzip. @throws {WorkloadError} */
export function readWholeText(file: string, open: OpenFile): string {
  let text = ''
  for (const piece of readTextPieces(file, open)) {
    if (text.length + piece.length > WHOLE_CHARACTERS_MAX)
      throw new WorkloadError([{ path: file, expected: 'at most 500 MiB of text', got: 'more' }])
    text += piece
  }
  return text
}

function* unpack(file: string, chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  const unpacked: Uint8Array[] = []
  const gunzip = new Gunzip({}).on('data', (bytes) => unpacked.push(bytes))
  let isPacked: boolean | null = null
  try {
    for (const chunk of chunks) {
      isPacked ??= isGzip(file, chunk)
      if (!isPacked) {
        yield chunk
        continue
      }
      for (let at = 0; at < chunk.length; at += PACKED_PIECE_BYTES) {
        gunzip.write(Buffer.from(chunk.subarray(at, at + PACKED_PIECE_BYTES)))
        yield* unpacked.splice(0)
      }
    }
    if (isPacked === true) gunzip.end()
    yield* unpacked
  } catch (error) {
    if (!(error instanceof ZlibError)) throw error
    const got = 'one that is cut off or damaged'
    throw new WorkloadError([{ path: file, expected: 'a whole gzip file', got }])
  } finally {
    gunzip.close()
  }
}

/** @throws {WorkloadError} if the first bytes are those of a format that is not read. */
function isGzip(file: string, first: Uint8Array): boolean {
  const head = Buffer.from(first.subarray(0, 4)).toString('hex')
  const other = Object.entries(OTHER_FORMATS).find(([magic]) => head.startsWith(magic))
  if (other !== undefined)
    throw new WorkloadError([{ path: file, expected: 'text, plain or in gzip', got: other[1] }])
  return head.startsWith(GZIP)
}
