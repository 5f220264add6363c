import { resolveProgramPath } from '@shardnet/node/config'
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { LocalPlace } from '@shardnet/operator/local'
import { formatFlagProblem, InputError } from './input-error.ts'

/** Absolute path of the clone, or of the installed package. */
export const PROJECT_ROOT = fileURLToPath(new URL('../../../', import.meta.url))

/** The folders of the manifests that the package ships, by the names that the docs give them. */
const MANIFEST_FOLDERS = new Map([
  ['benchmarks', join(PROJECT_ROOT, 'benchmarks')],
  ['examples', join(PROJECT_ROOT, 'examples')],
])

interface Manifest {
  readonly version: string
  /** The npm workspaces in shardnet's `package.json`. They are absent in the published package. */
  readonly workspaces?: readonly string[]
  /**
   * The Git commit that shardnet's npm package was built from, as its `package.json` records it.
   */
  readonly gitHead?: string
}

const manifest: Manifest = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8'))

/** Whether this is the npm package, which writes nothing into its own folder, and not a clone. */
export const isInstalled = manifest.workspaces === undefined

/** The Git commit that the npm package was built from, if it was recorded. */
export const packagedCommit = manifest.gitHead

/**
 * Resolves a path against the folder in which the user ran the command, which npm leaves. The path
 * may begin with `~/`, which shells do not expand after `--flag=`.
 * @param field is the flag or argument that an error names.
 * @throws {InputError} for a `file://` URL, which would otherwise create a folder named `file:`.
 */
export function resolveUserPath(path: string, field = 'FILE'): string {
  if (path.startsWith('file://'))
    throw new InputError([formatFlagProblem(field, 'a path without file://', JSON.stringify(path))])
  if (path.startsWith('~/')) return join(homedir(), path.slice(2))
  // A path in a script of the user's own project is relative to that script's working directory.
  return resolve((isInstalled ? undefined : process.env['INIT_CWD']) ?? process.cwd(), path)
}

/**
 * Returns the folder of a FILE argument. It is undefined without a file, and for a shipped manifest
 * that has no folder of its own.
 */
export function findManifestFolder(file: string | undefined): string | undefined {
  if (file === undefined) return undefined
  // A shipped manifest has files beside it only if it has a folder of its own.
  const hasFolder = existsSync(resolveUserPath(file)) || file.split('/').length > 2
  return hasFolder ? dirname(locateInputFile(file)) : undefined
}

/**
 * Resolves the path of a file to read. A manifest in `examples/` or `benchmarks/` is the package's
 * own, unless the user has such a file.
 */
export function locateInputFile(file: string, name?: string): string {
  const typed = resolveUserPath(file, name)
  const [, folder = '', own = ''] = /^(\w+)\/((?:[\w-]+\/)?[\w-]+\.yaml)$/.exec(file) ?? []
  const shipped = MANIFEST_FOLDERS.get(folder)
  return shipped === undefined || existsSync(typed) ? typed : join(shipped, own)
}

/**
 * The folder of local testnets (`SHARDNET_HOME`, or `.shardnet` in the clone or else in the user's
 * home), their cache of account tables, and the validator program.
 */
export function resolveLocalPaths(): LocalPlace {
  return {
    home: testnetsHome(),
    cacheFolder: join(findStorageFolder(), '.cache', 'accounts'),
    program: resolveProgramPath('node/src/host/main.ts'),
  }
}

/** The folder of all reports: `reports` in a clone that may be written, else beside testnets. */
export function reportsHome(): string {
  const folder = findStorageFolder()
  // The leading dot keeps the name distinct from any testnet's.
  return join(folder, folder === PROJECT_ROOT ? 'reports' : '.reports')
}

/** The folder with a checksum of each file that `--json` has written. */
export function outputRecordsHome(): string {
  return join(findStorageFolder(), '.cache', 'outputs')
}

function testnetsHome(): string {
  return readHomeOverride() ?? join(isInstalled ? homedir() : PROJECT_ROOT, '.shardnet')
}

function readHomeOverride(): string | undefined {
  const home = process.env['SHARDNET_HOME']
  return home === undefined ? undefined : resolveUserPath(home, 'SHARDNET_HOME')
}

/**
 * Returns the folder that holds reports and account tables: the clone if it is writable, or else
 * the folder of testnets.
 */
function findStorageFolder(): string {
  if (isInstalled) return testnetsHome()
  return mayWrite(PROJECT_ROOT) ? PROJECT_ROOT : (readHomeOverride() ?? PROJECT_ROOT)
}

/** Whether this user may write to a file or folder that exists. */
export function mayWrite(path: string): boolean {
  try {
    accessSync(path, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Returns shardnet's version from package.json. */
export function softwareVersion(): string {
  return manifest.version
}
