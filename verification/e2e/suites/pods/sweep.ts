import { LoadResult } from '@shardnet/load-generator'
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { NAMESPACE, type PodFixture, SLOW } from './pod-fixture.ts'

const SWEEP = 'sweep sweep.json --duration 20s'

/** Sweeps two rates in a namespace without testnets, and checks that none is left. */
export async function sweepTwoPoints(fixture: PodFixture): Promise<void> {
  const spec = { shards: 1, protocol: SLOW }
  const testnet = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'a' } }
  await writeFile(join(fixture.folder, 'sweep.json'), JSON.stringify({ ...testnet, spec }))
  const line = `${SWEEP} --cluster -n ${NAMESPACE} --set storage.size=1Gi --out sweep --vary`
  const refused = await fixture.shardnet(...`${line} regions=off,aws-us-east-1`.split(' '))
  assert.equal(refused.code, 2, refused.text)
  assert.doesNotMatch(refused.text, /was created/)
  const { code, text } = await fixture.shardnet(...`${line} rate=10,20`.split(' '))
  assert.equal(code, 0, text)
  const csv = await readFile(join(fixture.folder, 'sweep/sweep.csv'), 'utf8')
  assert.match(csv, /\n10,1,\d+,cluster,passed,.*\n20,1,\d+,cluster,passed,/)
  assert.equal(await fixture.kubectl('get', 'testnets,loadtests,statefulsets', '-o', 'name'), '')
}

/** Runs the last LoadTest of `sweepTwoPoints` on the other two backends, and compares all three. */
export async function loadOnAllBackends(fixture: PodFixture): Promise<void> {
  for (const flags of ['--out local', '--out model --simulate']) {
    const { code, text } = await fixture.shardnet(...`${SWEEP} --vary rate=20 ${flags}`.split(' '))
    assert.equal(code, 0, text)
  }
  const [inCluster, local, simulated] = ['sweep', 'local', 'model'].map((out) => {
    const [file = ''] = globSync(join(fixture.folder, out, 'runs/20-*/result.json'))
    const result = LoadResult.parse(JSON.parse(readFileSync(file, 'utf8')))
    const { verdict, safety, counts, configuration } = result
    assert.deepEqual(
      [verdict.kind, safety.kind, counts.committed],
      // The model has no files for the audit to read.
      ['passed', out === 'model' ? 'notChecked' : 'passed', counts.sent],
    )
    return { sent: counts.sent, arrivals: configuration.arrivals, criteria: configuration.criteria }
  })
  assert.deepEqual(local, inCluster)
  assert.deepEqual(simulated, local)
}
