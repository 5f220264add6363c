import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GCProfiler } from 'node:v8'
import { BufferCollector } from '../../src/host/validator/buffer-collector.ts'
import { releaseBytes } from '../../src/runtime/release-bytes.ts'

function scavengesIn(work: () => void): number {
  const profiler = new GCProfiler()
  profiler.start()
  work()
  return profiler.stop().statistics.filter(({ gcType }) => gcType === 'Scavenge').length
}

test('this V8 collects young garbage for each half megabyte of batches', () => {
  const collector = new BufferCollector()
  const scavenges = scavengesIn(() => {
    for (let batch = 0; batch < 80; batch++) collector.onBatch(131_072)
  })
  // V8 may add some of its own.
  assert.ok(scavenges >= 20 && scavenges < 40, `${scavenges} collections`)
})

test('a large array is freed, and a part of one, a small or a shared one is not', () => {
  const whole = new Uint8Array(65_536)
  const kept = [whole.subarray(1), Buffer.from('pooled'), new Uint8Array(100)]
  for (const bytes of [...kept, new Uint8Array(new SharedArrayBuffer(65_536))]) {
    releaseBytes(bytes)
    assert.notEqual(bytes.length, 0)
  }
  releaseBytes(whole)
  assert.equal(whole.buffer.detached, true)
  assert.doesNotThrow(() => releaseBytes(whole))
})
