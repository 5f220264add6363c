/**
 * The texts of documents that may hold a secret. They are known by their fields and not by their
 * look: a program's scripts and variables, a workload's options, and the annotations of pods.
 */
import { isPublicOption } from '@shardnet/load-generator/schema'

const PRIVATE =
  /^(?:program\.(?:setup|start|check)$|program\.(?:upgrades\[\d+\]\.)?env\.|podMetadata\.annotations\.)/
const OPTION = 'workload.options.'

/** The private texts of some documents, by the paths that `--set` takes. */
export type PrivateTexts = ReadonlyMap<string, string>

/** Gives the text that takes the place of a private one. */
export type ReplaceText = (text: string, path: string) => string

/** Copies the value at a path below `spec`, and replaces each private text in it. */
export function replaceTexts<Value>(
  value: Value,
  replace: ReplaceText,
  keys: readonly (string | number)[] = [],
): Value {
  const enter = (child: unknown, key: string | number) =>
    replaceTexts(child, replace, [...keys, key])
  if (Array.isArray(value)) return value.map(enter) as Value
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([key, child]) => [key, enter(child, key)]),
    ) as Value
  if (typeof value !== 'string' || value === '') return value
  const path = keys
    .map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`))
    .join('')
    .slice(1)
  const isPrivate = path.startsWith(OPTION) ? !isPublicOption(value) : PRIVATE.test(path)
  return isPrivate ? (replace(value, path) as Value) : value
}

/** Lists the private texts of documents. */
export function listPrivateTexts(documents: readonly { readonly spec: unknown }[]): PrivateTexts {
  const texts = new Map<string, string>()
  for (const { spec } of documents)
    replaceTexts(spec, (text, path) => texts.getOrInsert(path, text))
  return texts
}
