import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { formOf, type Typed, typedIn } from '../docs/console-block.ts'

const ROOT = join(import.meta.dirname, '../../..')
/** A line of a console block that stands for any number of lines. */
const OMISSION = '…'

const home = mkdtempSync(join(tmpdir(), 'shardnet-tutorial-'))
after(() => {
  type('npx shardnet down --all')
  rmSync(home, { recursive: true, force: true })
})

function type(command: string): { readonly status: number | null; readonly stdout: string } {
  const env = { ...process.env, SHARDNET_HOME: join(home, 'testnets') }
  return spawnSync(`${command} 2>&1`, { shell: true, cwd: ROOT, env, encoding: 'utf8' })
}

function commandsOf(path: string): readonly Typed[] {
  const page = readFileSync(join(ROOT, path), 'utf8')
  return page
    .split(/^## /m)
    .filter((section) => section.includes('```console'))
    .flatMap((section) => typedIn(page, section.slice(0, section.indexOf('\n'))))
}

/** The output has the lines that a page shows, in their order, apart from figures. */
function assertShows(output: string, { command, answer }: Typed): void {
  const lines = formOf(output).split('\n')
  let next = 0
  for (const shown of answer.split('\n').filter((line) => line !== OMISSION)) {
    next = lines.indexOf(formOf(shown), next) + 1
    assert.ok(next > 0, `${command} does not print\n${shown}\nbut\n${output}`)
  }
}

test('the commands of the tutorial succeed and print what it shows', () => {
  const commands = commandsOf('docs/tutorial.md')
  assert.ok(commands.length > 5)
  for (const typed of commands) {
    const { status, stdout } = type(typed.command)
    assert.equal(status, 0, `${typed.command}\n${stdout}`)
    assertShows(stdout, typed)
  }
})
