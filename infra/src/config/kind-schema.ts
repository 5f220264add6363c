import { Environment } from '@marcbachmann/cel-js'
import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { z } from 'zod'
import { toCelValue, createKubernetesCel } from '../../../operator/src/api/schema/kubernetes-cel.ts'
import {
  type StructuralSchema,
  type Validation,
  fillSchemaDefaults,
  dropNullFields,
} from '../../../operator/src/api/schema/structural-schema.ts'
import { formatConfigKey, listSchemaProblems, type Problem } from './problem.ts'

const KINDS = '../../../charts/shardnet-crds/templates'

type Path = readonly PropertyKey[]

type Kind = 'testnets' | 'loadtests'

const schemas = new Map<Kind, StructuralSchema>()

function loadCrdSchema(kind: Kind): StructuralSchema {
  const known = schemas.get(kind)
  if (known !== undefined) return known
  const text = readFileSync(new URL(`${KINDS}/${kind}.yaml`, import.meta.url), 'utf8')
  const schema = parse(text).spec.versions[0].schema.openAPIV3Schema.properties.spec
  schemas.set(kind, schema)
  return schema
}

/** Fills a Testnet's or LoadTest's spec with the defaults of its CRD, as an API server does. */
export function withCrdDefaults(kind: Kind, spec: object): unknown {
  return fillSchemaDefaults(loadCrdSchema(kind), spec)
}

/** Lists the names of the fields of a kind's spec. */
export function listSpecFields(kind: Kind): readonly string[] {
  return Object.keys(loadCrdSchema(kind).properties ?? {})
}

/** Removes the null fields from a Testnet's or LoadTest's spec, since they count as left out. */
export function withoutEmptyFields(kind: Kind, spec: unknown): unknown {
  return dropNullFields(loadCrdSchema(kind), spec)
}

/**
 * Checks a spec against the schema and CEL rules of its CRD, as an API server would, and returns
 * the problems. `key` is its key in the stack's configuration, and `before` its previous value,
 * unless the object is new.
 */
export function checkAgainstCrd(
  kind: Kind,
  key: string,
  spec: object,
  before?: object,
): readonly Problem[] {
  const schema = loadCrdSchema(kind)
  const checked = z
    .object({ [key]: buildZodSchema(kind) })
    .safeParse({ [key]: spec }, { reportInput: true })
  const ofForm = checked.success ? [] : listSchemaProblems(checked.error)
  const self = toCelValue(fillSchemaDefaults(schema, spec))
  const oldSelf = before === undefined ? undefined : toCelValue(fillSchemaDefaults(schema, before))
  return [...ofForm, ...findBrokenRules(schema, { self, oldSelf }, [key], ofForm)]
}

const forms = new Map<Kind, z.ZodType>()

function buildZodSchema(kind: Kind): z.ZodType {
  const form =
    forms.get(kind) ??
    z.fromJSONSchema(JSON.parse(JSON.stringify(loadCrdSchema(kind)), adaptStructuralSchema))
  forms.set(kind, form)
  return form
}

/**
 * Converts a structural schema to JSON Schema, as a `JSON.parse` reviver: it forbids unnamed
 * fields, and expands `x-kubernetes-int-or-string`.
 */
function adaptStructuralSchema(_key: unknown, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if ('x-kubernetes-int-or-string' in value) return { ...value, type: ['integer', 'string'] }
  return 'properties' in value ? { ...value, additionalProperties: false } : value
}

const cel = createKubernetesCel(Environment)

/**
 * The value that a CEL rule checks (`self`) and its previous value (`oldSelf`), which is undefined
 * for a new object.
 */
type Values = Readonly<Record<'self' | 'oldSelf', unknown>>

/**
 * Rewrites `self.__for__` as `self.for`, since cel-js does not know Kubernetes' escape of reserved
 * words.
 */
function withPlainFields(rule: string): string {
  return rule.replaceAll(/\.__([a-z]+)__/g, '.$1')
}

function holds({ rule, optionalOldSelf }: Validation, { self, oldSelf }: Values): boolean {
  const isNew = oldSelf === undefined
  if (isNew && optionalOldSelf !== true && /\boldSelf\b/.test(rule)) return true
  const plain = withPlainFields(rule)
    .replaceAll('oldSelf.hasValue()', String(!isNew))
    .replaceAll('oldSelf.value()', 'oldSelf')
  return cel.evaluate(plain, { self, oldSelf: oldSelf ?? {} }) === true
}

/**
 * Evaluates the CEL rules of a schema and its children, and returns a problem for each broken one.
 * @param ofForm the schema problems. Rules around a malformed field are skipped, since they would
 * only throw.
 */
function findBrokenRules(
  schema: StructuralSchema,
  values: Values,
  path: Path,
  ofForm: readonly Problem[],
): readonly Problem[] {
  const { self, oldSelf } = values
  if (self === undefined) return []
  const isReadable = !ofForm.some(({ key }) => key.startsWith(formatConfigKey(path)))
  const rules = isReadable ? (schema['x-kubernetes-validations'] ?? []) : []
  const own = rules
    .filter((rule) => !holds(rule, values))
    .map(({ message, messageExpression = '', fieldPath = '' }) => ({
      key: `${formatConfigKey(path)}${fieldPath}`,
      text: message ?? String(cel.evaluate(withPlainFields(messageExpression), { self })),
    }))
  return [
    ...own,
    ...listChildren(schema, self).flatMap(([name, child, part]) => {
      const old: unknown = Reflect.get(Object(oldSelf), name)
      return findBrokenRules(child, { self: part, oldSelf: old }, [...path, name], ofForm)
    }),
  ]
}

type Part = readonly [name: PropertyKey, schema: StructuralSchema, value: unknown]

function listChildren(schema: StructuralSchema, value: unknown): readonly Part[] {
  const { items = {}, properties = {}, additionalProperties } = schema
  if (Array.isArray(value)) return value.map((each, index) => [index, items, each])
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).map(([name, part]) => {
    return [name, properties[name] ?? additionalProperties ?? {}, part]
  })
}
