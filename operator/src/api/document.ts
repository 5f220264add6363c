/**
 * The five kinds of `shardnet.dev/v1alpha1`, and the validation of a document of any of them.
 *
 * One manifest is read by the CLI on a laptop and by an API server in a cluster, and their checks
 * should not drift apart. So each kind is defined once. A zod schema gives its fields, defaults and
 * descriptions (`testnet.ts`, `load-test.ts`, `fault.ts`, `cluster.ts`, `shard.ts`, with the pod
 * fields in `pod.ts`). CEL rules, which `rules.ts` collects, add further constraints. `../crd`
 * turns both into CRDs, and `checkDocument` evaluates both in this process. It skips the rules
 * about changes and those marked `isClusterOnly`, and adds checks that are not written in CEL, such
 * as those of `regions.ts`.
 *
 * `parse-documents.ts` reads YAML manifests and gives each problem its line, and `run-documents.ts`
 * picks the Testnet, LoadTest and Faults of one run from a file. `cluster-object.ts` parses stored
 * objects for the controllers. The schemas of the statuses are in `testnet-status.ts` and
 * `fault-status.ts`.
 *
 * A stored document may be older than a rule or a default, so those apply only to what the user
 * edits. `schema/without-rules.ts` reads it, and `kept-defaults.ts` keeps its defaults.
 */
import { resolveArrivals, findImpossibleCriteria } from '@shardnet/load-generator/schema'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import {
  toStructuralSchema,
  type StructuralSchema,
  fillSchemaDefaults,
  dropNullFields,
} from './schema/structural-schema.ts'
import { findBrokenRules, doPathsOverlap } from './schema/broken-rules.ts'
import { Cluster } from './cluster.ts'
import { trimEvmAlloc } from './evm.ts'
import { Fault } from './fault.ts'
import { API_VERSION } from './schema/field.ts'
import { withoutRules } from './schema/without-rules.ts'
import { addKeptDefaults, type KeptTestnet } from './kept-defaults.ts'
import { Arrivals, LoadTest } from './load-test.ts'
import {
  type FieldProblem,
  createFieldProblem,
  convertZodError,
  valueAt,
} from './schema/problem.ts'
import { findRegionProblems } from './regions.ts'
import { rulesOfKind } from './rules.ts'
import { Shard } from './shard.ts'
import { Testnet } from './testnet.ts'

/** A validated object of any kind in `shardnet.dev/v1alpha1`, with its defaults filled in. */
export type Document = Testnet | LoadTest | Fault | Cluster | Shard

/** A valid document with its defaults, or else all of its problems. */
export type Checked = Document | readonly FieldProblem[]

/** The schema of each kind. */
export const schemaOfKind: Readonly<Record<Document['kind'], z.ZodType<Document>>> = {
  Testnet,
  LoadTest,
  Fault,
  Cluster,
  Shard,
}

/** Whether a text names one of our kinds. */
export function isKind(text: unknown): text is Document['kind'] {
  return typeof text === 'string' && Object.hasOwn(schemaOfKind, text)
}

/** Narrows the result of {@link checkDocument} to its list of problems. */
export function hasProblems(
  found: Document | readonly FieldProblem[],
): found is readonly FieldProblem[] {
  return Array.isArray(found)
}

/**
 * Validates a value against the schema and the CEL rules of its `kind`.
 * @returns the document with its defaults, or all of its problems.
 * @example const found = checkDocument(JSON.parse(text)); if (!hasProblems(found)) use(found)
 */
export function checkDocument(value: unknown): Checked {
  return checkWithRules(value, { isServed: false, isTolerated: () => false })
}

/**
 * Validates an object that was read from an API server, which has evaluated the CEL rules already.
 * @param isAccepted whether it is in use, so that only its fields and their types are checked.
 */
export function checkServedDocument(value: unknown, isAccepted: boolean): Checked {
  return checkWithRules(value, { isServed: true, isTolerated: () => isAccepted })
}

/**
 * Validates a new version of a stored Testnet. A field that it leaves out keeps its earlier
 * default, and a value that it does not change may go on breaking a rule.
 */
export function checkEditedTestnet(value: unknown, stored: KeptTestnet): Checked {
  const known: FieldProblem[] = []
  const note = (problem: FieldProblem): boolean => known.push(problem) > 0
  checkWithRules(stored.document, { isServed: false, isTolerated: note })
  const isTolerated = (problem: FieldProblem, edited: unknown): boolean =>
    known.some((each) => isDeepStrictEqual(each, problem)) &&
    isDeepStrictEqual(valueAt(edited, problem.keys), valueAt(stored.document, problem.keys))
  const fillDefaults = (manifest: unknown) => fillSchemaDefaults(servedSchema('Testnet'), manifest)
  const kept = addKeptDefaults(value, stored, fillDefaults)
  return checkWithRules(kept, { isServed: false, isTolerated })
}

