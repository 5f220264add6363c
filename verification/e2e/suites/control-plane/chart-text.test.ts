import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { parse, parseAllDocuments } from 'yaml'
import { ensureTools } from '../../cluster/build/build-tools.ts'
import { kubernetesTools } from '../../cluster/build/tool-set.ts'
import { capture } from '../../cluster/process/capture.ts'
import { CHARTS } from '../../operator/install.ts'

/** Words that are text in every language. */
const PLAIN = { text: 'sometext', name: 'somename' }
/**
 * Text that YAML reads as something else wherever it is not quoted; a namespace has digits and
 * letters alone.
 */
const HOSTILE = { text: `4711: it's "so" #1 {$1 \\d}`, name: '4711' }
/** As Kubernetes and Prometheus read it, for which `on` is true. */
const READ_AS = { version: '1.1' } as const

interface Words {
  readonly text: string | number
  readonly name: string
}

interface Schema {
  readonly anyOf?: readonly unknown[]
  readonly type?: string | readonly string[]
  readonly enum?: readonly string[]
  readonly pattern?: string
  readonly examples?: readonly unknown[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly items?: Schema
}

/**
 * The values of a chart with everything turned on, and the text wherever its schema lets any text
 * in.
 */
function filled(schema: Schema, value: unknown, text: string | number): unknown {
  const { type, enum: choices, pattern, examples, properties, items, anyOf } = schema
  // A quantity: text of a form of its own, or a number.
  if (anyOf !== undefined) return value ?? 1
  if (choices !== undefined) return choices.includes('on') ? 'on' : value
  if (type === 'boolean') return true
  if (type === 'number' || type === 'integer') return value ?? 1
  if (type === 'array') return [filled(items ?? {}, undefined, text)]
  if (type !== 'object') return pattern === undefined ? text : (value ?? examples?.[0])
  if (properties === undefined) return { [text]: text }
  const fields = Object.entries(properties).filter(([name]) => name !== 'global')
  return Object.fromEntries(
    fields.map(([name, field]) => {
      // Passed on to Prometheus as it is, with its numbers.
      const given = name === 'remoteWrite' ? String(text) : text
      return [name, filled(field, Reflect.get(Object(value), name), given)]
    }),
  )
}

/** All objects of a chart, files of YAML in them read as well. */
async function render(chart: string, { text, name }: Words): Promise<unknown> {
  const fileOf = (name: string) => readFile(join(CHARTS, chart, name), 'utf8')
  const schema = await fileOf('values.schema.json').then(JSON.parse, () => ({ type: 'object' }))
  const values = schema.properties && filled(schema, parse(await fileOf('values.yaml')), text)
  const tools = await ensureTools(kubernetesTools())
  const words = ['template', name, join(CHARTS, chart), '--namespace', name, '--values', '-']
  const input = JSON.stringify(values ?? {})
  const rendered = await capture(join(tools, 'helm'), words, { input })
  assert.equal(rendered.code, 0, rendered.text)
  const objects = parseAllDocuments(rendered.text, READ_AS).map((document) => {
    assert.deepEqual(document.errors, [])
    return document.toJS() as unknown
  })
  return mapped(objects, (each, key) => {
    if (key === 'checksum/config') return 'of the text'
    return /\.ya?ml$/.test(key) ? parse(each, READ_AS) : each
  })
}

/** The same with other text in it; keys included. */
function mapped(value: unknown, change: (text: string, key: string) => unknown, key = ''): unknown {
  if (typeof value === 'string') return change(value, key)
  if (Array.isArray(value)) return value.map((each) => mapped(each, change))
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([name, each]) => {
    return [String(change(name, '')), mapped(each, change, name)] as const
  })
  return Object.fromEntries(entries)
}

describe('text that Helm puts into a chart stays the text that it is', () => {
  for (const chart of ['shardnet-crds', 'shardnet-operator', 'shardnet-monitoring'])
    test(chart, async () => {
      const wanted = mapped(await render(chart, PLAIN), (each) =>
        each.replaceAll(PLAIN.text, () => HOSTILE.text).replaceAll(PLAIN.name, HOSTILE.name),
      )
      assert.deepEqual(await render(chart, HOSTILE), wanted)
    })
})

describe('digits that Helm reads as a number are text in every field for text', () => {
  for (const chart of ['shardnet-operator', 'shardnet-monitoring'])
    test(chart, async () => {
      // Templates print a large number with an exponent, and take zero for "not set".
      for (const text of [20_261_221, 0]) {
        const wanted = await render(chart, { ...PLAIN, text: String(text) })
        assert.deepEqual(await render(chart, { ...PLAIN, text }), wanted)
      }
    })
})
