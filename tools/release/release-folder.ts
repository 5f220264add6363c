/**
 * A release is one folder of files, which `../release.ts` builds and a later step publishes. This
 * file names them, copies them to `--out`, and writes their `SHA256SUMS`. The user may keep other
 * files in `--out`. If it has a `SHA256SUMS` that names a shardnet image, that list is taken for an
 * earlier release's, and is removed with the files of that release that still match it. Any other
 * file in the way is an error.
 *
 * `settings.ts` checks the version and the names under which a release is published.
 * `pack-command.ts` and `pack-client.ts` make the two npm packages, also for `npm run pack`, and
 * the former lists the files that the installed command reads. They share `npm-archive.ts` for the
 * archive, `declarations.ts` for the types, and `notices.ts` for the licences of bundled code.
 * `pack-component.ts` makes the Pulumi component's package of the command and the charts.
 * `charts.ts` packs the charts with the Helm of `helm.ts`, and writes `install.yaml` and the
 * example manifests. `sbom.ts` lists what the image and the packages contain. The image itself
 * comes from `../image`.
 */

import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, lstatSync, mkdirSync, readFileSync } from 'node:fs'
import { rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CHARTS, EXAMPLES } from './charts.ts'
import { ReleaseError } from './release-error.ts'

const CHECKSUMS = 'SHA256SUMS'

/** The files of a release, besides its checksums. */
export function filesOf(version: string) {
  const named = {
    command: `shardnet-${version}.tgz`,
    client: `shardnet-client-${version}.tgz`,
    component: `shardnet-pulumi-${version}.tgz`,
    image: `shardnet-image-${version}.tar`,
    sbom: `shardnet-${version}.cdx.json`,
  }
  const charts = CHARTS.map((chart) => `${chart}-${version}.tgz`)
  const all = [...Object.values(named), ...charts, 'install.yaml', ...EXAMPLES]
  return { ...named, charts, all: all.sort() }
}

/**
 * The files of an earlier release in a folder that are still as it wrote them.
 * @throws {ReleaseError} when the release of this version would replace any other file.
 */
export function replaceableIn(folder: string, version: string): readonly string[] {
  if (!existsSync(folder)) return []
  if (!statSync(folder).isDirectory())
    throw new ReleaseError(`--out: expected a folder, and ${folder} is none`)
  const entryOf = (name: string) => lstatSync(join(folder, name), { throwIfNoEntry: false })
  const isFile = (name: string) => entryOf(name)?.isFile() === true
  const listed = isFile(CHECKSUMS) ? readFileSync(join(folder, CHECKSUMS), 'utf8') : ''
  const [earlier] = /(?<= shardnet-image-)[\w.-]+(?=\.tar$)/m.exec(listed) ?? []
  const unchanged = (name: string) => isFile(name) && listed.includes(checksumLine(folder, name))
  const ours = earlier === undefined ? [] : [...filesOf(earlier).all.filter(unchanged), CHECKSUMS]
  const others = [...filesOf(version).all, CHECKSUMS].filter(
    (name) => entryOf(name) !== undefined && !ours.includes(name),
  )
  if (others.length === 0) return ours
  throw new ReleaseError(
    `--out: ${folder} has ${others.join(', ')}, which no release wrote or which was changed since: move that away, or name another folder`,
  )
}

/** Puts the files that were built into a folder, with checksums, in place of an earlier release. */
export function deliver(built: string, folder: string, version: string): void {
  const { all } = filesOf(version)
  const checksums = all.map((name) => checksumLine(built, name)).join('')
  for (const name of replaceableIn(folder, version)) rmSync(join(folder, name))
  mkdirSync(folder, { recursive: true })
  // First, so that the next run knows the files of one that was interrupted.
  writeFileSync(join(folder, CHECKSUMS), checksums)
  for (const name of all) copyFileSync(join(built, name), join(folder, name))
}

/** As `sha256sum` writes and reads it. */
function checksumLine(folder: string, name: string): string {
  return `${createHash('sha256')
    .update(readFileSync(join(folder, name)))
    .digest('hex')}  ${name}\n`
}
