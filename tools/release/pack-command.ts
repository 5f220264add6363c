import { transform } from 'esbuild'
import { execFile } from 'node:child_process'
import { globSync, readFileSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { promisify } from 'node:util'
import { readLock } from '../image/lock.ts'
import { ADD_ONS, LOADED_AS_FILES, withVersion } from '../programs/bundler.ts'
import { bundleLocalPrograms } from '../programs/local-programs.ts'
import { projectRoot } from '../run.ts'
import { declarationPath, declarationsOf } from './declarations.ts'
import { bundledPackages, NOTICES_FILE, noticesOf } from './notices.ts'
import { commonFields, type PackOptions, writePackage } from './npm-archive.ts'

/**
 * What the programs read while they run, at the same paths as in a clone. A test holds this list
 * against the sources.
 */
const READ_AT_RUN_TIME = [
  'benchmarks/*.yaml',
  'charts/shardnet-monitoring/generated/{alerts,recording-rules}.yaml',
  'examples/*.js',
  'examples/*.yaml',
  'load-generator/src/report/*.{css,js}',
  'native/addon/linux-x64.node',
  'native/evm-rpc.wasm',
  'native/evm.wasm',
  'native/kernel.wasm',
  // lit-html depends on it, and npm fetches no dependency of a bundled package.
  'node_modules/@types/trusted-types/{LICENSE,package.json}',
  'rpc-node/src/page/*.{css,html,js,svg}',
]

/** The contracts that a user's Solidity imports. */
const SOLIDITY = 'contracts/src/*.sol'
/** The projects that the how-tos about contracts and programs work in. */
const PROJECTS = 'examples/{abci,calls,contracts,etcd}/**/*.*'

const LAUNCHER = 'cli/{kubectl-shardnet,node-version,processes,shortcuts}.cjs'

/** What `import … from 'shardnet'` loads. It imports only Node's modules. */
const LIBRARY = 'cli/src/library/launch.ts'

/** The files that the package has as the clone has them, by their paths from the root. */
export function copiedPaths(): readonly string[] {
  const packages = LOADED_AS_FILES.map((name) => `node_modules/${name}/**`)
  const patterns = [...READ_AT_RUN_TIME, SOLIDITY, PROJECTS, LAUNCHER, ...packages]
  return globSync(patterns, { cwd: projectRoot }).filter(
    (path) => !/\.(?:d\.ts|map|md)$/.test(path) && statSync(join(projectRoot, path)).isFile(),
  )
}

/**
 * Writes the npm package `shardnet` into a folder: the command, the kubectl plugin and `launch()`,
 * bundled. Only add-ons are left for npm to fetch, and none needs an install script.
 * @returns the absolute path of `shardnet-VERSION.tgz`.
 */
export async function packCommand(folder: string, options: PackOptions = {}): Promise<string> {
  const common = commonFields(options)
  const [{ outputFiles, metafile }, types, texts, gitHead] = await Promise.all([
    bundleLocalPrograms(join(projectRoot, 'programs'), [withVersion(common.version)]),
    declarationsOf([LIBRARY]),
    outputOf(process.execPath, ['cli/src/fixed-texts.ts']),
    // A folder that is no clone is no reason to refuse a package.
    outputOf('git', ['rev-parse', 'HEAD']).catch(() => undefined),
  ])
  const read = (path: string) => readFileSync(join(projectRoot, path))
  const library = LIBRARY.replace(/\.ts$/, '.js')
  const { code } = await transform(read(LIBRARY), { loader: 'ts', target: 'node26' })
  const inside = LOADED_AS_FILES.map((name) => `node_modules/${name}`)
  const notices = noticesOf([...bundledPackages(metafile), ...inside])
  const files = new Map<string, string | Uint8Array>([
    ...outputFiles.map(({ path, contents }) => [relative(projectRoot, path), contents] as const),
    ...copiedPaths().map((path) => [path, read(path)] as const),
    ['cli/launch.cjs', read('cli/installed.cjs')],
    ['programs/texts.json', texts],
    [library, code],
    ...types.files,
    ['driver.d.ts', read('load-generator/src/drivers/own/api.ts')],
    ['profile.d.ts', profileTypes()],
    ['README.md', read('cli/package-readme.md')],
    [NOTICES_FILE, `${notices}\n${read('native/NOTICES.txt').toString()}`],
  ])
  const lock = readLock()
  const versions = [...ADD_ONS, ...LOADED_AS_FILES].map((name) => [
    name,
    lock[`node_modules/${name}`]?.version,
  ])
  const declarations = `./${declarationPath(LIBRARY)}`
  const manifest = {
    name: options.name ?? 'shardnet',
    ...common,
    bin: { shardnet: 'cli/launch.cjs', 'kubectl-shardnet': 'cli/kubectl-shardnet.cjs' },
    types: declarations,
    exports: {
      '.': { types: declarations, default: `./${library}` },
      './contracts/*': './contracts/*',
      './driver': { types: './driver.d.ts' },
      './package.json': './package.json',
      './profile': { types: './profile.d.ts' },
    },
    dependencies: Object.fromEntries(versions),
    bundleDependencies: LOADED_AS_FILES,
    gitHead,
    shardnet: { image: options.image },
  }
  return writePackage(folder, manifest, files)
}

async function outputOf(program: string, words: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, words, { cwd: projectRoot })).stdout.trim()
}

/** The types of both kinds of a user's profile, as one file without imports. */
function profileTypes(): string {
  return ['own-profile.ts', 'application.ts']
    .map((name) => readFileSync(join(projectRoot, 'load-generator/src/workload/api', name), 'utf8'))
    .join('\n')
    .replace(/^import .*\n/m, '')
}
