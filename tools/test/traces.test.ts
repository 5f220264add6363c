import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { build } from 'esbuild'

test('the stack trace of a bundle names its sources, and the code of an error of Node', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-traces-'))
  try {
    const traces = join(import.meta.dirname, '..', 'programs', 'traces.ts')
    writeFileSync(
      join(folder, 'broken.ts'),
      `import ${JSON.stringify(traces)}
interface Nothing { readonly of: 'any use' }
export function fail(path: Nothing): void {
  new URL(String(path))
}
try { fail({ of: 'any use' }) } catch (error) { console.log((error as Error).stack) }
function hangUp(): Error { return Object.assign(new Error('gone'), { code: 'ECONNRESET' }) }
console.log(hangUp().stack)
`,
    )
    await build({
      entryPoints: [join(folder, 'broken.ts')],
      outfile: join(folder, 'broken.mjs'),
      bundle: true,
      minifyWhitespace: true,
      platform: 'node',
      format: 'esm',
      sourcemap: 'linked',
    })
    const { stdout } = spawnSync(process.execPath, [join(folder, 'broken.mjs')], {
      encoding: 'utf8',
    })
    assert.match(stdout, /^TypeError \[ERR_INVALID_URL\]: Invalid URL\n/)
    assert.match(stdout, /at fail \(file:.*\/broken\.ts:4:3\)/)
    assert.match(stdout, /at hangUp \(file:.*\/broken\.mjs:/, 'no map is read for a socket')
  } finally {
    rmSync(folder, { recursive: true })
  }
})
