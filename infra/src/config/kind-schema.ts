import { Environment } from '@marcbachmann/cel-js'
import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { z } from 'zod'
import { celValueOf, kubernetesCel } from '../../../operator/src/api/schema/kubernetes-cel.ts'
import {
  type StructuralSchema,
  type Validation,
  withDefaults,
  withoutNulls,
} from '../../../operator/src/api/schema/structural-schema.ts'
import { keyOf, problemsOf, type Problem } from './problem.ts'

const KINDS = '../../../charts/shardnet-crds/templates'

type Path = readonly PropertyKey[]

type Kind = 'testnets' | 'loadtests'

const schemas = new Map<Kind, StructuralSchema>()

function schemaOf(kind: Kind): StructuralSchema {
  const known = schemas.get(kind)
  if (known !== undefined) return known
  const text = readFileSync(new URL(`${KINDS}/${kind}.yaml`, import.meta.url), 'utf8')
  const schema = parse(text).spec.versions[0].schema.openAPIV3Schema.properties.spec
  schemas.set(kind, schema)
  return schema
}

/** A specification as an API server stores it. */
export function withKindDefaults(kind: Kind, spec: object): unknown {
  return withDefaults(schemaOf(kind), spec)
}

/** A specification without the fields that have nothing below them, which count as left out. */
export function withoutEmptyFields(kind: Kind, spec: unknown): unknown {
  return withoutNulls(schemaOf(kind), spec)
}

/**
 * What an API server would refuse of a specification, found before anything is made: by the kind's
 * own schema and rules. `key` is where it stands in the stack's configuration, and `before` what it
 * was, unless the object is new.
 */
export function kindProblems(
  kind: Kind,
  key: string,
  spec: object,
  before?: object,
): readonly Problem[] {
  const schema = schemaOf(kind)
  const checked = z
    .object({ [key]: formOf(kind) })
    .safeParse({ [key]: spec }, { reportInput: true })
  const ofForm = checked.success ? [] : problemsOf(checked.error)
  const self = celValueOf(withDefaults(schema, spec))
  const oldSelf = before === undefined ? undefined : celValueOf(withDefaults(schema, before))
  return [...ofForm, ...brokenRules(schema, { self, oldSelf }, [key], ofForm)]
}

const forms = new Map<Kind, z.ZodType>()

function formOf(kind: Kind): z.ZodType {
  const form =
    forms.get(kind) ?? z.fromJSONSchema(JSON.parse(JSON.stringify(schemaOf(kind)), closed))
  forms.set(kind, form)
  return form
}

/** A structural schema takes no field that it does not name, and has its own word for a union. */
function closed(_key: unknown, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if ('x-kubernetes-int-or-string' in value) return { ...value, type: ['integer', 'string'] }
  return 'properties' in value ? { ...value, additionalProperties: false } : value
}

const cel = kubernetesCel(Environment)

/** A value, and what it was; undefined where it is new. */
type Values = Readonly<Record<'self' | 'oldSelf', unknown>>

/** `self.__for__` as `self.for`: cel-js does not know Kubernetes' escape of reserved words. */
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

/** @param ofForm what has the wrong form would only be an error in the rules around it. */
function brokenRules(
  schema: StructuralSchema,
  values: Values,
  path: Path,
  ofForm: readonly Problem[],
): readonly Problem[] {
  const { self, oldSelf } = values
  if (self === undefined) return []
  const isReadable = !ofForm.some(({ key }) => key.startsWith(keyOf(path)))
  const rules = isReadable ? (schema['x-kubernetes-validations'] ?? []) : []
  const own = rules
    .filter((rule) => !holds(rule, values))
    .map(({ message, messageExpression = '', fieldPath = '' }) => ({
      key: `${keyOf(path)}${fieldPath}`,
      text: message ?? String(cel.evaluate(withPlainFields(messageExpression), { self })),
    }))
  return [
    ...own,
    ...partsOf(schema, self).flatMap(([name, child, part]) => {
      const old: unknown = Reflect.get(Object(oldSelf), name)
      return brokenRules(child, { self: part, oldSelf: old }, [...path, name], ofForm)
    }),
  ]
}

type Part = readonly [name: PropertyKey, schema: StructuralSchema, value: unknown]

function partsOf(schema: StructuralSchema, value: unknown): readonly Part[] {
  const { items = {}, properties = {}, additionalProperties } = schema
  if (Array.isArray(value)) return value.map((each, index) => [index, items, each])
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).map(([name, part]) => {
    return [name, properties[name] ?? additionalProperties ?? {}, part]
  })
}
