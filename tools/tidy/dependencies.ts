import { importsOf, resolveRelative } from './imports.ts'
import type { SourceFile } from './source-file.ts'

/**
 * A package depends only on packages before it in the root's `workspaces`. knip fails on an import
 * that `package.json` does not declare, and the linter on a path into another package.
 */
export function packageOrderProblems(
  files: readonly SourceFile[],
  workspaces: readonly string[],
): readonly string[] {
  const earlier = new Set<string>()
  return workspaces.flatMap((folder) => {
    const path = `${folder}/package.json`
    const manifest: { name: string; dependencies?: Record<string, string> } = JSON.parse(
      files.find((file) => file.path === path)?.text ?? '{}',
    )
    const later = Object.keys(manifest.dependencies ?? {}).filter(
      (name) => name.startsWith('@shardnet/') && !earlier.has(name),
    )
    earlier.add(manifest.name)
    return later.map((name) => `${path}: ${name} is not before it in the root's workspaces`)
  })
}

/**
 * The audit checks the ledger, and two programs that share code share its mistakes. So no file that
 * the audit reaches, however indirectly, may be one of the ledger or of the validator's host.
 */
export function auditIndependenceProblems(files: readonly SourceFile[]): readonly string[] {
  const byPath = new Map(files.map((file) => [file.path, file]))
  const importerOf = new Map<string, string>()
  const visit = (path: string, importer: string): void => {
    if (importerOf.has(path)) return
    importerOf.set(path, importer)
    const file = byPath.get(path)
    if (file === undefined) return
    for (const specifier of importsOf(file)) {
      const target = resolveRelative(path, specifier) ?? resolveExport(specifier, byPath)
      if (target !== undefined) visit(target, path)
    }
  }
  for (const { path } of files) if (/^audit\/src\/.*\.ts$/.test(path)) visit(path, path)
  return [...importerOf]
    .filter(([path]) => /^(?:protocol\/src\/ledger|node\/src\/host)\//.test(path))
    .map(([path, importer]) => `${importer}: the audit must share no code with ${path}`)
}

/** The file behind `@shardnet/PACKAGE/EXPORT`; undefined for any other specifier. */
function resolveExport(
  specifier: string,
  byPath: ReadonlyMap<string, SourceFile>,
): string | undefined {
  const [, folder, subpath] = /^@shardnet\/([^/]+)(.*)$/.exec(specifier) ?? []
  const manifest = byPath.get(`${folder}/package.json`)
  if (manifest === undefined) return undefined
  const { exports }: { exports?: Record<string, string> } = JSON.parse(manifest.text)
  return resolveRelative(manifest.path, exports?.[`.${subpath}`] ?? '')
}

/** A file that only re-exports hides where things are defined, so only an `index.ts` does that. */
export function barrelProblems(files: readonly SourceFile[]): readonly string[] {
  return files
    .filter(({ path }) => path.endsWith('.ts') && !path.endsWith('/index.ts'))
    .filter(({ text }) =>
      /^export\s+(?:type\s+)?(?:\*|\{[^}]*\})\s*(?:as\s+\w+\s+)?from\s/m.test(text),
    )
    .map(({ path }) => `${path}: re-exports from another file; only an index.ts does that`)
}
