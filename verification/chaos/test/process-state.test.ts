import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { stateInStat, stateOfProcess } from '../src/testnet/process-state.ts'

test('the process state is read from the letter after the name in /proc/PID/stat, whatever the name', () => {
  const stat = (letter: string) => `812 (a) T (b) ${letter} 1 812 812 0`
  for (const letter of 'RSDI') assert.equal(stateInStat(stat(letter)), 'running', letter)
  for (const letter of 'Tt') assert.equal(stateInStat(stat(letter)), 'stopped', letter)
  for (const letter of 'ZX') assert.equal(stateInStat(stat(letter)), 'gone', letter)
  assert.equal(stateInStat(null), 'gone')
})

test('a process is seen running, stopped and gone', async () => {
  // It prints a line once it runs. Node has no event for a child that stops, so that is polled.
  const child = spawn(process.execPath, ['-e', 'console.log(1);setInterval(() => {}, 1e6)'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  const { pid } = child
  try {
    await once(child.stdout, 'data')
    assert(pid !== undefined)
    assert.equal(stateOfProcess(pid), 'running')
    child.kill('SIGSTOP')
    while (stateOfProcess(pid) === 'running');
    assert.equal(stateOfProcess(pid), 'stopped')
  } finally {
    child.kill('SIGKILL')
  }
  await once(child, 'exit')
  assert.equal(stateOfProcess(pid), 'gone')
})
