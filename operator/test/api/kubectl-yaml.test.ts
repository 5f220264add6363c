import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse, stringify } from 'yaml'
import { kubectlTags, parseDocuments, type Testnet } from '../../src/api/index.ts'

/**
 * What stands in a file, and what kubectl 1.32 makes of it, as `kubectl label --local -f FILE a=b
 * -o json` prints it. Its reader is sigs.k8s.io/yaml; the cases are those of its `resolve.go` and
 * `decode_test.go`.
 */
const scalars: readonly (readonly [string, unknown])[] = [
  ...(['y', 'Y', 'yes', 'Yes', 'YES', 'true', 'True', 'on', 'On', 'ON'] as const).map(
    (text) => [text, true] as const,
  ),
  ...(['n', 'N', 'no', 'No', 'NO', 'false', 'False', 'off', 'Off', 'OFF'] as const).map(
    (text) => [text, false] as const,
  ),
  ...(['~', 'null', 'Null', 'NULL', ''] as const).map((text) => [text, null] as const),
  ...(['yEs', 'tRUE', 'nil', 'oN', '<<', '=', '+', '.', '..'] as const).map(
    (text) => [text, text] as const,
  ),
  ['010', 8],
  ['-010', -8],
  ['0500', 320],
  ['08', 8],
  ['018', 18],
  ['0_8', 8],
  ['0o17', 15],
  ['0o18', '0o18'],
  ['0x1F', 31],
  ['0X1f', 31],
  ['+0x10', 16],
  ['0b11', 3],
  ['0b12', '0b12'],
  ['1_000', 1_000],
  ['_1', '_1'],
  ['1_', 1],
  ['+5', 5],
  ['1.50', 1.5],
  ['1.', 1],
  ['.5', 0.5],
  ['-.5', -0.5],
  ['.5_', '.5_'],
  ['1e3', 1_000],
  ['1234567e3', 1_234_567_000],
  ['1e999', '1e999'],
  ['0xffffffffffffffffffffff', '0xffffffffffffffffffffff'],
  ['1:30', '1:30'],
  ['2026-12-20', '2026-12-20'],
  ['2001-12-14 21:59:43.10', '2001-12-14 21:59:43.10'],
  ['1.2.3', '1.2.3'],
  ['30s', '30s'],
  ['"010"', '010'],
  ["'yes'", 'yes'],
  ['!!str 010', '010'],
  ['!!int "010"', 8],
  ['!!float 1', 1],
]

test('a scalar means what kubectl makes of it', () => {
  const text = scalars.map(([scalar]) => `- ${scalar}\n`).join('')
  const read: unknown = parse(text, { schema: 'failsafe', customTags: kubectlTags })
  assert.deepEqual(
    read,
    scalars.map(([, value]) => value),
  )
})

test('text that kubectl would take for something else is written in quotes', () => {
  for (const [text] of scalars) {
    const written = stringify([text], { compat: kubectlTags })
    assert.deepEqual(parse(written, { schema: 'failsafe', customTags: kubectlTags }), [text])
  }
})

const HEAD = 'apiVersion: shardnet.dev/v1alpha1\nkind: Testnet\n'

function testnetsOf(text: string): readonly Testnet[] {
  return parseDocuments(text, 'file.yaml').map(({ document }) => {
    assert.equal(document.kind, 'Testnet')
    return document
  })
}

function refusal(text: string): string {
  try {
    parseDocuments(text, 'file.yaml')
  } catch (error) {
    return error instanceof Error ? error.message : ''
  }
  return ''
}

test('numbers with a leading zero, `yes` and merge keys reach the document as they reach a cluster', () => {
  const spec =
    'spec:\n  genesis: &few {accountsPerShard: 0500}\n  shards: 010\n  paused: yes\n  storage: {size: 1Gi}\n'
  const [read] = testnetsOf(`${HEAD}metadata: {name: octal}\n${spec}`)
  assert.deepEqual(
    [read?.spec.shards, read?.spec.genesis.accountsPerShard, read?.spec.paused],
    [8, 320, true],
  )
  const resources = 'resources: {requests: &some {cpu: 1m, memory: 1Gi}, limits: '
  const merged = (limits: string) =>
    `${HEAD}metadata: {name: merged}\nspec:\n  ${resources}${limits}}\n`
  const [testnet] = testnetsOf(merged('{<<: *some, cpu: 2m}'))
  assert.deepEqual(testnet?.spec.resources.limits, { cpu: '2m', memory: '1Gi' })
  assert.match(refusal(merged('{cpu: 2m, <<: *some}')), /^file.yaml:5: expected `<<` as the first/)
})

test('a refused value is reported both as kubectl reads it and as it is written', () => {
  const labelled = (label: string) => `${HEAD}metadata:\n  name: x\n  labels: {a: ${label}}\n`
  assert.match(refusal(labelled('yes')), /:5: .*expected text, got true, as kubectl reads yes/)
  assert.match(refusal(labelled('1.20')), /expected text, got 1.2, as kubectl reads 1.20 without/)
  assert.match(refusal(labelled('5')), /expected text, got 5$/)
  assert.match(refusal(labelled('.inf')), /:5: expected YAML, got .inf, .* text goes in quotes/)
  assert.equal(refusal(labelled('"yes"')), '')
})

test('documents without content are skipped, as `helm template` prints them', () => {
  const document = `${HEAD}metadata: {name: rendered}\n`
  for (const text of [
    `---\n# Source: a.yaml\n---\n# Source: b.yaml\n${document}---\n`,
    `null\n---\n~\n---\n${document}...\n---\n# end`,
  ])
    assert.deepEqual(
      testnetsOf(text).map(({ metadata }) => metadata.name),
      ['rendered'],
    )
  assert.match(refusal('---\n# nothing\n---\n'), /at least one document/)
})

/** Every field of ObjectMeta that is not written by people. */
const SERVERS = `  creationTimestamp: "2026-12-20T10:00:00Z"
  deletionGracePeriodSeconds: 0
  deletionTimestamp: "2026-12-20T10:00:00Z"
  finalizers: [shardnet.dev/objects]
  generateName: exported-
  generation: 1
  managedFields: [{manager: kubectl, operation: Update}]
  namespace: "4711"
  ownerReferences: [{kind: Pod, name: x, uid: a, apiVersion: v1}]
  resourceVersion: "4711"
  selfLink: /x
  uid: 0b5c7cf0-0000-4000-8000-000000000001
`

test('what `kubectl get -o yaml` prints is read, one object or a list; slips in it are found', () => {
  const exported = (name: string, more = '') =>
    `${HEAD}metadata:\n  name: ${name}\n${SERVERS}spec:\n  shards: 1${more}\nstatus:\n  observedGeneration: 1\n`
  const item = (text: string) => text.replace(/^/gm, '  ').replace(/^ {2}/, '- ').trimEnd()
  const list = (...items: readonly string[]) =>
    `apiVersion: v1\nitems:\n${items.map(item).join('\n')}\nkind: List\nmetadata:\n  resourceVersion: ""\n`
  assert.equal(testnetsOf(exported('a'))[0]?.metadata.namespace, '4711')
  const names = testnetsOf(list(exported('a'), exported('b'))).map(({ metadata }) => metadata.name)
  assert.deepEqual(names, ['a', 'b'])
  const slip = refusal(list(exported('a'), exported('b', '\n  shrads: 2')))
  assert.match(slip, /^file.yaml:41: Testnet b: spec.shrads: there is no such field$/)
  assert.match(refusal(`${HEAD}metadata: {name: a, lables: {}}`), /metadata.lables/)
})
