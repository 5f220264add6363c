import { packTar, type TarEntry } from 'modern-tar'
import { readFileSync } from 'node:fs'
import type { ImageFile } from './image-file.ts'

/** A reproducible tar archive: every entry has owner 0 and time 0. */
export function tarOf(files: readonly ImageFile[]): Promise<Uint8Array> {
  return packTar(files.map(entryOf))
}

function entryOf(file: ImageFile): TarEntry {
  const header = { name: file.path, size: 0, uid: 0, gid: 0, mtime: new Date(0) }
  if (file.kind === 'link')
    return { header: { ...header, type: 'symlink', mode: 0o777, linkname: file.target } }
  if (file.kind === 'folder')
    return { header: { ...header, name: `${file.path}/`, type: 'directory', mode: file.mode } }
  const body = 'bytes' in file.content ? file.content.bytes : readFileSync(file.content.from)
  return { header: { ...header, type: 'file', mode: file.mode, size: body.length }, body }
}
