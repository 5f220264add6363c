import { Environment } from '@marcbachmann/cel-js'
import { findProtocolConflicts, formatExpectedGot } from '@shardnet/node/config'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { checkDocument, hasProblems } from '../../src/api/document.ts'
import { rulesOfKind } from '../../src/api/rules.ts'
import { findForbiddenChanges } from '../../src/plan/network/change.ts'
import { type StructuralSchema } from '../../src/api/schema/structural-schema.ts'
import {
  buildCrd,
  generateEmptySectionCases,
  generateInvalidDocuments,
  MAP_KEY,
  namesOfKind,
  buildMinimalValidDocument,
} from '../../src/crd/index.ts'
import { Testnet } from '../../src/api/index.ts'

const kinds = ['Testnet', 'Shard', 'LoadTest', 'Fault', 'Cluster'] as const

const invalidOfKind = {
  Testnet: generateInvalidDocuments('Testnet'),
  Shard: generateInvalidDocuments('Shard'),
  LoadTest: generateInvalidDocuments('LoadTest'),
  Fault: generateInvalidDocuments('Fault'),
  Cluster: generateInvalidDocuments('Cluster'),
}

interface Version {
  readonly schema: { readonly openAPIV3Schema: StructuralSchema }
  readonly subresources: { readonly scale?: object }
  readonly additionalPrinterColumns: readonly {
    readonly name: string
    readonly priority?: number
  }[]
}

function versionOf(kind: (typeof kinds)[number]): Version {
  return buildCrd(kind).spec?.versions[0] as Version
}

function walk(
  schema: StructuralSchema,
  path: string,
  visit: (at: StructuralSchema, path: string) => void,
) {
  visit(schema, path)
  if (schema.items !== undefined) walk(schema.items, `${path}[]`, visit)
  if (schema.additionalProperties !== undefined)
    walk(schema.additionalProperties, `${path}.${MAP_KEY}`, visit)
  for (const [name, child] of Object.entries(schema.properties ?? {})) {
    walk(child, `${path}.${name}`, visit)
  }
}

test('every field has a type, a bound where it could grow, and words for kubectl explain', () => {
  for (const kind of kinds) {
    walk(versionOf(kind).schema.openAPIV3Schema, kind, (schema, path) => {
      const isQuantity = schema['x-kubernetes-int-or-string'] === true
      assert.ok(isQuantity || schema.type !== undefined, `${path} has a type`)
      if (path.includes('.metadata')) return
      const isListed = schema.enum !== undefined || schema.format === 'date-time'
      const isText =
        (isQuantity || schema.type === 'string') && !isListed && !/\.(apiVersion|kind)$/.test(path)
      if (isText) assert.ok(schema.maxLength !== undefined, `${path} is bounded`)
      if (schema.type === 'array') assert.ok(schema.maxItems !== undefined, `${path} is bounded`)
      if (!path.endsWith('[]') && !path.endsWith(MAP_KEY))
        assert.ok(schema.description, `${path} is described`)
    })
  }
})

test('an API server answers text of the wrong form in words, not with a pattern', () => {
  for (const kind of kinds) {
    const { properties = {} } = versionOf(kind).schema.openAPIV3Schema
    walk(properties['spec'] ?? {}, kind, ({ pattern }, path) => {
      assert.equal(pattern, undefined, path)
    })
  }
})

test('each kind has its printer columns and short name, and the scale subresource sets the shards', () => {
  const shown = (kind: (typeof kinds)[number]) =>
    versionOf(kind)
      .additionalPrinterColumns.filter(({ priority }) => priority === undefined)
      .map(({ name }) => name)
      .join(' ')
  assert.equal(
    shown('Testnet'),
    'Shards Validators Ready Status TPS P99 Height Cost/h Observed Age',
  )
  assert.equal(shown('Shard'), 'Testnet Shard Cluster Ready Phase Height TPS Lag Observed Age')
  assert.equal(
    shown('LoadTest'),
    'Testnet Target/s Committed/s P50-Inside P50-Across Status Verdict Caveats Age',
  )
  const shortNames = kinds.flatMap((kind) => namesOfKind[kind].shortNames)
  assert.deepEqual(shortNames, ['tn', 'lt', 'tnc'])
  assert.deepEqual(versionOf('Testnet').subresources.scale, {
    specReplicasPath: '.spec.shards',
    statusReplicasPath: '.status.shards',
    labelSelectorPath: '.status.selector',
  })
})

test('the least document of each kind is valid here too', () => {
  for (const kind of kinds) {
    const found = checkDocument(buildMinimalValidDocument(kind))
    assert.ok(!hasProblems(found), `${kind}: ${JSON.stringify(found)}`)
  }
})

