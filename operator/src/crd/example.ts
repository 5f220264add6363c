import type { StructuralSchema } from '../api/schema/structural-schema.ts'

/**
 * Sample strings for generated example documents. Every pattern in our schemas matches at least one
 * of them.
 */
const TEXTS = [
  'demo',
  '10s',
  '10%',
  '1',
  'A',
  'text',
  '/',
  '00',
  '*',
  '1wei',
  'http://node',
  'hash',
  'evm',
  '10.0.0.0/8',
  `0x${'0'.repeat(40)}`,
]

/** Builds a minimal valid value of a schema, with only its required fields. */
export function buildMinimalExample(schema: StructuralSchema): unknown {
  if (schema.default !== undefined && schema.type !== 'object') return schema.default
  if (schema.enum !== undefined) return schema.enum[0]
  switch (schema.type) {
    case 'object':
      return exampleObject(schema)
    case 'array':
      return Array.from({ length: schema.minItems ?? 0 }, () =>
        buildMinimalExample(schema.items ?? {}),
      )
    case 'integer':
    case 'number':
      return Math.max(schema.minimum ?? 0, Math.min(1, schema.maximum ?? 1))
    case 'boolean':
      return false
    case 'string':
    case undefined:
      return exampleText(schema)
    default:
      throw new RangeError(`no example of type ${schema.type}`)
  }
}

function exampleObject(schema: StructuralSchema): unknown {
  const required = new Set(schema.required)
  const fields = Object.entries(schema.properties ?? {})
    .filter(([name]) => required.has(name))
    .map(([name, child]) => [name, buildMinimalExample(child)])
  return Object.fromEntries(fields)
}

function exampleText({ pattern }: StructuralSchema): string {
  if (pattern === undefined) return 'text'
  const found = TEXTS.find((text) => new RegExp(pattern).test(text))
  if (found === undefined) throw new RangeError(`no example for ${pattern}`)
  return found
}
