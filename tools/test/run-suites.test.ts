import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import type { Due } from '../gate/plan.ts'
import { runSuites, type Outcome } from '../gate/run-suites.ts'

/** A suite that is this shell script. */
function dueOf(name: string, script: string, isBackground = false): Due {
  const command = ['sh', '-c', script] as const
  return { suite: { name, command, ignores: null, isBackground }, key: '', reason: 'asked for' }
}

async function run(context: TestContext, due: readonly Due[]) {
  const root = mkdtempSync(join(tmpdir(), 'shardnet-suites-'))
  context.after(() => rmSync(root, { recursive: true }))
  const outcomes = new Map<string, Outcome>()
  let output = ''
  const stop = new AbortController()
  await runSuites(due, {
    root,
    interruption: stop.signal,
    print: (text) => {
      output += text
      if (output.includes('interrupt me')) stop.abort('SIGTERM')
    },
    onOutcome: (outcome) => outcomes.set(outcome.due.suite.name, outcome),
  })
  return { outcomes, output }
}

/** Both ends of a named pipe wait for each other, so neither suite ends unless both run. */
const PIPE = 'mkfifo pipe 2>/dev/null;'

test('a background suite runs beside the others at the lowest priority', async (context) => {
  const { output } = await run(context, [
    dueOf('seeds', `${PIPE} echo early; cat pipe; echo "priority $(nice)"`, true),
    dueOf('pods', `${PIPE} echo >pipe`),
    dueOf('page', 'echo late'),
  ])
  assert.match(output, /==== pods[^]*\nlate\n[^]*==== seeds \(asked for\)\nearly\n\npriority 19\n/)
})

test('a suite fails by its exit code or by testing nothing, in either lane', async (context) => {
  const { outcomes } = await run(context, [
    dueOf('seeds', 'echo seed 7 breaks I1; exit 1', true),
    dueOf('empty', 'echo 0 passed, 0 failed'),
    dueOf('good', 'echo 3 passed, 0 failed'),
  ])
  const countsOf = (name: string) => [outcomes.get(name)?.passed, outcomes.get(name)?.failed]
  assert.deepEqual(['seeds', 'empty', 'good'].map(countsOf), [
    [0, 1],
    [0, 1],
    [3, 0],
  ])
  assert.equal(outcomes.get('seeds')?.reasons, 'seed 7 breaks I1')
})

test('a signal ends both lanes, and what it cut off has no outcome', async (context) => {
  const { outcomes } = await run(context, [
    dueOf('seeds', `${PIPE} echo >pipe; exec tail -f /dev/null`, true),
    dueOf('pods', `${PIPE} cat pipe; echo interrupt me; exec tail -f /dev/null`),
    dueOf('page', 'true'),
  ])
  assert.deepEqual([...outcomes.keys()], [])
})
