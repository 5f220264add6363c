import { importsOf, resolveRelative } from './imports.ts'
import type { SourceFile } from './source-file.ts'

interface Manifest {
  readonly name: string
  readonly exports?: Readonly<Record<string, string>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
}

/**
 * Files that are imported by path from outside their package: `infra` has an install of its own, in
 * which no workspace is a package, and `tools` is no package.
 */
const SHARED_BY_PATH: ReadonlySet<string> = new Set([
  'infra: dashboards/src/chart/size.ts',
  'infra: load-generator/src/cost/cost.ts',
  'infra: load-generator/src/cost/price-table.ts',
  'infra: node/src/config/evm-budget.ts',
  'infra: operator/src/api/schema/address-range.ts',
  'infra: operator/src/api/schema/kubernetes-cel.ts',
  'infra: operator/src/api/schema/quantity.ts',
  'infra: operator/src/client/server-version.ts',
  'infra: operator/src/crd/index.ts',
  'infra: operator/src/api/schema/structural-schema.ts',
  'infra: operator/src/plan/network/part-memory.ts',
  'infra: operator/src/plan/network/placement.ts',
  'infra: rpc-node/src/size.ts',
  'verification/e2e: tools/recently-used.ts',
  'verification/e2e: tools/release/charts.ts',
  'verification/e2e: tools/release/pack-component.ts',
  'verification/e2e: tools/release/release-folder.ts',
  'verification/e2e: tools/release/settings.ts',
  'verification/e2e: tools/suites/step.ts',
  'verification/e2e: tools/user-cache-folder.ts',
])

/** Code that must not reach other code, however indirectly. The linter sees only direct imports. */
const INDEPENDENT = [
  // Two programs that share code share its mistakes.
  { from: /^audit\/src\//, of: /^(?:protocol\/src\/ledger|node\/src\/host)\// },
  { from: /^node\/src\/(?:client|config)\//, of: /^node\/src\/host\// },
] as const

/**
 * A package depends only on packages before it in the root's `workspaces`. knip fails on an import
 * that `package.json` does not declare, and tests may also use the audit.
 */
export function packageOrderProblems(
  files: readonly SourceFile[],
  workspaces: readonly string[],
): readonly string[] {
  const earlier = new Set<string>()
  return workspaces.flatMap((folder) => {
    const path = `${folder}/package.json`
    const manifest: Manifest = JSON.parse(files.find((file) => file.path === path)?.text ?? '{}')
    const forTests = Object.keys(manifest.devDependencies ?? {})
    const later = [
      ...Object.keys(manifest.dependencies ?? {}),
      ...forTests.filter((name) => name !== '@shardnet/audit'),
    ].filter((name) => name.startsWith('@shardnet/') && !earlier.has(name))
    earlier.add(manifest.name)
    return later.map((name) => `${path}: ${name} is not before it in the root's workspaces`)
  })
}

/** A relative import, or the path of a worker, stays within its package. */
export function packageBoundaryProblems(files: readonly SourceFile[]): readonly string[] {
  const packageOf = (path: string) => /^(?:verification\/)?[^/]+/.exec(path)?.[0]
  // Those tests hold planted imports as texts.
  const code = files.filter(({ path }) => path.endsWith('.ts') && !path.startsWith('tools/test/'))
  return code.flatMap((file) =>
    importsOf(file).flatMap((specifier) => {
      const own = packageOf(file.path)
      const target = resolveRelative(file.path, specifier)
      if (target === undefined || packageOf(target) === own) return []
      if (SHARED_BY_PATH.has(`${own}: ${target}`)) return []
      return [`${file.path}: '${specifier}' leaves the package; import it through its exports`]
    }),
  )
}

/** Follows imports, workers and packages' exports for each rule of `INDEPENDENT`. */
export function independenceProblems(files: readonly SourceFile[]): readonly string[] {
  const byPath = new Map(files.map((file) => [file.path, file]))
  return INDEPENDENT.flatMap(({ from, of }) => {
    const seen = new Set<string>()
    const visit = (path: string, route: readonly string[]): readonly string[] => {
      if (of.test(path)) return [`${route.join(' → ')}: must not reach ${path}`]
      const file = byPath.get(path)
      if (file === undefined || seen.has(path)) return []
      seen.add(path)
      return importsOf(file).flatMap((specifier) => {
        const target = resolveRelative(path, specifier) ?? resolveExport(specifier, byPath)
        return target === undefined ? [] : visit(target, [...route, path])
      })
    }
    return files.flatMap(({ path }) => (from.test(path) ? visit(path, []) : []))
  })
}

/** The file behind `@shardnet/PACKAGE/EXPORT`; undefined for any other specifier. */
function resolveExport(
  specifier: string,
  byPath: ReadonlyMap<string, SourceFile>,
): string | undefined {
  const [, folder, subpath] = /^@shardnet\/([^/]+)(.*)$/.exec(specifier) ?? []
  const manifest = byPath.get(`${folder}/package.json`)
  if (manifest === undefined) return undefined
  const { exports }: Manifest = JSON.parse(manifest.text)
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