interface RuleChoice {
  readonly isServed: boolean
  /** Whether a document may have this problem, provided that its fields have the right types. */
  readonly isTolerated: (problem: FieldProblem, document: unknown) => boolean
}

function checkWithRules(value: unknown, { isServed, isTolerated }: RuleChoice): Checked {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return [
      createFieldProblem(
        [],
        `a document with apiVersion "${API_VERSION}" and a kind`,
        // A file of plain text may be a key that was given in the wrong place.
        typeof value === 'string' ? 'plain text' : JSON.stringify(value),
      ),
    ]
  }
  const kind: unknown = Reflect.get(value, 'kind')
  if (!isKind(kind)) {
    const expected = `one of ${Object.keys(schemaOfKind).join(', ')}`
    return [
      createFieldProblem(['kind'], expected, kind === undefined ? 'nothing' : JSON.stringify(kind)),
    ]
  }
  const written = kind === 'Testnet' ? replaceField(value, ALLOC_PATH, trimEvmAlloc) : value
  const { data, whole, wrong } = parseFields(kind, written, isTolerated)
  const isRefused = (problem: FieldProblem): boolean => !isTolerated(problem, whole)
  const problems = [
    ...wrong,
    ...(isServed ? [] : findBrokenRules(rulesOfKind[kind], whole, wrong).filter(isRefused)),
    ...(kind === 'LoadTest' ? findUnmeetableCriteria(whole as LoadTest, wrong) : []),
  ]
  if (data === undefined || problems.length > 0) return problems
  const ofRegions =
    data.kind === 'Testnet' && !isServed ? findRegionProblems(data.spec).filter(isRefused) : []
  return ofRegions.length === 0 ? data : ofRegions
}

interface ParsedFields {
  /** The document, unless a field is wrong. */
  readonly data?: Document
  /** The value with its defaults, even if a field is wrong. */
  readonly whole: unknown
  readonly wrong: readonly FieldProblem[]
}

/** Checks a document against the zod schema of its kind. */
function parseFields(
  kind: Document['kind'],
  written: unknown,
  isTolerated: RuleChoice['isTolerated'],
): ParsedFields {
  const asWritten = schemaOfKind[kind].safeParse(written)
  // Most documents have no null, and need not wait for the structural schema.
  const given = asWritten.success ? written : dropNullFields(servedSchema(kind), written)
  const { success, data, error } = asWritten.success
    ? asWritten
    : schemaOfKind[kind].safeParse(given)
  if (success) return { data, whole: data, wrong: [] }
  const whole = fillSchemaDefaults(servedSchema(kind), given)
  const all = convertZodError(error, given)
  const refused = all.filter((problem) => !isTolerated(problem, whole))
  if (refused.length > 0) return { whole, wrong: refused }
  const typed = withoutRules(schemaOfKind[kind]).safeParse(given).data
  return typed === undefined ? { whole, wrong: all } : { data: typed, whole: typed, wrong: [] }
}

const ALLOC_PATH = ['spec', 'genesis', 'evm', 'alloc']

/** Copies a value with the field at a path replaced, if it has that field. */
function replaceField(
  value: unknown,
  path: readonly string[],
  replace: (field: unknown) => unknown,
): unknown {
  const [key, ...rest] = path
  if (key === undefined) return replace(value)
  if (valueAt(value, path) === undefined) return value
  return { ...Object(value), [key]: replaceField(valueAt(value, [key]), rest, replace) }
}

const served = new Map<Document['kind'], StructuralSchema>()

/**
 * The structural schema of a Kubernetes kind. It fills in defaults as an API server does, even in
 * an invalid document, so that the rules can be checked there too.
 */
function servedSchema(kind: Document['kind']): StructuralSchema {
  const schema =
    served.get(kind) ??
    toStructuralSchema(z.toJSONSchema(schemaOfKind[kind], { io: 'input' }), kind)
  served.set(kind, schema)
  return schema
}

/** Finds the pass criteria that the load schedule cannot meet. CEL cannot compute these. */
function findUnmeetableCriteria(
  { spec }: LoadTest,
  wrong: readonly FieldProblem[],
): readonly FieldProblem[] {
  const isSound = ['criteria', 'arrivals'].every((name) =>
    wrong.every(({ keys }) => !doPathsOverlap(['spec', name], keys)),
  )
  // A search has rates of its own.
  if (!isSound || spec.search !== undefined) return []
  return findImpossibleCriteria(spec.criteria, resolveArrivals(Arrivals.parse(spec.arrivals))).map(
    ({ path, expected, got }) => createFieldProblem(path.split('.'), expected, got),
  )
}
