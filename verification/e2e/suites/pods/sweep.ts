import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { NAMESPACE, type PodFixture, SLOW } from './pod-fixture.ts'

/** Sweeps two rates in a namespace without testnets, and checks that none is left. */
export async function sweepTwoPoints(fixture: PodFixture): Promise<void> {
  const spec = { shards: 1, protocol: SLOW, storage: { size: '1Gi' } }
  const testnet = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'a' } }
  await writeFile(join(fixture.folder, 'sweep.json'), JSON.stringify({ ...testnet, spec }))
  const line = `sweep sweep.json --cluster -n ${NAMESPACE} --duration 20s --out sweep --vary`
  const refused = await fixture.shardnet(...`${line} regions=off,aws-us-east-1`.split(' '))
  assert.equal(refused.code, 2, refused.text)
  assert.doesNotMatch(refused.text, /was created/)
  const { code, text } = await fixture.shardnet(...`${line} rate=10,20`.split(' '))
  assert.equal(code, 0, text)
  const csv = await readFile(join(fixture.folder, 'sweep/sweep.csv'), 'utf8')
  assert.match(csv, /\n10,1,\d+,cluster,passed,.*\n20,1,\d+,cluster,passed,/)
  assert.equal(await fixture.kubectl('get', 'testnets,loadtests,statefulsets', '-o', 'name'), '')
}
