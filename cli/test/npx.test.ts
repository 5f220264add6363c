import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

/**
 * An install from git needs a `bin` in the root, for which npx links the clone into its cache. It
 * sets the modes of the commands then, and may run the root's `prepare` script.
 */
test('npx runs the command of the clone offline, and changes nothing in it', (context) => {
  const cache = mkdtempSync(join(tmpdir(), 'shardnet-npx-'))
  context.after(() => rmSync(cache, { recursive: true }))
  const cwd = join(import.meta.dirname, '../..')
  const words = ['status', '--porcelain', 'package.json', 'package-lock.json', 'cli/*.cjs']
  const listChanges = () => execFileSync('git', words, { cwd, encoding: 'utf8' })
  const before = listChanges()
  const said = execFileSync('npx', ['--offline', 'shardnet', '--version'], {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, npm_config_cache: cache },
  })
  assert.match(said, /^\d+\.\d+\.\d+$/m)
  assert.equal(listChanges(), before)
})
