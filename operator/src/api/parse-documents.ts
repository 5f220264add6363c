import { type Problem, formatExpectedGot } from '@shardnet/node/config'
import {
  isMap,
  isNode,
  isScalar,
  isSeq,
  type LineCounter,
  type Document as YamlDocument,
} from 'yaml'
import { isObject } from '../common/is-object.ts'
import {
  checkDocument,
  checkEditedTestnet,
  type Document,
  hasProblems,
  isKind,
} from './document.ts'
import type { KeptTestnet } from './kept-defaults.ts'
import { readYaml } from './read-yaml.ts'
import { valueAt } from './schema/problem.ts'

/** A validation problem with its file and line. For a missing field, the line is its parent's. */
export interface DocumentProblem extends Problem {
  readonly source: string
  /** The line of a manifest file that has the problem, counted from 1. */
  readonly line: number
  /** The document's kind and name, such as `Testnet demo`; empty if its kind is unknown. */
  readonly document: string
}

/** All problems of a manifest file; the message has one line for each. */
export class DocumentError extends Error {
  override readonly name = 'DocumentError'
  readonly problems: readonly DocumentProblem[]

  constructor(problems: readonly DocumentProblem[]) {
    super(problems.map(formatDocumentProblem).join('\n'))
    this.problems = problems
  }
}

/** Formats a problem as `file:line: Kind name: path: expected …, got …`. */
export function formatDocumentProblem(problem: DocumentProblem): string {
  const place = [`${problem.source}:${problem.line}`, problem.document, problem.path]
  return `${place.filter((part) => part !== '').join(': ')}: ${formatExpectedGot(problem)}`
}

/** A document with the file and line it came from, so that later checks can point at it. */
export interface Sourced {
  readonly document: Document
  readonly source: string
  /** The line number of the field at a path or, if that is missing, of its nearest parent. */
  readonly lineOf: (path: readonly PropertyKey[]) => number
}

/** Finds the stored testnet that a manifest of this name is an edit of; null if it is a new one. */
export type FindKeptTestnet = (name: string) => KeptTestnet | null

const FILE_CHARACTERS_MAX = 1_000_000

/**
 * Parses and validates a YAML file as kubectl reads it: empty documents are skipped, a `List` is
 * flattened, and `status` and server-set metadata are dropped.
 * @param source the file name for error messages.
 * @throws {DocumentError} with all problems of all documents.
 * @example const documents = parseDocuments(await readFile(file, 'utf8'), file)
 */
export function parseDocuments(
  text: string,
  source: string,
  findKept: FindKeptTestnet = () => null,
): readonly Sourced[] {
  const file = { source, line: 1, document: '', path: '' }
  if (text.length > FILE_CHARACTERS_MAX) {
    const expected = `a file of at most ${FILE_CHARACTERS_MAX} characters`
    throw new DocumentError([{ ...file, expected, got: String(text.length) }])
  }
  const { documents, lines } = readYaml(text)
  const parsed: Sourced[] = []
  const problems: DocumentProblem[] = []
  for (const { yaml, syntax } of documents) {
    problems.push(...syntax.map((problem) => ({ ...file, ...problem })))
    for (const object of syntax.length > 0 ? [] : listObjects(yaml)) {
      const result = parseObject(yaml, object, { source, lines, findKept })
      if ('document' in result) parsed.push(result)
      else problems.push(...result.problems)
    }
  }
  problems.push(...findDuplicateNames(parsed))
  if (parsed.length === 0 && problems.length === 0)
    problems.push({ ...file, expected: 'at least one document', got: 'an empty file' })
  if (problems.length > 0) throw new DocumentError(problems)
  return parsed
}

/** An object of a YAML document, with its path in that document. */
interface LocatedObject {
  readonly keys: readonly PropertyKey[]
  readonly value: unknown
}

/**
 * Lists the objects of a YAML document: none if it is empty, and all items of a list such as
 * `kubectl get -o yaml` prints.
 */
function listObjects(yaml: YamlDocument.Parsed): readonly LocatedObject[] {
  const value: unknown = yaml.toJS()
  if (value === null) return []
  if (!isObject(value)) return [{ keys: [], value }]
  const { kind, items } = value
  if (typeof kind !== 'string' || !kind.endsWith('List') || !Array.isArray(items))
    return [{ keys: [], value: stripServerFields(value) }]
  return items.map((item: unknown, place) => {
    return { keys: ['items', place], value: isObject(item) ? stripServerFields(item) : item }
  })
}

