import type { Metafile } from 'esbuild'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageOf } from '../programs/bundler.ts'
import { projectRoot } from '../run.ts'

/** Name of the file that `noticesOf` fills. */
export const NOTICES_FILE = 'THIRD-PARTY-NOTICES.txt'

/** The Mozilla Public License asks that users be told where the source code is. */
const INTRODUCTION = `This package contains code of the following packages. The source code of each is
in the npm package of that name and version.`
const LEGAL_FILE = /^(?:licen[cs]e|copying|notice)/i

interface Described {
  readonly name: string
  readonly version: string
  readonly license?: string
  readonly texts: readonly string[]
}

/** Folders of the packages of which a bundle holds code, such as `node_modules/zod`. */
export function bundledPackages({ outputs }: Metafile): readonly string[] {
  const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs))
  const used = inputs.filter(([, { bytesInOutput }]) => bytesInOutput > 0)
  return [...new Set(used.flatMap(([path]) => packageOf(path)))]
}

/**
 * The licence texts of the packages in these folders, each version once.
 * @throws when a package has no text, does not offer our own licence, and shares its licence with
 * no package of its scope.
 */
export function noticesOf(places: readonly string[]): string {
  const packages = places.map(describedAt)
  const notices = [...new Set(packages.map((each) => noticeOf(each, packages)))].sort()
  return `${[INTRODUCTION, ...notices].join('\n\n')}\n`
}

function describedAt(place: string): Described {
  const read = (file: string) => readFileSync(join(projectRoot, place, file), 'utf8')
  const texts = readdirSync(join(projectRoot, place), { withFileTypes: true })
    .filter((entry) => entry.isFile() && LEGAL_FILE.test(entry.name))
    .map((entry) => read(entry.name).replaceAll('\r', '').trim())
  return { ...JSON.parse(read('package.json')), texts }
}

function noticeOf({ name, version, license, texts }: Described, all: readonly Described[]): string {
  const title = `== ${name} ${version}${license === undefined ? '' : ` (${license})`}`
  if (texts.length > 0) return [title, ...texts].join('\n\n')
  if (/^Apache-2\.0(?: OR |$)/.test(license ?? ''))
    return `${title}\n\nUsed under the Apache License 2.0, whose text is in LICENSE.`
  const scope = `${name.split('/')[0]}/`
  const sibling = all.find(
    (other) => other.name.startsWith(scope) && other.license === license && other.texts.length > 0,
  )
  if (license === undefined || sibling === undefined) throw new Error(`${name} has no licence text`)
  return `${title}\n\nThe text of its licence is that of ${sibling.name}.`
}
