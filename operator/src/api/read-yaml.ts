/**
 * The one reader of users' YAML and JSON: manifests, the values of `--set`, and the files that
 * these name. It reads scalars as kubectl does, and gives each syntax error its line.
 */
import type { Problem } from '@shardnet/node/config'
import { type Document, isScalar, LineCounter, parseAllDocuments, visit } from 'yaml'
import { errorMessage } from '../common/error-message.ts'
import { findLateMergeKeys, kubectlTags } from './schema/kubectl-yaml.ts'

/** A reason why a text cannot be read as YAML, with its line, counted from 1. */
interface SyntaxProblem extends Omit<Problem, 'path'> {
  readonly line: number
}

interface YamlFile {
  /** The documents of a file. One with a syntax problem must not be converted to a value. */
  readonly documents: readonly {
    readonly yaml: Document.Parsed
    readonly syntax: readonly SyntaxProblem[]
  }[]
  readonly lines: LineCounter
}

const OPTIONS = {
  schema: 'failsafe',
  customTags: kubectlTags,
  prettyErrors: false,
  logLevel: 'error',
} as const
const OTHER_COMMENT = 'a comment that does not begin with #'
const WHOLE_NUMBER = /^(?:[1-9]\d*|0x[\da-f]+)$/i

/** Parses the documents of a YAML or JSON text, and finds their syntax problems. */
export function readYaml(text: string): YamlFile {
  const lines = new LineCounter()
  // YAML ends a line at a lone carriage return too, but the `yaml` package does not.
  const whole = text.replaceAll(/\r\n?/g, '\n')
  const parsed = parseAllDocuments(whole, { ...OPTIONS, lineCounter: lines })
  const documents = parsed.map((yaml) => ({ yaml, syntax: findSyntaxProblems(yaml, whole, lines) }))
  return { documents, lines }
}

/**
 * Parses a text with one value, such as a genesis file, or returns its first problem. A whole
 * number beyond 2^53 becomes a string of its digits, so that a balance stays exact.
 */
export function parseYamlValue(text: string): { readonly value: unknown } | SyntaxProblem {
  const { documents, lines } = readYaml(text)
  const [problem] = documents.flatMap(({ syntax }) => syntax)
  if (problem !== undefined) return problem
  const [first, second] = documents
    .map(({ yaml }) => yaml)
    .filter(({ contents }) => !isScalar(contents) || contents.source !== '')
  if (first === undefined) return { line: 1, expected: 'YAML or JSON', got: 'nothing' }
  if (second !== undefined)
    return { line: lines.linePos(second.range[0]).line, expected: 'one document', got: 'a second' }
  visit(first, {
    Scalar: (_, scalar) => {
      const isRounded = typeof scalar.value === 'number' && !Number.isSafeInteger(scalar.value)
      if (isRounded && WHOLE_NUMBER.test(scalar.source ?? '')) scalar.value = scalar.source
    },
  })
  return { value: first.toJS() }
}

/** The cause of a syntax error in this text, if the parser's message would not name it. */
function findHiddenCause(wrong: string): string | null {
  if (/^\/[/*]/.test(wrong)) return OTHER_COMMENT
  return wrong.includes('\u00A0') ? 'a no-break space in place of a space' : null
}

function findSyntaxProblems(
  yaml: Document.Parsed,
  text: string,
  lines: LineCounter,
): readonly SyntaxProblem[] {
  const problems: SyntaxProblem[] = []
  const add = (offset: number | undefined, expected: string, got: string) =>
    void problems.push({ line: lines.linePos(offset ?? 0).line, expected, got })
  visit(yaml, {
    // Such a comment becomes a part of the next name, and the field would be taken for another.
    Scalar: (_, { type, source = '', range }, path) => {
      const isInBraces = path.some((node) => 'flow' in node && node.flow)
      if (type === 'PLAIN' && isInBraces && /^\/[/*]/.test(source) && /\s/.test(source))
        add(range?.[0], 'YAML', OTHER_COMMENT)
    },
    Alias: (_, alias, path) => {
      if (path.some((node) => 'anchor' in node && node.anchor === alias.source))
        add(alias.range?.[0], 'YAML', 'an alias inside its own anchor')
    },
  })
  if (problems.length > 0) return problems
  for (const { pos, message } of yaml.errors)
    add(pos[0], 'YAML', findHiddenCause(text.slice(...pos)) ?? message)
  if (problems.length > 0) return problems
  for (const { range } of findLateMergeKeys(yaml)) {
    const expected = '`<<` as the first field of its group: below others, kubectl overwrites them'
    add(range?.[0], expected, '`<<` below another field')
  }
  if (problems.length > 0) return problems
  try {
    yaml.toJS()
  } catch (error) {
    // `toJS` throws for an unknown alias, and for more aliases than its `maxAliasCount` of 100.
    add(yaml.range[0], 'YAML', errorMessage(error))
  }
  return problems
}
