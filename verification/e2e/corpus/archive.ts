import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'

/** The folder that has a folder for each release. */
export const CORPUS_FOLDER = join(import.meta.dirname, '..', '..', 'corpus')

const TEXT_FILES = '**/*.{csv,html,json,log,md,txt,xml,yaml}'
/** The logs of validators and of LevelDB, which are binary. */
const BINARY_LOG = /\/\d+\.log$/
const TAR_BYTES_MAX = 2 ** 28
/** The validators of a shard store the same blocks, which a large window finds. */
const COMPRESSION = {
  [constants.ZSTD_c_compressionLevel]: 15,
  [constants.ZSTD_c_windowLog]: 25,
  [constants.ZSTD_c_enableLongDistanceMatching]: 1,
}

/** Unpacks an archive of the corpus into a folder that exists. */
export function unpackArchive(file: string, folder: string): void {
  const input = zstdDecompressSync(readFileSync(file))
  execFileSync('tar', ['-xf', '-', '-C', folder], { input })
}

/**
 * Packs entries of a folder. The paths of this machine are replaced in its text files first.
 * @param paths the absolute paths that the archive must not hold.
 */
export function packArchive(
  folder: string,
  entries: readonly string[],
  paths: readonly string[],
): Uint8Array {
  for (const name of globSync(TEXT_FILES, { cwd: folder })) {
    if (BINARY_LOG.test(name)) continue
    const file = join(folder, name)
    const text = readFileSync(file, 'latin1')
    const cleaned = paths.reduce((rest, path) => rest.replaceAll(path, '/elsewhere'), text)
    if (cleaned !== text) writeFileSync(file, cleaned, 'latin1')
  }
  const flags = ['-cf', '-', '--owner=0', '--group=0', '--numeric-owner', '-C', folder]
  const tar = execFileSync('tar', [...flags, ...entries], { maxBuffer: TAR_BYTES_MAX })
  for (const path of paths) assert.ok(!tar.includes(path), `a binary file holds ${path}`)
  return zstdCompressSync(tar, { params: COMPRESSION })
}
