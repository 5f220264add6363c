/**
 * Sets the fields of manifests from the command line. A `Setting` is a value for one field, such as
 * `--set` or `--shards` gives, and `applySettings` applies settings and checks the result. Paths
 * and types come from the document's JSON Schema, so a new field needs no code here.
 */

import {
  checkDocument,
  checkEditedTestnet,
  type Document,
  type Testnet,
  hasProblems,
  buildJsonSchema,
  suggestSimilarNames,
  formatSetFlag,
  parseYamlValue,
} from '@shardnet/operator/api'
import type { Problem } from '@shardnet/node/config'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { readFileArgument } from './typed-file.ts'

type Kind = Document['kind']
const RUN_KINDS: readonly Kind[] = ['Testnet', 'LoadTest']

/** A field below the `spec` of a manifest, such as a Testnet. */
export interface Field {
  readonly kind: Kind
  /** The path of a manifest's field below `spec`, such as `['faults', 0, 'latency']`. */
  readonly keys: readonly (string | number)[]
  readonly schema: Schema
}

/** A value for a manifest's field; undefined removes the field, which restores its default. */
export interface Setting {
  /** The user's name for the field, such as `--shards` or `protocol.batchAgeMs`. */
  readonly label: string
  readonly field: Field
  readonly value: unknown
}

interface Schema {
  readonly type?: string
  readonly anyOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema | false
  readonly items?: Schema
}

const specs = new Map<Kind, Schema>()

function loadSpecSchema(kind: Kind): Schema {
  const spec = specs.get(kind) ?? (buildJsonSchema(kind) as Schema).properties?.['spec'] ?? {}
  specs.set(kind, spec)
  return spec
}

/** Whether a manifest's field holds other fields, or a list of such groups. */
function isGroup({ type, items }: Schema): boolean {
  return (items?.type ?? type) === 'object'
}

/** Lists the paths of all leaf fields below `spec`, with `[0]` for any index or key. */
export function listManifestFieldPaths(kinds = RUN_KINDS): readonly string[] {
  const listPaths = (path: string, schema: Schema): readonly string[] => {
    const { properties, items, additionalProperties } = schema
    if (properties !== undefined)
      return Object.entries(properties).flatMap(([key, own]) => listPaths(`${path}.${key}`, own))
    const member = isGroup(schema) && (items ?? additionalProperties)
    return member ? listPaths(`${path}[0]`, member) : [path.slice(1)]
  }
  return [...new Set(kinds.flatMap((kind) => listPaths('', loadSpecSchema(kind))))]
}

/**
 * Suggests the `--set` argument for an unknown flag, such as `--failed-max`. Returns null unless
 * exactly one field has that name.
 */
export function suggestSetFlag(flag: string): string | null {
  const name = flag.slice(2).replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase())
  if (/^\w+$/.test(name) && findManifestField(name)?.schema.type === 'object')
    return formatSetFlag({ path: name, suggested: '{}' })
  const [path, ...others] = listManifestFieldPaths().filter((each) =>
    `.${each}`.endsWith(`.${name}`),
  )
  return path === undefined || others.length > 0 ? null : formatSetFlag({ path })
}

/**
 * Finds the field at a path such as `protocol.batchAgeMs` or `spec.faults[0].latency`, or returns
 * null. It searches `kinds` in order, unless the path begins with a kind and a dot. The last name
 * of a path is enough if no other path ends with it.
 */
export function findManifestField(path: string, kinds = RUN_KINDS): Field | null {
  const [, named, rest = ''] = /^(?:([A-Z]\w+)\.)?(?:spec\.)?(.*)$/s.exec(path) ?? []
  const names = rest.replaceAll(/\[(\d+)\]/g, '.$1').split('.')
  const fields = kinds.map((kind) =>
    descend({ kind, keys: [], schema: loadSpecSchema(kind) }, names),
  )
  const found = fields.find((field) => field && field.kind === (named ?? field.kind)) ?? null
  if (found !== null || !/^\w+$/.test(path)) return found
  const [whole, ...others] = listManifestFieldPaths().filter((each) => each.endsWith(`.${path}`))
  return whole === undefined || others.length > 0 || whole.includes('[')
    ? null
    : findManifestField(whole, kinds)
}

function descend(field: Field, names: readonly string[]): Field | null {
  const [name, ...rest] = names
  if (name === undefined) return field
  const { properties = {}, items, additionalProperties: member } = field.schema
  const enterField = (key: string | number, schema: Schema | undefined, below = rest) =>
    schema ? descend({ ...field, keys: [...field.keys, key], schema }, below) : null
  if (items !== undefined) return /^\d{1,3}$/.test(name) ? enterField(Number(name), items) : null
  // A key of a map of values may have dots, as `kubernetes.io/os` has.
  if (member)
    return isGroup(member) ? enterField(name, member) : enterField(names.join('.'), member, [])
  return Object.hasOwn(properties, name) ? enterField(name, properties[name]) : null
}

