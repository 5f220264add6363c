/**
 * Bundles programs that run on a user's machine, such as the command, the validator and the RPC
 * node. Node can run the sources as they are, but it then has to find and compile their files one
 * by one, in each process of a testnet. In a clone, `cli/bundles.cjs` renews outdated bundles with
 * `main.ts` before a command uses them, and the sources run if that fails.
 * `../release/pack-command.ts` bundles the same programs for the npm package. A program or worker
 * of ours that they start has to be listed in `PROGRAMS`.
 *
 * The programs are modules that share their common parts, except for the validator, which starts
 * many times at once. It is one script, so that `script-loader.ts` can keep its bytecode from a
 * process that has already executed a block. So is the program of `ls` and `status`, whose time is
 * nearly all loading.
 *
 * Bundled code must behave as its sources do. `bundler.ts`, which the image uses too, names the
 * packages that stay outside, and rewrites the places where a source finds a file or a worker
 * beside itself. `traces.ts` makes stack traces name the sources.
 */

import { build, type Plugin } from 'esbuild'
import { readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { projectRoot } from '../run.ts'
import { bundledName, forNode, plugins, UNBUNDLED } from './bundler.ts'
import { onlyInspection } from './only-inspection.ts'

const VALIDATOR = 'node/src/host/main.ts'
const INSPECTION = 'cli/src/inspect.ts'
const SCRIPTS = new Set<string>([VALIDATOR, INSPECTION])

/** The command line, and the programs and workers that it starts. */
export const PROGRAMS = [
  'cli/src/main.ts',
  'cli/src/fixed-texts.ts',
  INSPECTION,
  'cli/src/prepare.ts',
  'cli/src/library/host.ts',
  'operator/src/local/main.ts',
  'operator/src/program/host.ts',
  'operator/src/program/agent.ts',
  'rpc-node/src/main.ts',
  'rpc-node/src/evm/chain-worker.ts',
  'operator/src/hub/keys/genesis-worker.ts',
  VALIDATOR,
  'node/src/host/crypto/signature-worker.ts',
  'audit/src/checks/signature-worker.ts',
  'load-generator/src/drivers/shardnet/signing-worker.ts',
  'load-generator/src/drivers/own/driver-worker.ts',
  'model/src/worker.ts',
] as const

/** A map of a file in which nothing has a place. */
const UNMAPPED = `//# sourceMappingURL=data:application/json;base64,${btoa('{"version":3,"sources":[""],"mappings":"A"}')}`

/**
 * Stack traces name the sources, also of what fails while it loads. Tinypool finds the tasks of a
 * worker in the default export; a script can have none.
 */
const mapped: Plugin = {
  name: 'mapped',
  setup(building) {
    building.onResolve({ filter: /^program:/ }, ({ path }) => ({ path, namespace: 'program' }))
    building.onLoad({ filter: /.*/, namespace: 'program' }, ({ path }) => ({
      resolveDir: projectRoot,
      contents: "import './tools/programs/traces.ts'\n" + writeImport(path.replace('program:', '')),
    }))
  },
}

function writeImport(program: string): string {
  const path = JSON.stringify(`./${program}`)
  // esbuild leaves out few of the modules that a dynamic import reaches.
  if (program === INSPECTION) return `import ${path}`
  return `${SCRIPTS.has(program) ? '' : 'export default '}await import(${path})`
}

/**
 * Packages are left out of the maps. Node reads a map as soon as anybody looks at a stack trace,
 * and streams do that when a dial is aborted: with packages it takes a tenth of all that a
 * validator computes until its first block.
 */
const ownMapped: Plugin = {
  name: 'only own sources are mapped',
  setup(building) {
    building.onLoad({ filter: /\/node_modules\/.*\.[cm]?js$/ }, ({ path }) => ({
      loader: 'js',
      contents: `${readFileSync(path, 'utf8')}\n${UNMAPPED}`,
    }))
  },
}

/** Modules of Node that packages load for functions which a validator does not call. */
const LOADED_ON_USE = /^(?:node:)?(?:https|tls)$/

/**
 * A script has no `import`: what is not bundled comes from the `require` that it is given.
 * @param isLazy whether each such module is loaded only when one of its exports is used.
 */
const createRequired = (isLazy: boolean): Plugin => ({
  name: 'required',
  setup(building) {
    building.onResolve({ filter: /^[^./]/ }, ({ path, kind, namespace }) => {
      if (namespace === 'required') return { path, external: true }
      const isOutside =
        isBuiltin(path) || UNBUNDLED.some((name) => `${path}/`.startsWith(`${name}/`))
      const isWrapped = kind === 'require-call' ? LOADED_ON_USE.test(path) : isOutside
      return isWrapped ? { path, namespace: 'required', suffix: `?${kind}` } : undefined
    })
    building.onLoad({ filter: /.*/, namespace: 'required' }, ({ path, suffix }) => {
      const module = `require(${JSON.stringify(path)})`
      // An import copies the own properties of what it gets, and keeps its prototype.
      const onUse = `Object.create(new Proxy({}, { get: (_, name) => ${module}[name] }))`
      const isOnUse = isLazy || suffix === '?require-call'
      return { contents: `module.exports = ${isOnUse ? onUse : module}` }
    })
  },
})

/**
 * Bundles `PROGRAMS`, and writes nothing. They share their parts, but for the scripts, whose
 * bytecode `runScript` keeps.
 * @param folder where the bundles will lie: they find other files by their paths from there.
 */
export async function bundleLocalPrograms(folder: string, more: readonly Plugin[] = []) {
  const bundles = await Promise.all([
    bundleModules(folder, more),
    bundleScript(VALIDATOR, 'validator', folder, more),
    bundleScript(INSPECTION, 'inspect', folder, [...more, onlyInspection]),
  ])
  return {
    outputFiles: bundles.flatMap(({ outputFiles }) => outputFiles),
    metafile: {
      inputs: Object.fromEntries(bundles.flatMap((each) => Object.entries(each.metafile.inputs))),
      outputs: Object.fromEntries(bundles.flatMap((each) => Object.entries(each.metafile.outputs))),
    },
  }
}

function bundleModules(folder: string, more: readonly Plugin[]) {
  return build({
    ...optionsOf(folder, more),
    entryPoints: PROGRAMS.filter((path) => !SCRIPTS.has(path)).map((path) => ({
      in: `program:${path}`,
      out: path.replace(/\.ts$/, ''),
    })),
    splitting: true,
  })
}

/** Bundles a program as one script, and a module at the program's own path that runs it. */
async function bundleScript(source: string, name: string, folder: string, more: readonly Plugin[]) {
  const { outputFiles, metafile } = await build({
    ...optionsOf(folder, [...more, createRequired(source === INSPECTION)]),
    entryPoints: [{ in: `program:${source}`, out: name }],
    entryNames: '[name]-[hash]',
    banner: { js: "(async function (require, urlOfScript) { 'use strict';" },
    footer: { js: '})' },
    // A script has no `import.meta`. Only the report resolves a file, and no script renders one.
    define: { 'import.meta.url': 'urlOfScript', 'import.meta.resolve': 'require.resolve' },
  })
  const path = outputFiles.find((file) => file.path.endsWith('.js'))?.path
  if (path === undefined) throw new Error(`no script was made of ${source}`)
  const outfile = join(folder, bundledName(source))
  const url = `new URL(${JSON.stringify(relative(dirname(outfile), path))}, import.meta.url)`
  const contents = `import { runScript } from './script-loader.ts'
    await runScript(${url}, process.argv[2])`
  const stdin = { contents, resolveDir: import.meta.dirname }
  const loader = await build({ ...forNode, banner: {}, stdin, outfile })
  return { outputFiles: [...outputFiles, ...loader.outputFiles], metafile }
}

function optionsOf(folder: string, more: readonly Plugin[]) {
  // All code lies in the folder itself, and what is in folders below only loads it.
  const urlOf = (path: string): string =>
    `new URL(${JSON.stringify(relative(folder, path))}, import.meta.url).href`
  return {
    ...forNode,
    outdir: folder,
    sourcemap: 'linked' as const,
    sourcesContent: false,
    minifyWhitespace: true,
    plugins: [
      ...more,
      mapped,
      ownMapped,
      ...plugins(PROGRAMS, {
        file: (path) => urlOf(join(projectRoot, path)),
        program: (path) => urlOf(join(folder, bundledName(path))),
      }),
    ],
  }
}
