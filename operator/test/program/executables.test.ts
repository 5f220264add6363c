import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { readCpuMs } from '../../src/program/executables.ts'

test(
  'the CPU time of a process includes its children that have ended',
  { skip: process.platform !== 'linux' },
  () => {
    const beforeMs = readCpuMs(process.pid)
    execFileSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 200_000);'])
    assert.ok(readCpuMs(process.pid) - beforeMs >= 190)
  },
)
