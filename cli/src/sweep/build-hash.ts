import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { isInstalled, PROJECT_ROOT } from '../process/place.ts'

/** The files of a clone that decide what a run does. An edit of a test or a page changes none. */
const SOURCES = ['*/src/**', 'native/*.wasm', 'native/addon/*.node', 'package-lock.json']

/**
 * Hashes the code of this shardnet: the sources of a clone, committed or not, or the files of the
 * installed package.
 */
export function hashBuild(root = PROJECT_ROOT): string {
  const entries = globSync(isInstalled ? '**' : SOURCES, {
    cwd: root,
    exclude: ['node_modules/**'],
    withFileTypes: true,
  })
  const files = entries
    .filter((each) => each.isFile())
    .map((each) => join(each.parentPath, each.name))
  const digest = createHash('sha256')
  for (const file of files.toSorted())
    digest.update(`\0${relative(root, file)}\0`).update(readFileSync(file))
  return digest.digest('hex').slice(0, 16)
}
