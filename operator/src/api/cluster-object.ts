import { formatExpectedGot } from '@shardnet/node/config'
import type { z } from 'zod'
import { valueAt } from './schema/problem.ts'
import { type Checked, checkServedDocument, type Document, hasProblems } from './document.ts'

/** A Kubernetes object as an API server returns it. */
export interface ServedObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly labels?: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly [field: string]: unknown
}

/** Caches parsed documents by object. Every new version of an object is a new key. */
const documents = new WeakMap<ServedObject, Document | null>()

/**
 * Parses an API server's object into a document, without the fields that Kubernetes adds. Returns
 * null if it is not valid, such as an object of a later version.
 */
export function parseServedDocument(object: ServedObject): Document | null {
  const known = documents.get(object)
  if (known !== undefined) return known
  const found = checkServed(object)
  const document = hasProblems(found) ? null : found
  documents.set(object, document)
  return document
}

/** Lists the validation problems of an API server's object, one line each; empty if it is valid. */
export function listObjectProblems(object: ServedObject): readonly string[] {
  const found = checkServed(object)
  if (!hasProblems(found)) return []
  return found.map((problem) => `${problem.path}: ${formatExpectedGot(problem)}`)
}

function checkServed(object: ServedObject): Checked {
  const { apiVersion, kind, metadata } = object
  const { name, labels, annotations } = metadata
  const document = {
    apiVersion,
    kind,
    metadata: {
      name,
      ...(labels === undefined ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
    },
    spec: object['spec'],
  }
  return checkServedDocument(document, isInUse(object))
}

/**
 * Whether an operator has accepted a lasting object, perhaps under earlier rules. The API server
 * judges its edits. A Shard has only values that the hub took from such an object.
 */
function isInUse(object: ServedObject): boolean {
  if (object.kind === 'Shard') return true
  const isLasting = object.kind === 'Testnet' || object.kind === 'Cluster'
  return isLasting && valueAt(object, ['status', 'conditions', 0]) !== undefined
}

/**
 * Parses the status of an API server's object. Returns `{}` if it is missing or does not match the
 * schema.
 */
export function parseServedStatus<Status extends object>(
  schema: z.ZodType<Status>,
  object: ServedObject,
): Partial<Status> {
  const parsed = schema.safeParse(object['status'] ?? {})
  return parsed.success ? parsed.data : {}
}