/** Fields of `metadata` that an API server fills in. */
const SERVERS_METADATA = new Set([
  'creationTimestamp',
  'deletionGracePeriodSeconds',
  'deletionTimestamp',
  'finalizers',
  'generateName',
  'generation',
  'managedFields',
  'ownerReferences',
  'resourceVersion',
  'selfLink',
  'uid',
])

function stripServerFields(object: Readonly<Record<string, unknown>>): unknown {
  const own = Object.entries(object).filter(([name]) => name !== 'status')
  const { metadata } = object
  if (!isObject(metadata)) return Object.fromEntries(own)
  const ours = Object.entries(metadata).filter(([name]) => !SERVERS_METADATA.has(name))
  // Until an API server has generated a name, its prefix is the name.
  const { generateName } = metadata
  const prefix = typeof generateName === 'string' ? { name: generateName.replace(/-+$/, '') } : {}
  return { ...Object.fromEntries(own), metadata: { ...prefix, ...Object.fromEntries(ours) } }
}

interface FileContext {
  readonly source: string
  readonly lines: LineCounter
  readonly findKept: FindKeptTestnet
}

type Parsed = Sourced | { readonly problems: readonly DocumentProblem[] }

function parseObject(
  yaml: YamlDocument.Parsed,
  { keys: place, value }: LocatedObject,
  { source, lines, findKept }: FileContext,
): Parsed {
  const lineOf = (path: readonly PropertyKey[]) =>
    lines.linePos(findNearestNode(yaml, [...place, ...path]).offset).line
  const name = valueAt(value, ['metadata', 'name'])
  const isTestnet = valueAt(value, ['kind']) === 'Testnet' && typeof name === 'string'
  const kept = isTestnet ? findKept(name) : null
  const found = kept === null ? checkDocument(value) : checkEditedTestnet(value, kept)
  if (!hasProblems(found)) return { document: found, source, lineOf }
  const document = kindAndName(value)
  const problems = found.map(({ keys, path, expected, got }) => {
    const written = describeConversion(findNearestNode(yaml, [...place, ...keys]).node)
    return { source, line: lineOf(keys), document, path, expected, got: `${got}${written}` }
  })
  return { problems }
}

/** A note for an unquoted scalar that kubectl converts, such as `yes`, `010` or `1.20`. */
function describeConversion(node: unknown): string {
  if (!isScalar(node) || typeof node.value === 'string' || node.source === undefined) return ''
  const isAsWritten = node.source === '' || node.source === String(node.value)
  return isAsWritten ? '' : `, as kubectl reads ${node.source} without quotes`
}

function kindAndName(value: unknown): string {
  const kind = valueAt(value, ['kind'])
  if (!isKind(kind)) return ''
  const name = valueAt(value, ['metadata', 'name'])
  return typeof name === 'string' ? `${kind} ${name}` : kind
}

function findDuplicateNames(parsed: readonly Sourced[]): readonly DocumentProblem[] {
  const seen = new Set<string>()
  const problems: DocumentProblem[] = []
  for (const { document, source, lineOf } of parsed) {
    const name = `${document.kind} ${document.metadata.name}`
    if (seen.has(name)) {
      const line = lineOf(['metadata', 'name'])
      const got = 'a second one'
      problems.push({
        source,
        line,
        document: name,
        path: 'metadata.name',
        expected: 'each name once',
        got,
      })
    }
    seen.add(name)
  }
  return problems
}

/**
 * Finds the offset and the node of the key at a path. If the path does not exist, the offset is
 * that of its nearest parent.
 */
function findNearestNode(
  yaml: YamlDocument.Parsed,
  path: readonly PropertyKey[],
): { readonly offset: number; readonly node: unknown } {
  let node: unknown = yaml.contents
  let offset = yaml.contents?.range[0] ?? yaml.range[0]
  for (const part of path) {
    const next = stepInto(node, part)
    if (next === undefined) return { offset, node: undefined }
    offset = next.offset ?? offset
    node = next.value
  }
  return { offset, node }
}

function stepInto(
  node: unknown,
  part: PropertyKey,
): { offset: number | undefined; value: unknown } | undefined {
  if (isSeq(node)) {
    const value = node.items[Number(part)]
    return value === undefined
      ? undefined
      : { offset: isNode(value) ? value.range?.[0] : undefined, value }
  }
  if (!isMap(node)) return undefined
  for (const { key, value } of node.items) {
    if (isScalar(key) && String(key.value) === part) return { offset: key.range?.[0], value }
  }
  return undefined
}
