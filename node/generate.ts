import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { rpcPage } from './rpc-page.ts'
import { statesPage } from './states-page.ts'
import { allVectors, vectorText } from './test/wire/support/all-vectors.ts'

interface GeneratedFile {
  readonly path: string
  readonly content: string
}

/** The files of this package that are made from its code, for `npm run generate`. */
export async function generate(): Promise<readonly GeneratedFile[]> {
  const vectors = Object.entries(allVectors()).map(([name, file]) => ({
    path: `protocol/spec/vectors/${name}`,
    content: vectorText(file),
  }))
  return [
    ...vectors,
    await rewritten('docs/reference/rpc.md', rpcPage),
    await rewritten('docs/reference/states.md', statesPage),
  ]
}

async function rewritten(path: string, rewrite: (page: string) => string): Promise<GeneratedFile> {
  return { path, content: rewrite(await readFile(join(import.meta.dirname, '..', path), 'utf8')) }
}
