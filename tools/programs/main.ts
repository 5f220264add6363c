import { build, type Plugin } from 'esbuild'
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
import { dirname, join, relative } from 'node:path'
import { projectRoot } from '../run.ts'
import { bundledName, forNode, plugins } from './bundler.ts'

/**
 * Bundles what a testnet on this machine runs into the folder that is given. cli/launch.cjs starts
 * this when a source changed: finding the module files of a validator, one by one, takes more
 * processor time than all else until it is ready.
 */
const PROGRAMS = [
  'cli/src/main.ts',
  'cli/src/prepare.ts',
  'operator/src/local/main.ts',
  'operator/src/hub/genesis-worker.ts',
  'operator/src/hub/committee-worker.ts',
  'node/src/host/main.ts',
  'node/src/host/signatures/signature-worker.ts',
  'load-generator/src/drivers/shardnet/signing-worker.ts',
] as const
/** Processes that run still may load parts of their bundle that no newer one has. */
const KEPT_MS = 30 * 24 * 3_600_000

/** A map of a file in which nothing has a place. */
const UNMAPPED = `//# sourceMappingURL=data:application/json;base64,${btoa('{"version":3,"sources":[""],"mappings":"A"}')}`

const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error('usage: main.ts FOLDER')
/** All code lies in the folder itself, and what is in folders below only loads it. */
const urlOf = (path: string): string =>
  `new URL(${JSON.stringify(relative(folder, path))}, import.meta.url).href`

/**
 * Stack traces name the sources, also of what fails while it loads. Tinypool finds the tasks of a
 * worker in the default export.
 */
const mapped: Plugin = {
  name: 'mapped',
  setup(building) {
    building.onResolve({ filter: /^program:/ }, ({ path }) => ({ path, namespace: 'program' }))
    building.onLoad({ filter: /.*/, namespace: 'program' }, ({ path }) => ({
      resolveDir: projectRoot,
      contents:
        "import './tools/programs/traces.ts'\n" +
        `export default await import(${JSON.stringify(path.replace('program:', './'))})`,
    }))
  },
}

/**
 * Packages are left out of the maps. Node reads a map as soon as anybody looks at a stack trace,
 * and streams do that when a dial is aborted: with packages it takes a tenth of all that a
 * validator computes until its first block.
 */
const ownMapped: Plugin = {
  name: 'only own sources are mapped',
  setup(building) {
    building.onLoad({ filter: /\/node_modules\/.*\.[cm]?js$/ }, ({ path }) => ({
      loader: 'js',
      contents: `${readFileSync(path, 'utf8')}\n${UNMAPPED}`,
    }))
  },
}

const { outputFiles, metafile } = await build({
  ...forNode,
  entryPoints: PROGRAMS.map((path) => ({
    in: `program:${path}`,
    out: path.replace(/\.ts$/, ''),
  })),
  outdir: folder,
  splitting: true,
  sourcemap: 'linked',
  sourcesContent: false,
  minifyWhitespace: true,
  plugins: [
    mapped,
    ownMapped,
    ...plugins(PROGRAMS, {
      file: (path) => urlOf(join(projectRoot, path)),
      program: (path) => urlOf(join(folder, bundledName(path))),
    }),
  ],
})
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

/** SHA-256 of each source by its path; packages stand as the list of what is installed. */
function hashesOf(inputs: readonly string[]): Record<string, string> {
  const own = inputs.filter((path) => /^(?!.*node_modules\/)[^:]+$/.test(path))
  const files = [
    ...own,
    'node_modules/.package-lock.json',
    relative(projectRoot, import.meta.filename),
  ]
  return Object.fromEntries(
    files.map((path) => {
      const bytes = readFileSync(join(projectRoot, path))
      return [path, createHash('sha256').update(bytes).digest('hex')]
    }),
  )
}
