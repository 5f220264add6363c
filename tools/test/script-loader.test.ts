import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'

const LOADER = new URL('../programs/script-loader.ts', import.meta.url).href

test('a script runs with its own bytecode only: not with that of another, nor with a damaged one', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-script-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const run = (name: string, word: string): string => {
    // All of one length, which is all that V8 compares.
    writeFileSync(join(folder, name), `(async () => console.log('${word}'))`)
    const url = pathToFileURL(join(folder, name)).href
    const code = `import { runScript } from '${LOADER}'; await runScript(new URL('${url}'), 'run')`
    const env = { ...process.env, NODE_COMPILE_CACHE: folder }
    return spawnSync(process.execPath, ['-e', code], { env, encoding: 'utf8' }).stdout.trim()
  }
  assert.equal(run('a.js', 'word1'), 'word1')
  const [file] = globSync(join(folder, '*.bytecode'))
  assert.ok(file !== undefined && statSync(file).size > 0)
  assert.equal(run('a.js', 'word2'), 'word1', 'the bytecode is used')
  assert.equal(run('b.js', 'word2'), 'word2')
  const bytes = readFileSync(file)
  bytes.write('word3', bytes.indexOf('word2'))
  writeFileSync(file, bytes)
  assert.equal(run('b.js', 'word2'), 'word2')
})
