import type { SourceFile } from './source-file.ts'

const MANIFEST = /^(?:.+\/package\.json|charts\/[^/]+\/Chart\.yaml)$/
const VERSION = /(?<=^(?: {2}"version"|version|appVersion): ["']?)[\w.+-]+/gm

/** The root's package.json states the version. npm and Helm need a copy in each manifest. */
export function versionProblems(files: readonly SourceFile[]): readonly string[] {
  const wanted = files.find(({ path }) => path === 'package.json')?.text.match(VERSION)?.[0]
  return files
    .filter(({ path }) => MANIFEST.test(path))
    .flatMap(({ path, text }) =>
      (text.match(VERSION) ?? [])
        .filter((version) => version !== wanted)
        .map((version) => `${path}: version ${version} differs from ${wanted} in package.json`),
    )
}
