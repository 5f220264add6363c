import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Flame, flameOfProfile, partsOf } from '../src/profile/flames.ts'
import { pictureOf } from '../src/profile/picture.ts'
import { MAIN_THREAD, threadTimesBetween, threadTimesOf } from '../src/profile/threads.ts'

function nodeOf(id: number, functionName: string, url: string, children: number[] = []) {
  return { id, callFrame: { functionName, url }, children }
}

const profile = {
  nodes: [
    nodeOf(1, '(root)', '', [2, 3]),
    nodeOf(2, '(idle)', ''),
    nodeOf(3, 'read', 'file:///node/src/host/network/frame-reader.ts', [4]),
    nodeOf(4, 'verifyAggregate', 'file:///node/src/client/bls.ts', [5]),
    nodeOf(5, '<native>', ''),
  ],
  startTime: 0,
  samples: [2, 2, 3, 5, 5, 4],
  timeDeltas: [1, 1, 900, 1, 1, 1],
}

function linesOf(flame: Flame, path = ''): readonly string[] {
  const own = `${path}/${flame.name}`
  return [`${own} ${flame.microseconds}`, ...partsOf(flame).flatMap((part) => linesOf(part, own))]
}

test('busy samples divide the time of a thread, each in the area of its innermost known frame', () => {
  assert.deepEqual(linesOf(flameOfProfile(profile, 'main', 40)), [
    '/main 40',
    '/main/BLS 30',
    '/main/BLS/verifyAggregate 30',
    '/main/BLS/verifyAggregate/<native> 20',
    '/main/network 10',
    '/main/network/read 10',
  ])
})

test('the picture has a box of the right width for each part, and a bar for each wait', () => {
  const waits = [{ name: 'fsync', milliseconds: 2 }]
  const picture = pictureOf('title', waits, flameOfProfile(profile, 'main', 40))
  assert.match(picture, /<rect x="900.0" [^>]* width="300.0" [^>]*><title>network 10.0</)
  assert.match(picture, /<title>&lt;native> 20.0</)
  assert.match(picture, />fsync: 2.0 ms</)
})

test('work of the main thread is counted for it', { skip: process.platform !== 'linux' }, () => {
  const first = threadTimesOf([process.pid])
  const before = process.threadCpuUsage()
  while (process.threadCpuUsage(before).user < 50_000) Math.random()
  const times = threadTimesBetween(first, threadTimesOf([process.pid]), 1_000)
  assert.ok((times.get(MAIN_THREAD)?.works ?? 0) > 20)
})
