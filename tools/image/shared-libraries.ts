/**
 * The shared libraries that Node and the add-ons need in an image that has no base. For this
 * machine's architecture they are the files that `ldd` names. For another one they come from
 * Debian's packages, by a fixed list. Each carries the name of its Debian source if that is known,
 * for the bill of materials. `runtime-files.ts` chooses between the two ways.
 */

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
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

/**
 * The libraries that the loader would take on this machine, each where the loader looks for it. Of
 * the symbols they ask of glibc none is newer than 2.28, so any Debian since 10 serves; the loader
 * here has just proved that this one does.
 */
export function machineLibraries(programs: readonly string[]): readonly Library[] {
  // Node and each add-on name their libraries, mostly the same ones.
  const paths = [...new Set(programs.flatMap(pathsOf))]
  const sources = debianSources(paths.map(realFolder))
  return paths.flatMap((path) => {
    const place = realFolder(path)
    const bytes = readFileSync(path)
    const source = sources.get(place) ?? null
    const library = libraryAt(place.slice(1), bytes, source)
    // The loader's own path is written into programs: it has to be there under that very name.
    const isLoader = path !== place && path.includes('ld-linux')
    return isLoader ? [library, libraryAt(path.slice(1), bytes, source)] : [library]
  })
}

function pathsOf(program: string): readonly string[] {
  const output = execFileSync('ldd', [program], { encoding: 'utf8' })
  if (output.includes('not found'))
    throw new Error(`${program} does not find its libraries on this machine:\n${output}`)
  return [...output.matchAll(/(?:=> |^\s+)(\/\S+) \(0x/gm)].map((match) => match[1] ?? '')
}

/**
 * Debian keeps /lib as a link to /usr/lib. The name of the file stays: it is the one that is asked
 * for.
 */
function realFolder(path: string): string {
  return join(realpathSync(dirname(path)), path.slice(path.lastIndexOf('/') + 1))
}

/** By the path of a file; where there is no Debian, the hash of a library has to do. */
function debianSources(places: readonly string[]): ReadonlyMap<string, DebianSource> {
  // Debian may know a file by the name that it had before /lib became a link.
  const placeByName = new Map(
    places.flatMap((place) => [
      [place.replace(/^\/usr\/lib/, '/lib'), place] as const,
      [place, place] as const,
    ]),
  )
  const found = linesOf('dpkg-query', ['--search', ...placeByName.keys()]).flatMap((line) => {
    const [, owner = '', name = ''] = /^(\S+): (\/\S+)$/.exec(line) ?? []
    const place = placeByName.get(name)
    return place === undefined ? [] : [{ owner, place }]
  })
  if (found.length === 0) return new Map()
  const format = '--showformat=${binary:Package} ${source:Package} ${source:Version}\\n'
  const owners = [...new Set(found.map(({ owner }) => owner))]
  const sources = new Map(
    linesOf('dpkg-query', ['--show', format, ...owners]).map((line) => {
      const [owner = '', name = '', version = ''] = line.split(' ')
      return [owner, { name, version }] as const
    }),
  )
  return new Map(
    found.flatMap(({ owner, place }) => {
      const source = sources.get(owner)
      return source === undefined ? [] : [[place, source] as const]
    }),
  )
}

/** What a program says, if it is there, whatever it did not find. */
function linesOf(program: string, words: readonly string[]): readonly string[] {
  const { stdout } = spawnSync(program, words, { encoding: 'utf8' })
  return (stdout ?? '').split('\n').filter(Boolean)
}

/**
 * What Node and the add-ons load besides the loader, by Debian's package. The suite `release` runs
 * them on these files alone.
 */
const LIBRARIES = {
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
 * The libraries of this machine's Debian release for another architecture. apt takes them from the
 * machine's sources and checks their signatures, with a state of its own: that needs no root, and
 * changes nothing of the system.
 * @throws {ImageError} when apt fails.
 */
export function debianLibraries(platform: Platform): readonly Library[] {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-debian-'))
  try {
    download(Object.keys(LIBRARIES), platform, folder)
    return Object.entries(LIBRARIES).flatMap(([name, files]) => {
      const source = unpack(name, folder)
      const paths = files.map((file) => `${platform.libraryFolder}/${file}`)
      // Programs name the loader by its path, and libraries by its name.
      const loader = [platform.loader, `${platform.libraryFolder}/${basename(platform.loader)}`]
      return [...paths, ...(name === 'libc6' ? loader : [])].map((path) =>
        libraryAt(path, readLibrary(join(folder, name), basename(path), platform), source),
      )
    })
  } finally {
    rmSync(folder, { recursive: true })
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

function unpack(name: string, folder: string): DebianSource {
  const archive = readdirSync(folder).find((file) => file.startsWith(`${name}_`)) ?? name
  const dpkg = (...words: readonly string[]) =>
    execFileSync('dpkg-deb', words, { cwd: folder, encoding: 'utf8' })
  dpkg('--extract', archive, name)
  const shown = dpkg('--show', '--showformat=${source:Package} ${source:Version}', archive)
  const [source = '', version = ''] = shown.split(' ')
  return { name: source, version }
}

/** Debian 12 has some of them in /lib, which on a machine is a link to /usr/lib. */
function readLibrary(root: string, name: string, { libraryFolder }: Platform): Buffer {
  const file = join(root, libraryFolder, name)
  return readFileSync(existsSync(file) ? file : join(root, libraryFolder.replace('usr/', ''), name))
}
