import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { allTypedIn, assertShows } from '../docs/console-block.ts'

const ROOT = join(import.meta.dirname, '../../..')

const home = mkdtempSync(join(tmpdir(), 'shardnet-tutorial-'))
after(() => {
  type('npx shardnet down --all')
  rmSync(home, { recursive: true, force: true })
})

function type(command: string): { readonly status: number | null; readonly stdout: string } {
  const env = { ...process.env, SHARDNET_HOME: join(home, 'testnets') }
  return spawnSync(`${command} 2>&1`, { shell: true, cwd: ROOT, env, encoding: 'utf8' })
}

test('the commands of the tutorial succeed and print what it shows', () => {
  const commands = allTypedIn(readFileSync(join(ROOT, 'docs/tutorial.md'), 'utf8'))
  assert.ok(commands.length > 5)
  for (const typed of commands) {
    const { status, stdout } = type(typed.command)
    assert.equal(status, 0, `${typed.command}\n${stdout}`)
    assertShows(stdout, typed)
  }
})
