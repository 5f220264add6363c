import type { Plugin } from 'esbuild'
import { readFileSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { projectRoot } from '../run.ts'

/** Packages with a binary for each platform. */
export const ADD_ONS = [
  '@chainsafe/blst',
  '@chainsafe/hashtree',
  'classic-level',
  'secp256k1',
  'sodium-native',
] as const

/** Packages of JavaScript that are read or started as files, or loaded on first use. */
export const LOADED_AS_FILES = ['@marcbachmann/cel-js', 'lit-html', 'tinypool', 'uplot'] as const

/** Packages that stay packages. */
export const UNBUNDLED = [...ADD_ONS, ...LOADED_AS_FILES] as const

/** CommonJS packages inside a module ask for Node's own modules by `require`. */
const BANNER =
  "import { createRequire as createRequireOfBundle } from 'node:module';" +
  'const require = createRequireOfBundle(import.meta.url);'

/** Options of esbuild that all our bundles share. */
export const forNode = {
  absWorkingDir: projectRoot,
  bundle: true,
  write: false,
  metafile: true,
  platform: 'node',
  format: 'esm',
  target: 'node26',
  external: UNBUNDLED.flatMap((name) => [name, `${name}/*`]),
  banner: { js: BANNER },
  logLevel: 'error',
} as const

/**
 * Where code finds files once it is bundled, as expressions of JavaScript; paths are those of
 * sources, from the project's root.
 */
export interface Places {
  /** URL of a file that is no program. */
  readonly file: (path: string) => string
  /** URL of the bundle that was made of a program or worker, which ends in `.js`. */
  readonly program: (path: string) => string
}

/** The plugins that all our bundles share. */
export function plugins(programs: readonly string[], places: Places): Plugin[] {
  return [placesStay(programs, places), leanHttp, unusedLeftOut]
}

/** The validator reports the version of its `package.json`: a build can give it another. */
export function withVersion(version: string): Plugin {
  const manifest = resolve(projectRoot, 'node', 'package.json')
  return {
    name: 'with version',
    setup(building) {
      building.onLoad({ filter: /package\.json$/ }, ({ path }) =>
        path === manifest ? { loader: 'json', contents: JSON.stringify({ version }) } : undefined,
      )
    },
  }
}

/** Path of the bundle of a source, from the root of the bundles. */
export function bundledName(path: string): string {
  return path.replace(/\.ts$/, '.js')
}

/** The folder of the innermost package that a file is in; none for our own. */
export function packageOf(path: string): readonly string[] {
  const match = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path)
  return match?.[1] === undefined ? [] : [match[1]]
}

/**
 * Our files find others beside themselves by `import.meta`: that stays the place of the source, not
 * of the bundle.
 */
function placesStay(programs: readonly string[], places: Places): Plugin {
  return {
    name: 'places stay',
    setup(building) {
      building.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const text = readFileSync(path, 'utf8')
        if (!text.includes('import.meta.')) return undefined
        return {
          loader: 'ts',
          contents: moved(text, relative(projectRoot, path), { programs, places }),
        }
      })
    },
  }
}

/** @throws when the source starts a program or worker that is not bundled: it would be missing. */
function moved(
  text: string,
  source: string,
  { programs, places }: { programs: readonly string[]; places: Places },
): string {
  const beside = (name: string) =>
    relative(projectRoot, resolve(projectRoot, dirname(source), name))
  // In one pass: what is put in says `import.meta.url` again, and means the bundle by it.
  return text.replaceAll(
    /new URL\('([^']+\.ts)', import\.meta\.url\)|import\.meta\.resolve\('(\.[^']+)'\)|import\.meta\.url/g,
    (_, started: string | undefined, resolved: string | undefined) => {
      if (resolved !== undefined) return places.file(beside(resolved))
      if (started === undefined) return places.file(source)
      const program = beside(started)
      if (!programs.includes(program))
        throw new Error(`${source} starts ${program}, which is not among the bundled programs`)
      return `new URL(${places.program(program)})`
    },
  )
}

/**
 * An `import` of Node's `http` reads all that it exports, and one of that is a WebSocket, which
 * loads a second client of HTTP: 10 MB and 80 ms of a core in every process, for nobody.
 */
const leanHttp: Plugin = {
  name: 'lean http',
  setup(building) {
    building.onResolve({ filter: /^(?:node:)?http$/ }, ({ kind }) =>
      kind === 'import-statement' ? { path: 'http', namespace: 'built-in' } : undefined,
    )
    building.onLoad({ filter: /.*/, namespace: 'built-in' }, () => ({
      contents: "module.exports = process.getBuiltinModule('node:http')",
    }))
  },
}

/**
 * What packages load for functions of theirs that we do not call: a client of HTTP, and how numbers
 * are written. Without them an operator and a load generator start with an eighth less processor
 * time.
 */
const UNCALLED = [
  { by: '/@kubernetes/client-node/', filter: /^undici$/ },
  {
    by: '/prom-client/index.js',
    filter: /^\.\/lib\/(?:pushgateway|defaultMetrics|cluster|worker)$/,
  },
  { by: '/hdr-histogram-js/', filter: /^\.\/HistogramLogWriter$/ },
]

/**
 * Of Kubernetes' client we read kubeconfigs with one class. It does not say that the classes of its
 * 900 kinds of objects can be left out.
 */
const unusedLeftOut: Plugin = {
  name: 'unused left out',
  setup(building) {
    building.onResolve({ filter: /^\.{1,2}\/.*\.js$/ }, ({ path, importer, resolveDir }) =>
      importer.includes('/@kubernetes/client-node/')
        ? { path: resolve(resolveDir, path), sideEffects: false }
        : undefined,
    )
    for (const { by, filter } of UNCALLED)
      building.onResolve({ filter }, ({ path, importer }) =>
        importer.includes(by) ? { path, namespace: 'uncalled' } : undefined,
      )
    building.onLoad({ filter: /.*/, namespace: 'uncalled' }, () => ({
      contents: 'module.exports = {}',
    }))
  },
}
