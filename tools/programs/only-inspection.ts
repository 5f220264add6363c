import type { Plugin } from 'esbuild'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'

/**
 * A constant at the top of a formatted source that is named like a schema, and its value. That ends
 * before the first line which is neither indented nor closes a bracket.
 */
const SCHEMA = /^((?:export )?const [A-Z][a-z]\w* =)(\s.*(?:\n[ )\]}].*)*)/gm
/** The functions that need the large schema of a result: only `--json FILE` may call them. */
const RESULT_READERS = ['describeResultRefusal', 'parseStoredResult']

/**
 * The plugin that keeps the script of `ls` and `status` quick to load. The script lacks every
 * source and schema that it does not use, and all that is imported dynamically. So these commands
 * must reach no dynamic import on this machine.
 */
export const onlyInspection: Plugin = {
  name: 'only inspection',
  setup(building) {
    building.onResolve({ filter: /./ }, ({ path, kind }) =>
      kind === 'dynamic-import' ? { path, external: true } : undefined,
    )
    building.onResolve({ filter: /^\.\.\/result\/stored-result\.ts$/ }, ({ path, resolveDir }) => ({
      path,
      namespace: 'on-call',
      pluginData: resolve(resolveDir, path),
    }))
    building.onLoad({ filter: /./, namespace: 'on-call' }, ({ pluginData: file }) => ({
      resolveDir: import.meta.dirname,
      contents: RESULT_READERS.map(
        (name) => `export const ${name} = (it) => require(${JSON.stringify(file)}).${name}(it)`,
      ).join('\n'),
    }))
    building.onResolve({ filter: /^\.{1,2}\/.*\.ts$/ }, ({ path, namespace, resolveDir }) =>
      namespace === 'file' ? { path: resolve(resolveDir, path), sideEffects: false } : undefined,
    )
    building.onLoad({ filter: /\.ts$/, namespace: 'file' }, ({ path }) => {
      const text = readFileSync(path, 'utf8')
      if (text.includes('import.meta.')) return undefined
      // esbuild cannot know that building a schema has no effect.
      return { loader: 'ts', contents: text.replaceAll(SCHEMA, '$1 /* @__PURE__ */ (() =>$2)()') }
    })
  },
}