test('what the API server has to refuse is refused by the file reader as well, at the same field and in the words of its rule', () => {
  let count = 0
  for (const kind of kinds) {
    for (const { title, object, before, field, rule, says, isClusterOnly } of invalidOfKind[kind]) {
      if (before !== undefined || isClusterOnly === true) continue
      const found = checkDocument(object)
      assert.ok(hasProblems(found), `accepted here: ${title}`)
      const there = found.filter(
        ({ path }) =>
          path === field || path.startsWith(`${field}[`) || path.startsWith(`${field}.`),
      )
      // A file's message may have a figure in front.
      const isSaid = there.some(({ expected }) => rule === undefined || expected.endsWith(says))
      assert.ok(isSaid, `${title}: ${JSON.stringify(found)}`)
      count += 1
    }
  }
  assert.ok(count > 350, `${count} wrong documents`)
})

test('a Testnet may ask of the protocol what validators take from their genesis, and nothing else', async () => {
  const protocol = fc.record({
    viewTimeoutMs: fc.integer({ min: 100, max: 4_000 }),
    idleBlockIntervalMs: fc.integer({ min: 10, max: 2_000 }),
    networkDelayMs: fc.integer({ min: 1, max: 300 }),
    batchBytesMax: fc.integer({ min: 1_024, max: 100_000 }),
    payloadBytesMax: fc.integer({ min: 0, max: 65_536 }),
  })
  await fc.assert(
    fc.property(protocol, (typed) => {
      const found = checkDocument({
        ...buildMinimalValidDocument('Testnet'),
        spec: { protocol: typed },
      })
      assert.deepEqual(
        hasProblems(found) ? found.map(({ path }) => path) : [],
        findProtocolConflicts(typed, 'spec.protocol').map(({ path }) => path),
      )
    }),
  )
})

test('every CEL rule of a CRD has one document that breaks it', () => {
  for (const kind of kinds) {
    const rules: string[] = []
    walk(versionOf(kind).schema.openAPIV3Schema, '', (schema, path) => {
      for (const each of schema['x-kubernetes-validations'] ?? []) {
        const field = `${path.slice(1).replaceAll('[]', '[0]')}${each.fieldPath ?? ''}`
        rules.push(`${field}: ${each.message ?? each.messageExpression}`)
      }
    })
    const broken = invalidOfKind[kind].flatMap(({ field, rule }) =>
      rule === undefined ? [] : [`${field}: ${rule}`],
    )
    assert.deepEqual(broken.sort(), rules.sort())
  }
})

test('every forbidden change is refused locally too, with the values and then the rule', () => {
  const changes = invalidOfKind.Testnet.filter(({ before }) => before !== undefined)
  for (const { before, object, field, says } of changes) {
    // Disks of a laptop have no size or class of their own.
    if (field.startsWith('spec.storage.')) continue
    // A program on a laptop lasts for one run, and is never edited.
    if (Testnet.parse(object).spec.program !== undefined) continue
    const problems = findForbiddenChanges(Testnet.parse(before), Testnet.parse(object))
    const lines = problems.map((problem) => `${problem.path}: ${formatExpectedGot(problem)}`)
    assert.deepEqual(
      lines.map((line) => line.replace(/ expected \S+, got \S+:/, '')),
      [`${field}: ${says}`],
    )
  }
})

test('an empty section counts as left out', () => {
  const all = kinds.flatMap(generateEmptySectionCases)
  for (const { title, empty, leftOut } of all)
    assert.deepEqual(checkDocument(empty), checkDocument(leftOut), title)
  for (const name of [
    'Testnet: spec: null',
    'Testnet: spec.storage: null',
    'LoadTest: spec.arrivals: {}',
  ]) {
    const { empty } = all.find(({ title }) => title === name) ?? assert.fail(name)
    assert.ok(!hasProblems(checkDocument(empty)), name)
  }
  const misspelt = checkDocument({
    ...buildMinimalValidDocument('Testnet'),
    spec: { storge: null },
  })
  assert.partialDeepStrictEqual(misspelt, [{ path: 'spec.storge' }])
})

test('an API server refuses another network under Never, and under Live without epochs', () => {
  const cel = new Environment({ unlistedVariablesAreDyn: true })
  const specOf = (spec: object) =>
    Testnet.parse({ ...buildMinimalValidDocument('Testnet'), spec }).spec
  const rules = rulesOfKind.Testnet.filter(({ cel: rule }) => rule.includes('self.reshard'))
  assert.equal(rules.length, 14)
  for (const { cel: rule, broken } of rules) {
    const { before = {}, spec } = broken
    const holds = (from: object, to: object): unknown =>
      cel.evaluate(rule, { oldSelf: specOf(from), self: specOf(to) })
    assert.equal(holds(spec, spec), true, 'nothing changed')
    assert.equal(holds(before, spec), false, rule)
    assert.equal(holds(before, { ...spec, reshard: 'Recreate' }), true, rule)
    assert.equal(holds({}, { ...spec, protocol: { batchAgeMs: 77 }, reshard: 'Live' }), true, rule)
  }
})
