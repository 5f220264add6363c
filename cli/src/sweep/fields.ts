/** Finds the fields of a Testnet and a LoadTest by their paths, and sets them. Pure. */

import { jsonSchemaOf } from '@shardnet/operator/api'

const KINDS = ['Testnet', 'LoadTest'] as const
/** The wildcard in a field's path for any index of a list, or any key of a map. */
const ANY = '*'

/** A field below the `spec` of a document. */
export interface Field {
  readonly kind: (typeof KINDS)[number]
  /** The path below `spec`, such as `['faults', 0, 'latency']`. */
  readonly keys: readonly (string | number)[]
  readonly schema: Schema
}

interface Schema {
  readonly type?: string
  readonly anyOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema | false
  readonly items?: Schema
}

let allFields: readonly Field[] | undefined

/** Every field that holds a value or a list of values, with `ANY` for indexes and keys of maps. */
function listFields(): readonly Field[] {
  const below = (kind: Field['kind'], keys: readonly string[], schema: Schema): Field[] => {
    const { properties, items, additionalProperties } = schema
    if (properties !== undefined)
      return Object.entries(properties).flatMap(([key, own]) => below(kind, [...keys, key], own))
    const member = items?.properties === undefined ? additionalProperties : items
    return member ? below(kind, [...keys, ANY], member) : [{ kind, keys, schema }]
  }
  return (allFields ??= KINDS.flatMap((kind) =>
    below(kind, [], (jsonSchemaOf(kind) as Schema).properties?.['spec'] ?? {}),
  ))
}

/** The path of every field below a Testnet's or LoadTest's `spec`, as `--vary` takes it. */
export function fieldPaths(): readonly string[] {
  return listFields().map(({ keys }) => keys.join('.').replaceAll(`.${ANY}`, '[0]'))
}

/**
 * The field at a path such as `protocol.batchAgeMs` or `spec.faults[0].latency`; null if there is
 * none. Where both kinds have the path, it means the Testnet's, unless it begins with `LoadTest.`.
 */
export function findField(path: string): Field | null {
  const [, kind, rest = ''] = /^(?:(Testnet|LoadTest)\.)?(?:spec\.)?(.*)$/s.exec(path) ?? []
  const keys = rest
    .replaceAll(/\[(\d+)\]/g, '.$1')
    .split('.')
    .map((key) => (/^\d{1,3}$/.test(key) ? Number(key) : key))
  const found = listFields().find(
    (field) =>
      field.kind === (kind ?? field.kind) &&
      field.keys.length === keys.length &&
      field.keys.every((key, at) => key === ANY || key === keys[at]),
  )
  return found === undefined ? null : { ...found, keys }
}

/**
 * Returns a copy of a document with the field set to `text`, parsed by the field's type. Text that
 * does not parse stays a string, so that validation reports what it expected.
 */
export function withField<T extends { readonly kind: string; readonly spec: object }>(
  document: T,
  field: Field,
  text: string,
): T {
  if (document.kind !== field.kind) return document
  return withValueAt(document, ['spec', ...field.keys], parseValue(text, field.schema)) as T
}

function parseValue(text: string, schema: Schema): unknown {
  const { items, anyOf = [schema] } = schema
  if (items !== undefined) return text.split(',').map((each) => parseValue(each, items))
  const types = new Set(anyOf.map(({ type }) => type))
  if (types.has('integer') && /^-?\d{1,15}$/.test(text)) return Number(text)
  return types.has('boolean') && ['true', 'false'].includes(text) ? text === 'true' : text
}

function withValueAt(parent: unknown, [key, ...rest]: Field['keys'], value: unknown): unknown {
  if (key === undefined) return value
  const child = withValueAt(Reflect.get(parent ?? {}, key), rest, value)
  if (!Array.isArray(parent)) return { ...(parent as object), [key]: child }
  return Object.assign([...parent], { [key]: child })
}
