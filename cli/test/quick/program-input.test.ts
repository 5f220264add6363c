import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { type DocumentFlags, readRunDocuments } from '../../src/arguments/flags.ts'
import { PROJECT_ROOT } from '../../src/process/place.ts'
import { resolveReportFiles, writeFaultsFile } from '../../src/results/results.ts'

const EXAMPLE = join(PROJECT_ROOT, 'examples', 'cometbft.yaml')

const REFUSED: readonly (readonly [DocumentFlags | string, RegExp])[] = [
  [{ shards: '2' }, /spec\.shards: expected 1 with program/],
  [{ validators: '129' }, /at most 128 with program/],
  [{ evm: true }, /spec\.genesis: expected none with program/],
  [{ simulate: true }, /--simulate: expected none with spec\.program/],
  [{ cluster: true }, /spec\.program\.image: expected the image/],
  [{ cluster: true, set: ['program.image=a', 'program.twins=1'] }, /twins: expected none in a/],
  ['storage.size=9Gi', /spec\.storage: expected none with program/],
  [{ crossShard: '10%' }, /spec\.workload: .*program\.chain\.profile/],
  ['protocol.batchAgeMs=77', /spec\.protocol: expected none with program/],
  ['faults=[{action: loss, share: 5%, for: 1s}]', /faults\[0\]\.action: expected delay/],
  ['faults=[{action: kill, selector: {role: Proposer}}]', /selector\.role: expected validators/],
  ['placement.clusters=[{name: lab}]', /spec\.placement\.clusters: expected none with program/],
  ['suspend=true', /spec\.suspend: expected none with program/],
  [{ duration: '20s' }, /faults\[0\]\.at: expected a time before the load ends at 20s/],
  [
    { search: true, set: ['faults=[]', 'program.chain.profile=none'] },
    /program\.chain\.profile: expected one that sends something/,
  ],
  ['program.ports.step=1', /26657 for validators 0 and 1/],
  ['program.ports.rpc=65530', /65540 for validator 1/],
  ['program.twins=4', /twins: expected indexes below 4/],
  [
    'program.env.INDEX=a',
    /program.env: expected names without =, and neither INDEX nor DIR, got INDEX/,
  ],
  ['program.catchUp=0s', /catchUp: expected a time above 0/],
  ['program.metrics.port=65530', /metrics.port: expected ports up to 65535/],
  ['program.twins=1,2,3', /two honest validators/],
  ['program.upgrades=[{validators: [0], at: 2m, env: {}}]', /before the load ends at 60s/],
  ['program.upgrades=[{validators: [0], env: {}}]', /either at or atHeight, got neither/],
  ['program.upgrades=[{validators: [0], at: 1s, atHeight: 9, env: {}}]', /got both/],
  ['program.chain.finality=safe', /spec\.program\.chain\.finality: expected no value/],
  [{ randomFaults: '30s' }, /--random-faults: expected a load of at least 65s/],
  [{ randomFaults: '20' }, /--random-faults: expected the time from one fault to the next/],
  [{ randomFaults: '1s', duration: '5m' }, /at most 100 faults/],
]

test('what a program cannot do, or would ignore, is refused before a script runs', () => {
  readRunDocuments(EXAMPLE, {})
  for (const [given, message] of REFUSED)
    assert.throws(
      () => readRunDocuments(EXAMPLE, typeof given === 'string' ? { set: [given] } : given),
      message,
    )
})

test('the file of drawn faults gives the same run again', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-faults-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const drawn = readRunDocuments(undefined, { randomFaults: '10s', duration: '2m' })
  assert.equal(drawn.loadTest.spec.faults.length, 8)
  const file = await writeFaultsFile(resolveReportFiles(folder), drawn.loadTest.spec.faults)
  assert.deepEqual(readRunDocuments(undefined, { set: [`faults=@${file}`], duration: '2m' }), drawn)
})
