import { Environment } from '@marcbachmann/cel-js'
import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { z } from 'zod'
import {
  celValueOf,
  kubernetesCel,
  withPlainFields,
} from '../../../operator/src/api/kubernetes-cel.ts'
import { keyOf, problemsOf, type Problem } from './problem.ts'

const KINDS = '../../../charts/shardnet-crds/templates'

type Path = readonly PropertyKey[]

/** A schema as a kind has it: OpenAPI with Kubernetes' rules. */
interface KindSchema {
  readonly default?: unknown
  readonly properties?: Readonly<Record<string, KindSchema>>
  readonly additionalProperties?: KindSchema | false
  readonly items?: KindSchema
  readonly 'x-kubernetes-validations'?: readonly KindRule[]
}

interface KindRule {
  readonly rule: string
  readonly message?: string
  readonly messageExpression?: string
  readonly fieldPath?: string
  readonly optionalOldSelf?: boolean
}

type Kind = 'testnets' | 'loadtests'

const schemas = new Map<Kind, KindSchema>()

function schemaOf(kind: Kind): KindSchema {
  const known = schemas.get(kind)
  if (known !== undefined) return known
  const text = readFileSync(new URL(`${KINDS}/${kind}.yaml`, import.meta.url), 'utf8')
  const schema = parse(text, closed).spec.versions[0].schema.openAPIV3Schema.properties.spec
  schemas.set(kind, schema)
  return schema
}

/** A specification as an API server stores it. */
export function withKindDefaults(kind: Kind, spec: object): unknown {
  return withDefaults(schemaOf(kind), spec)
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
  const form = z.object({ [key]: z.fromJSONSchema(schema as z.core.JSONSchema.JSONSchema) })
  const checked = form.safeParse({ [key]: spec }, { reportInput: true })
  const ofForm = checked.success ? [] : problemsOf(checked.error)
  const known = ofForm.map((problem) => problem.key)
  // What has the wrong form already would only be an error in a rule.
  const isReadable = (path: Path) => !known.some((other) => other.startsWith(keyOf(path)))
  const self = celValueOf(withDefaults(schema, spec))
  const oldSelf = before === undefined ? undefined : celValueOf(withDefaults(schema, before))
  return [...ofForm, ...brokenRules(schema, { self, oldSelf }, [key], isReadable)]
}

/** A structural schema takes no field that it does not name. */
function closed(_key: unknown, value: unknown): unknown {
  const isSchema = typeof value === 'object' && value !== null && 'properties' in value
  return isSchema ? { ...value, additionalProperties: false } : value
}

/** As the API server fills it in before it evaluates a rule. */
function withDefaults(schema: KindSchema, value: unknown): unknown {
  const given = value ?? schema.default
  if (Array.isArray(given)) return given.map((each) => withDefaults(schema.items ?? {}, each))
  if (typeof given !== 'object' || given === null || schema.properties === undefined) return given
  const fields = Object.entries(schema.properties).map(([name, child]) => {
    return [name, withDefaults(child, Reflect.get(given, name))]
  })
  return { ...given, ...Object.fromEntries(fields) }
}

const cel = kubernetesCel(Environment)

/** A value, and what it was; undefined where it is new. */
type Values = Readonly<Record<'self' | 'oldSelf', unknown>>

function holds({ rule, optionalOldSelf }: KindRule, { self, oldSelf }: Values): boolean {
  const isNew = oldSelf === undefined
  if (isNew && optionalOldSelf !== true && /\boldSelf\b/.test(rule)) return true
  const plain = withPlainFields(rule)
    .replaceAll('oldSelf.hasValue()', String(!isNew))
    .replaceAll('oldSelf.value()', 'oldSelf')
  return cel.evaluate(plain, { self, oldSelf: oldSelf ?? {} }) === true
}

function brokenRules(
  schema: KindSchema,
  values: Values,
  path: Path,
  isReadable: (path: Path) => boolean,
): readonly Problem[] {
  const { self, oldSelf } = values
  if (self === undefined) return []
  const rules = isReadable(path) ? (schema['x-kubernetes-validations'] ?? []) : []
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
      return brokenRules(child, { self: part, oldSelf: old }, [...path, name], isReadable)
    }),
  ]
}

type Part = readonly [name: PropertyKey, schema: KindSchema, value: unknown]

function partsOf(schema: KindSchema, value: unknown): readonly Part[] {
  const { items = {}, properties = {}, additionalProperties } = schema
  if (Array.isArray(value)) return value.map((each, index) => [index, items, each])
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).map(([name, part]) => {
    return [name, properties[name] ?? (additionalProperties || {}), part]
  })
}
