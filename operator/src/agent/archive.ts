/**
 * The files that a program's setup has made, on their way to the validators. They hold private
 * keys, and travel through a pod's log and ConfigMaps, so they are sealed with the testnet's key.
 */
import { syncFolder, writeFileDurably } from '@shardnet/node/config'
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto'
import { lstatSync, readdirSync, readFileSync, readlinkSync, type Stats } from 'node:fs'
import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { ARCHIVE_BYTES_MAX } from '../api/agent-config.ts'
import { AgentError } from './agent-error.ts'
import type { TunnelKey } from './tunnel.ts'

const FILES_BYTES_MAX = 128 * 2 ** 20
const NONCE_BYTES = 12
const TAG_BYTES = 16
/** Each validator has a copy of the genesis, which only a long window finds again. */
const COMPRESSION = {
  [constants.ZSTD_c_windowLog]: 27,
  [constants.ZSTD_c_enableLongDistanceMatching]: 1,
}

/** A file with its `base64`, a symbolic link with its `target`, or else a folder. */
interface Entry {
  readonly path: string
  readonly mode: number
  readonly base64?: string
  readonly target?: string
}

function deriveArchiveKey({ key, generation }: TunnelKey): Buffer {
  return createHmac('sha256', key).update(`shardnet/archive/${generation}`).digest()
}

/**
 * Compresses and encrypts everything below a folder.
 * @throws {AgentError} if that is too large.
 */
export function sealFolder(folder: string, key: TunnelKey): Buffer {
  const found = listBelow(folder, '')
  const bytes = found.reduce((sum, { stats }) => sum + stats.size, 0)
  refuseAbove(FILES_BYTES_MAX, bytes, '')
  const entries = found.flatMap(({ path, stats }): Entry | [] => {
    const entry = { path, mode: stats.mode & 0o777 }
    if (stats.isSymbolicLink()) return { ...entry, target: readlinkSync(join(folder, path)) }
    if (stats.isFile()) return { ...entry, base64: readFileSync(join(folder, path), 'base64') }
    return stats.isDirectory() ? entry : []
  })
  const packed = zstdCompressSync(JSON.stringify(entries), { params: COMPRESSION })
  const nonce = randomBytes(NONCE_BYTES)
  const cipher = createCipheriv('aes-256-gcm', deriveArchiveKey(key), nonce)
  const sealed = Buffer.concat([nonce, cipher.update(packed), cipher.final(), cipher.getAuthTag()])
  refuseAbove(ARCHIVE_BYTES_MAX, sealed.length, ' when compressed')
  return sealed
}

/**
 * Writes the files of {@link sealFolder} durably into an empty folder.
 * @throws {AgentError} if they were sealed with another key, or changed.
 */
export async function unsealFolder(sealed: Buffer, folder: string, key: TunnelKey): Promise<void> {
  const entries = JSON.parse(zstdDecompressSync(decrypt(sealed, key)).toString()) as Entry[]
  await mkdir(folder, { recursive: true })
  const folders = [folder]
  for (const { path, mode, base64, target } of entries) {
    const place = join(folder, path)
    if (target !== undefined) await symlink(target, place)
    else if (base64 !== undefined)
      await writeFileDurably(place, Buffer.from(base64, 'base64'), mode)
    else {
      await mkdir(place, { mode: mode | 0o700 })
      folders.push(place)
    }
  }
  for (const each of folders) await syncFolder(each)
}

function decrypt(sealed: Buffer, key: TunnelKey): Buffer {
  try {
    const nonce = sealed.subarray(0, NONCE_BYTES)
    const cipher = createDecipheriv('aes-256-gcm', deriveArchiveKey(key), nonce)
    cipher.setAuthTag(sealed.subarray(-TAG_BYTES))
    return Buffer.concat([cipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()])
  } catch {
    throw new AgentError('The files of the setup do not belong to the Secret of this testnet.')
  }
}

/** Lists a folder's contents, each folder before its own, and follows no link. */
function listBelow(root: string, folder: string): { path: string; stats: Stats }[] {
  return readdirSync(join(root, folder)).flatMap((name) => {
    const path = join(folder, name)
    const stats = lstatSync(join(root, path))
    return [{ path, stats }, ...(stats.isDirectory() ? listBelow(root, path) : [])]
  })
}

function refuseAbove(bytesMax: number, bytes: number, when: string): void {
  if (bytes <= bytesMax) return
  const got = `${(bytes / 2 ** 20).toFixed(1)} MiB`
  throw new AgentError(
    `spec.program.setup: expected at most ${bytesMax / 2 ** 20} MiB in $NET${when}, got ${got}. Put large files into the image.`,
  )
}
