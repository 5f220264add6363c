/**
 * The shared libraries that Node and the add-ons need in an image that has no base. On Debian they
 * come from its packages, for every architecture and by a fixed list, so the bill of materials can
 * name their sources. On another Linux they are the machine's own.
 */

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { keepRecentlyUsed } from '../recently-used.ts'
import { userCacheFolder } from '../user-cache-folder.ts'
import { filledOnce } from './filled-folder.ts'
import { ImageError } from './image-error.ts'
import type { ImageFile } from './image-file.ts'
import type { Platform } from './platform.ts'

/** Which of Debian's source packages something was built from. */
interface DebianSource {
  readonly name: string
  readonly version: string
}

/** A shared library of an image. */
export interface Library {
  readonly file: ImageFile & { readonly kind: 'file' }
  /** Nothing where the machine that it is from is no Debian. */
  readonly source: DebianSource | null
}

/** @param path in the image, without a leading slash. */
function libraryAt(path: string, bytes: Uint8Array, source: DebianSource | null): Library {
  return { file: { kind: 'file', path, mode: 0o755, content: { bytes } }, source }
}

/** The loader is there twice: programs name it by its path, and libraries by its name. */
function loaderPaths({ loader }: Platform, libraryFolder: string): readonly string[] {
  return [loader, `${libraryFolder}/${basename(loader)}`]
}

/**
 * Returns the paths of the libraries that a loader takes for a program, without the loader itself.
 * @param loader the loader's path, followed by its options.
 * @throws {ImageError} when it finds one of them nowhere.
 */
export function listLibraries(loader: readonly string[], program: string): readonly string[] {
  const [command = '', ...options] = loader
  const words = [...options, '--list', program]
  const { status, stdout, stderr, error } = spawnSync(command, words, { encoding: 'utf8' })
  if (status !== 0)
    throw new ImageError(`${basename(program)} cannot be loaded: ${error?.message ?? stderr}`)
  return Array.from(stdout.matchAll(/^\s*[^\s/]+ => (.+) \(0x/gm), ([, path = '']) => path)
}

/**
 * The libraries that these programs load on this machine. Wherever the machine keeps them, in the
 * image they lie beside libc: its loader has no `ld.so.cache` to tell it of other folders.
 */
export function machineLibraries(
  platform: Platform,
  programs: readonly string[],
): readonly Library[] {
  const loader = `/${platform.loader}`
  const paths = [...new Set(programs.flatMap((program) => listLibraries([loader], program)))]
  const libc = paths.find((path) => basename(path) === 'libc.so.6') ?? loader
  const folder = realpathSync(dirname(libc)).slice(1)
  return [
    ...paths.map((path) => libraryAt(`${folder}/${basename(path)}`, readFileSync(path), null)),
    ...loaderPaths(platform, folder).map((path) => libraryAt(path, readFileSync(loader), null)),
  ]
}

/**
 * What Node and the add-ons load besides the loader, by Debian's package. The suite `release` runs
 * them on these files alone.
 */
const LIBRARIES = {
  libatomic1: ['libatomic.so.1'],
  libc6: ['libc.so.6', 'libdl.so.2', 'libm.so.6', 'libpthread.so.0', 'librt.so.1'],
  'libgcc-s1': ['libgcc_s.so.1'],
  'libstdc++6': ['libstdc++.so.6'],
} as const

/** Only Debian's sources have every architecture at one address. */
export function isDebian(): boolean {
  const file = '/etc/os-release'
  return existsSync(file) && /^ID="?debian"?$/m.test(readFileSync(file, 'utf8'))
}

/**
 * The libraries of this machine's Debian release. apt takes them from the machine's sources and
 * checks their signatures, with a state of its own: that needs no root, and changes nothing of the
 * system. They are cached for the day, so that an image has Debian's latest fixes.
 * @throws {ImageError} when apt fails.
 */
export function debianLibraries(platform: Platform): readonly Library[] {
  const kind = `${platform.architecture}-`
  const today = Temporal.Now.plainDateISO('UTC').toString()
  const place = join(userCacheFolder(), 'image', 'debian', kind + today)
  const folder = filledOnce(place, (own) => fetchPackages(platform, own))
  keepRecentlyUsed(folder, kind)
  return Object.entries(LIBRARIES).flatMap(([name, files]) => {
    const source = readSource(name, folder)
    const paths = files.map((file) => `${platform.libraryFolder}/${file}`)
    const loaders = name === 'libc6' ? loaderPaths(platform, platform.libraryFolder) : []
    return [...paths, ...loaders].map((path) =>
      libraryAt(path, readLibrary(join(folder, name), basename(path), platform), source),
    )
  })
}

/** Unpacks each package into a folder of its name, with its control file in `DEBIAN`. */
function fetchPackages(platform: Platform, folder: string): void {
  const state = mkdtempSync(join(tmpdir(), 'shardnet-debian-'))
  try {
    download(Object.keys(LIBRARIES), platform, state)
    for (const archive of readdirSync(state).filter((file) => file.endsWith('.deb'))) {
      const [name = ''] = archive.split('_')
      execFileSync('dpkg-deb', ['--raw-extract', join(state, archive), join(folder, name)])
    }
  } finally {
    rmSync(state, { recursive: true })
  }
}

function download(names: readonly string[], { architecture }: Platform, folder: string): void {
  mkdirSync(join(folder, 'lists', 'partial'), { recursive: true })
  writeFileSync(join(folder, 'status'), '')
  // The machine's hooks look after the system's state, which this is not.
  const hooks = ['Pre-Invoke', 'Post-Invoke', 'Post-Invoke-Success']
  const settings = [
    ...hooks.map((hook) => `#clear APT::Update::${hook};`),
    '#clear APT::Architectures;',
    `APT::Architecture "${architecture}";`,
    'APT::Sandbox::User "root";',
    'Acquire::Languages "none";',
    `Dir::State "${folder}";`,
    `Dir::State::status "${folder}/status";`,
    `Dir::Cache "${folder}";`,
  ]
  writeFileSync(join(folder, 'apt.conf'), `${settings.join('\n')}\n`)
  const aptGet = (...words: readonly string[]) =>
    spawnSync('apt-get', ['-qq', '-c', 'apt.conf', ...words], { cwd: folder, encoding: 'utf8' })
  // A source of a third party may fail or lack the architecture: the download shows what counts.
  const update = aptGet('update')
  const { status, stderr, error } = aptGet('download', ...names)
  if (status === 0) return
  const reason = error?.message ?? `${update.stderr}${stderr}`.trim()
  throw new ImageError(`apt-get cannot fetch Debian's libraries for ${architecture}:\n${reason}`)
}

/** A control file names the version of the source only where it differs from the package's. */
function readSource(name: string, folder: string): DebianSource {
  const control = readFileSync(join(folder, name, 'DEBIAN', 'control'), 'utf8')
  const [, source = name, sourceVersion] = /^Source: (\S+)(?: \((.+)\))?$/m.exec(control) ?? []
  const [, version = ''] = /^Version: (.+)$/m.exec(control) ?? []
  return { name: source, version: sourceVersion ?? version }
}

/** Debian 12 has some of them in /lib, which on a machine is a link to /usr/lib. */
function readLibrary(root: string, name: string, { libraryFolder }: Platform): Buffer {
  const file = join(root, libraryFolder, name)
  return readFileSync(existsSync(file) ? file : join(root, libraryFolder.replace('usr/', ''), name))
}
