import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { PROJECT_ROOT } from '../../src/process/place.ts'

/** The sources below these folders, without their comments. */
export function sourcesIn(...folders: readonly string[]) {
  const paths = globSync(
    folders.map((folder) => `${folder}/**/*.ts`),
    { cwd: PROJECT_ROOT },
  )
  return paths.toSorted().map((path) => {
    const text = readFileSync(join(PROJECT_ROOT, path), 'utf8')
    return { path, code: text.replaceAll(/^\s*\/\*[^]*?\*\/|^\s*\/\/.*$/gm, '') }
  })
}
