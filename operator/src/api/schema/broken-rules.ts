import type { Environment } from '@marcbachmann/cel-js'
import { createRequire } from 'node:module'
import { celValueOf, kubernetesCel } from './kubernetes-cel.ts'
import { type FieldProblem, problemIn, valueAt } from './problem.ts'
import type { Rule } from './rule.ts'

type Keys = readonly PropertyKey[]

/**
 * The problems of a document under the CEL rules, except transition rules and those for clusters
 * only. A rule that reads a field with a known problem is skipped.
 * @param document with its defaults, which an API server also fills in before it evaluates a rule.
 */
export function brokenRules(
  rules: readonly Rule[],
  document: unknown,
  known: readonly FieldProblem[],
): readonly FieldProblem[] {
  const value = celValueOf(document)
  return rules
    .filter(({ broken, isClusterOnly }) => broken.before === undefined && !isClusterOnly)
    .flatMap((rule) =>
      valuesAtPath(value, rule.at).flatMap(({ keys, self }) => {
        if (
          known.some((problem) => isRead(rule, keys, problem)) ||
          evaluated(rule.cel, self) === true
        )
          return []
        const blamed = [...keys, ...namesIn(rule.field ?? '')]
        const problem = problemIn(document, blamed, ruleExpectation(rule, self))
        return [{ ...problem, ...nearestWithin(rule, self) }]
      }),
    )
}

function ruleExpectation({ message, bound }: Rule, self: unknown): string {
  const text = typeof message === 'string' ? message : String(evaluated(message.cel, self))
  return bound === undefined ? text : `${bound[0]} ${String(evaluated(bound[1], self))}: ${text}`
}

/** The whole number next to a rule's bound that meets it. */
function nearestWithin({ bound }: Rule, self: unknown): Pick<FieldProblem, 'suggested'> {
  if (bound === undefined) return {}
  return { suggested: String(Number(evaluated(bound[1], self)) + (bound[0] === 'at most' ? 0 : 1)) }
}

let environment: Environment | undefined
const programs = new Map<string, ReturnType<Environment['parse']>>()

function evaluated(text: string, self: unknown): unknown {
  environment ??= loadedCel()
  const program = programs.get(text) ?? environment.parse(text)
  programs.set(text, program)
  return program({ self })
}

/**
 * Loaded for the first document that is checked: most commands check none, and it takes a third of
 * the time that Node needs to start.
 */
function loadedCel(): Environment {
  const load = createRequire(import.meta.url)
  const cel = load('@marcbachmann/cel-js') as { readonly Environment: typeof Environment }
  return kubernetesCel(cel.Environment)
}

interface Place {
  readonly keys: Keys
  readonly self: unknown
}

/** Where a rule applies: nowhere when the field is missing, once for each entry of a list. */
function valuesAtPath(value: unknown, at: readonly string[], keys: Keys = []): readonly Place[] {
  const [name, ...rest] = at
  if (value === undefined) return []
  if (name === undefined) return [{ keys, self: value }]
  if (Array.isArray(value))
    return value.flatMap((entry, index) => valuesAtPath(entry, rest, [...keys, index]))
  return valuesAtPath(valueAt(value, [name]), rest, [...keys, name])
}

function isRead({ cel }: Rule, place: Keys, { keys }: FieldProblem): boolean {
  const fields = [...cel.matchAll(/\bself((?:\.\w+)*)/g)].map(([, path = '']) => namesIn(path))
  return fields.some((names) => isWithin([...place, ...names], keys))
}

/** Whether one of two paths is a prefix of the other. */
export function isWithin(one: Keys, other: Keys): boolean {
  return one.every((key, index) => index >= other.length || key === other[index])
}

/** `.requests.cpu` as the names in it. */
function namesIn(path: string): readonly string[] {
  return path.split('.').slice(1)
}
