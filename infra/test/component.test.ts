import * as pulumi from '@pulumi/pulumi'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkArgs } from '../src/platform/check-args.ts'

const kubeconfig = JSON.stringify({
  'current-context': 'lab',
  contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'lab' } }],
  clusters: [{ name: 'lab', cluster: { server: 'https://lab.example' } }],
  users: [{ name: 'lab', user: { token: 'token' } }],
})
const lab = { name: 'lab', kubeconfig }

const listKeys = (changes: object, name = 'demo'): readonly string[] =>
  checkArgs(name, { clusters: [lab], spec: {}, ...changes }).map(({ key }) =>
    key.replace('shardnet:', ''),
  )

test('the component takes plain values and outputs', () => {
  assert.deepEqual(listKeys({ monitoring: {}, leftToKubectl: ['shards'] }), [])
  const later = { ...lab, kubeconfig: pulumi.secret(kubeconfig) }
  const spec = { placement: pulumi.output({ clusters: [{ name: 'lab' }] }) }
  assert.deepEqual(
    listKeys({ clusters: [later], spec, image: Promise.resolve('a.example/b:1') }),
    [],
  )
})

test('the component names each argument that a project in JavaScript gets wrong', () => {
  const cases: readonly (readonly [object, string])[] = [
    [{ clusters: [{ name: 'lab', kubeconfig: undefined }] }, 'clusters[0].kubeconfig'],
    [{ clusters: [{ name: 'lab', kubeconfig: '.kube/config' }] }, 'clusters[0].kubeconfig'],
    [{ clusters: [{ ...lab, name: 'My Lab' }] }, 'clusters[0].name'],
    [{ clusters: [lab, lab] }, 'clusters'],
    [{ spec: undefined }, 'spec'],
    [{ spec: { placement: { clusters: [{ name: 'west' }] } } }, 'spec.placement.clusters'],
    [{ loads: {} }, 'loads'],
    [{ monitoring: false }, 'monitoring'],
    [{ monitoring: { password: 'sesame' } }, 'monitoring.password'],
    [{ imageCredentials: { username: 'a', password: 'b' } }, 'imageCredentials.registry'],
    [{ leftToKubectl: ['shard'] }, 'leftToKubectl[0]'],
  ]
  for (const [changes, key] of cases) assert.deepEqual(listKeys(changes), [key])
  assert.deepEqual(listKeys({}, 'My_Net'), ['name'])
})
