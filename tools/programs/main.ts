import { createHash } from 'node:crypto'
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { projectRoot } from '../run.ts'
import { bundleLocalPrograms } from './local-programs.ts'

/** Processes that run still may load parts of their bundle that no newer one has. */
const KEPT_MS = 30 * 24 * 3_600_000

// Bundles what a testnet on this machine runs into the folder that is given. cli/launch.cjs starts
// this when a source changed: finding the module files of a validator, one by one, takes more
// processor time than all else until it is ready.
const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error('usage: main.ts FOLDER')
const startedMs = Date.now()
const { outputFiles, metafile } = await bundleLocalPrograms(folder)
// Programs last: their parts, whose names follow from their content, are there by then.
const isProgram = (path: string): boolean => dirname(path) !== folder
for (const { path, contents } of [
  ...outputFiles.filter((file) => !isProgram(file.path)),
  ...outputFiles.filter((file) => isProgram(file.path)),
])
  writeWhole(path, contents)
writeWhole(join(folder, 'inputs.json'), JSON.stringify(hashesOf(Object.keys(metafile.inputs))))
for (const name of readdirSync(folder)) {
  const path = join(folder, name)
  const isOld = Date.now() - statSync(path).mtimeMs > KEPT_MS
  if (isOld && !outputFiles.some((file) => file.path === path)) rmSync(path, { recursive: true })
}

/** Of a file that others read at any time they see all or nothing. */
function writeWhole(path: string, contents: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(`${path}.${process.pid}`, contents)
  renameSync(`${path}.${process.pid}`, path)
}

/**
 * SHA-256 of each source by its path; packages stand as the list of what is installed. A source
 * that was saved during the bundling gets none, since the bundle may have its earlier text.
 */
function hashesOf(inputs: readonly string[]): Record<string, string> {
  const own = inputs.filter((path) => /^(?!.*node_modules\/)[^:]+$/.test(path))
  const files = [
    ...own,
    'node_modules/.package-lock.json',
    ...readdirSync(import.meta.dirname).map((name) => `tools/programs/${name}`),
  ]
  return Object.fromEntries(
    files.map((path) => {
      const bytes = readFileSync(join(projectRoot, path))
      const { mtimeMs } = statSync(join(projectRoot, path))
      if (mtimeMs > startedMs && mtimeMs <= Date.now()) return [path, '']
      return [path, createHash('sha256').update(bytes).digest('hex')]
    }),
  )
}
