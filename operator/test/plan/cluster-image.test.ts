import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Shard } from '../../src/api/index.ts'
import { exampleShardSpec } from '../../src/api/rules.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { buildShardChildren } from '../../src/objects/shard-children.ts'
import { isSameRelease, resolveClusterImage } from '../../src/plan/kubernetes/cluster-image.ts'

const OLD = `sha256:${'a'.repeat(64)}`
const NEW = `sha256:${'b'.repeat(64)}`

test('a digest alone is in the repository of the operator’s image, however that is written', () => {
  for (const version of ['', ':1.0', `@${OLD}`, `:1.0@${OLD}`])
    assert.equal(resolveClusterImage(NEW, `host:5000/a/b${version}`), `host:5000/a/b@${NEW}`)
  for (const whole of ['other/c:1', `other/c@${NEW}`])
    assert.equal(resolveClusterImage(whole, 'host/a:1'), whole)
})

test('an image is known by its digest or tag in any registry', () => {
  assert.ok(isSameRelease(NEW, `host:5000/a:1.0@${NEW}`) && isSameRelease('b/a:1', 'host:5000/a:1'))
  assert.ok(!isSameRelease(OLD, `a@${NEW}`) && !isSameRelease('a:0.5.0', 'a:0.6.0'))
})

test('an operator from another repository replaces no validator until the digest changes', () => {
  const setOf = (image: string, operatorImage: string, found?: KubernetesObject) => {
    const head = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Shard', metadata: { name: 'a' } }
    const shard = Shard.parse({ ...head, spec: exampleShardSpec({ image }) })
    return buildShardChildren(shard, '', { namespace: 'a', owner: null, operatorImage }, found).at(
      -1,
    )
  }
  const running = setOf(OLD, 'old/a:1')
  const imageAfter = (image: string) =>
    /"image":"([^"]+)"/.exec(JSON.stringify(setOf(image, 'new/a:2', running)?.['spec']))?.[1]
  assert.equal(imageAfter(OLD), `old/a@${OLD}`)
  assert.equal(imageAfter(NEW), `new/a@${NEW}`)
})