/** Parses the arguments of `--set` for documents of these kinds, and adds each problem. */
export function parseSettings(
  typed: readonly string[] = [],
  kinds: readonly Kind[],
  problems: string[],
): Setting[] {
  return typed.flatMap((argument) => {
    const [, label, text = ''] = /^([^=]+)=(.*)$/s.exec(argument) ?? []
    const field = label === undefined ? null : findManifestField(label, kinds)
    if (label === undefined || field === null) {
      problems.push(
        formatFlagProblem(
          '--set',
          describeExpectedField(label, kinds),
          JSON.stringify(label ?? argument),
        ),
      )
      return []
    }
    try {
      return { label, field, value: parseSetValue(label, text, field.schema) }
    } catch (error) {
      if (!(error instanceof InputError)) throw error
      problems.push(...error.lines)
      return []
    }
  })
}

/** Parses the text after `=`, or the file that it names after `@`; undefined if it is empty. */
function parseSetValue(label: string, text: string, schema: Schema): unknown {
  if (text === '') return undefined
  const file = text.startsWith('@') ? text.slice(1) : null
  const given = file === null ? text : readFileArgument(file, label).trimEnd()
  if (!isGroup(schema)) return parseFieldValue(given, schema)
  const parsed = parseYamlValue(given)
  if ('value' in parsed) return parsed.value
  const place = file === null ? label : `${label}: ${file}:${parsed.line}`
  throw new InputError([formatFlagProblem(place, parsed.expected, parsed.got)])
}

function describeExpectedField(path: string | undefined, kinds: readonly Kind[]): string {
  if (path === undefined) return 'PATH=VALUE, such as protocol.batchAgeMs=10'
  const expected = `a field of a ${kinds.join(' or ')}`
  const other = findManifestField(path)
  return other === null
    ? `${expected}, such as ${suggestSimilarNames(path, listManifestFieldPaths(kinds)).join(', ')}`
    : `${expected}: this command does not change the ${other.kind}`
}

/**
 * Parses text by the type of a field that is no group. A list of values has commas. Text that does
 * not parse stays a string, so that validation reports what it expected.
 */
export function parseFieldValue(text: string, schema: Schema): unknown {
  const { items, anyOf = [schema] } = schema
  if (items !== undefined) return text.split(',').map((each) => parseFieldValue(each.trim(), items))
  const types = new Set(anyOf.map(({ type }) => type))
  if (types.has('integer') && /^-?\d{1,15}$/.test(text)) return Number(text)
  if (types.has('number') && /^-?\d{1,15}(\.\d+)?$/.test(text)) return Number(text)
  return types.has('boolean') && ['true', 'false'].includes(text) ? text === 'true' : text
}

/**
 * Applies the settings of a document's kind in order, and checks the result. After a problem it
 * returns null; the problem names the user's flag, or else the `--set` for its field.
 * @param stored the existing testnet that is edited, whose unchanged values need not meet a rule.
 */
export function applySettings<K extends Kind>(
  document: { readonly kind: K },
  settings: readonly Setting[],
  problems: string[],
  stored?: Testnet,
): Extract<Document, { kind: K }> | null {
  const own = settings.filter(({ field }) => field.kind === document.kind)
  const edited = own.reduce<unknown>(
    (before, { field, value }) => replaceNestedValue(before, ['spec', ...field.keys], value),
    document,
  )
  // A field that a setting removes gets today's default.
  const found =
    stored === undefined
      ? checkDocument(edited)
      : checkEditedTestnet(edited, { document: stored, defaulted: [] })
  if (!hasProblems(found)) return found as Extract<Document, { kind: K }>
  for (const problem of found) {
    // An entry of a list of values is named like the list.
    const path = problem.keys.join('.')
    const paths = new Set([path, path.replace(/\.\d+$/, '')])
    const typed = own.findLast(({ field }) => paths.has(`spec.${field.keys.join('.')}`))
    const label = problem.path === 'metadata.name' ? '--name' : typed?.label
    problems.push(
      label === undefined
        ? formatFieldProblem(problem, [document.kind])
        : formatFlagProblem(label, problem.expected, problem.got),
    )
  }
  return null
}

function replaceNestedValue(
  parent: unknown,
  [key, ...rest]: Field['keys'],
  value: unknown,
): unknown {
  if (key === undefined) return value
  // Validation reports a string in place of a group.
  if (typeof parent === 'string') return parent
  const former: unknown = Reflect.get(Object(parent), key)
  if (former === undefined && value === undefined) return parent
  const child = replaceNestedValue(former, rest, value)
  if (typeof key === 'number') {
    const list: readonly unknown[] = Array.isArray(parent) ? parent : []
    return child === undefined ? list.toSpliced(key, 1) : Object.assign([...list], { [key]: child })
  }
  const { [key]: _, ...others } = Object(parent) as Record<string, unknown>
  return child === undefined ? others : { ...others, [key]: child }
}

/**
 * Formats the error line for a field that the user did not name, with the `--set` that changes it.
 */
export function formatFieldProblem(problem: Problem, kinds = RUN_KINDS): string {
  const line = formatFlagProblem(problem.path, problem.expected, problem.got)
  const field = findManifestField(problem.path, kinds)
  if (field === null || (isGroup(field.schema) && problem.suggested === undefined)) return line
  // A load's problem may be with a testnet that runs, and `load` does not change that.
  const verb = field.kind === 'Testnet' && kinds.length > 1 ? 'Start the testnet with' : 'Use'
  return `${line}. ${verb} ${formatSetFlag(problem)}`
}
