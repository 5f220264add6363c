import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { projectRoot } from '../run.ts'
import { bundleLocalPrograms } from './local-programs.ts'

/** Processes that run still may load parts of their bundle that no newer one has. */
const KEPT_MS = 30 * 24 * 3_600_000
/** What the script of `ls` and `status` depends on besides the sources whose code it has. */
const BEHIND_INSPECTION = /\/index\.ts$|\/inspect\.js$|^tools\/programs\/|^node_modules\//

// Bundles what a testnet on this machine runs into the folder that is given. cli/launch.cjs starts
// this when a source changed: finding the module files of a validator, one by one, takes more
// processor time than all else until it is ready.
const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error('usage: main.ts FOLDER')
const startedMs = readFileTimeMs(folder)
const { outputFiles, metafile } = await bundleLocalPrograms(folder)
// Programs last: their parts, whose names follow from their content, are there by then.
const isProgram = (path: string): boolean => dirname(path) !== folder
for (const { path, contents } of [
  ...outputFiles.filter((file) => !isProgram(file.path)),
  ...outputFiles.filter((file) => isProgram(file.path)),
])
  writeWhole(path, contents)
const texts = { path: join(folder, 'texts.json'), contents: printFixedTexts(folder) }
writeWhole(texts.path, texts.contents)
// Another bundler, which has read other sources, may overwrite these at any time.
const written = [
  ...outputFiles.filter(({ path }) => isProgram(path) && path.endsWith('.js')),
  texts,
]
const inputs = Object.fromEntries([
  ...describeSources(Object.keys(metafile.inputs), folder),
  ...written.map(({ path, contents }) => [
    relative(projectRoot, path),
    { hash: hash('sha256', contents) },
  ]),
])
const inspected = new Set(
  Object.entries(metafile.outputs).flatMap(([path, output]) =>
    /\/inspect-\w+\.js$/.test(path) ? Object.keys(output.inputs) : [],
  ),
)
const inspectionInputs = Object.entries(inputs).filter(
  ([file]) => inspected.has(file) || BEHIND_INSPECTION.test(file),
)
writeWhole(join(folder, 'inputs.json'), JSON.stringify(inputs))
writeWhole(join(folder, 'inspection.json'), JSON.stringify(Object.fromEntries(inspectionInputs)))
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

/** Runs the bundle that prints the fixed texts. If it fails, the command prints its own errors. */
function printFixedTexts(bundles: string): string {
  const program = join(bundles, 'cli', 'src', 'fixed-texts.js')
  const { status, stdout } = spawnSync(process.execPath, [program], { encoding: 'utf8' })
  return status === 0 ? stdout : '{}'
}

/** The present time as the file system tells it, which is coarser than the process's clock. */
function readFileTimeMs(within: string): number {
  const path = join(within, 'clock')
  writeWhole(path, '')
  return statSync(path).ctimeMs
}

/**
 * The SHA-256 of each source by its path, and the stamp by which cli/bundles.cjs knows it unread.
 * Packages stand as the list of what is installed. A source that changed while it was bundled gets
 * neither, so it counts as changed.
 */
function describeSources(read: readonly string[], bundles: string) {
  const files = [
    ...read.filter((path) => /^(?!.*node_modules\/)[^:]+$/.test(path)),
    'node_modules/.package-lock.json',
    ...readdirSync(import.meta.dirname).map((name) => `tools/programs/${name}`),
  ].map((file) => {
    const path = join(projectRoot, file)
    return { file, hash: hash('sha256', readFileSync(path)), stats: statSync(path) }
  })
  const endedMs = readFileTimeMs(bundles)
  return files.map(({ file, stats: { ctimeMs, ino, size }, ...content }) => {
    if (ctimeMs < startedMs) return [file, { ...content, stamp: `${ctimeMs} ${ino} ${size}` }]
    // A time in the future is that of a clock that has been set back since.
    return [file, ctimeMs > endedMs ? content : {}]
  })
}
