/**
 * Lets a local testnet keep the defaults that it was created with. Its stored document has every
 * default filled in, while the user's file leaves them out. So after a release has changed one, the
 * unchanged file would read as an edit, which reshards or recreates the testnet. The testnet
 * therefore remembers which fields hold a default, and a file that leaves out such a field means
 * the stored value. In a cluster the API server keeps the defaults of an object in this way.
 */
import { isDeepStrictEqual } from 'node:util'
import { isObject } from '../common/is-object.ts'
import { API_VERSION } from './schema/field.ts'
import { valueAt } from './schema/problem.ts'
import { Testnet } from './testnet.ts'

/** The stored document of a local testnet, with the origin of its values. */
export interface KeptTestnet {
  readonly document: Testnet
  /** The paths, such as `spec.shards`, of the fields that got their value as a default. */
  readonly defaulted: readonly string[]
}

/**
 * Lists the fields of a document that hold a default: today's, or the one that they had before.
 * @param before the testnet that the document is an edit of.
 */
export function listDefaultedFields(document: Testnet, before?: KeptTestnet): string[] {
  const unchanged = (before?.defaulted ?? []).filter((path) =>
    isSameAt(path, document, before?.document),
  )
  return [...new Set([...listEqualFields(document, buildDefaults()), ...unchanged])]
}

/** Lists the paths of the values in `defaults` that a document has too. */
export function listEqualFields(document: Testnet, defaults: { readonly spec: object }): string[] {
  return listValuePaths(defaults.spec, 'spec').filter((path) => isSameAt(path, document, defaults))
}

/**
 * Adds to an unchecked manifest the earlier defaults that the stored testnet has kept.
 * @param fillDefaults gives a manifest with today's defaults, and so shows which groups it has.
 */
export function addKeptDefaults(
  written: unknown,
  { document, defaulted }: KeptTestnet,
  fillDefaults: (manifest: unknown) => unknown,
): unknown {
  const defaults = buildDefaults()
  return defaulted
    .filter((path) => !isSameAt(path, document, defaults))
    .map((path) => path.split('.'))
    .filter((keys) => (valueAt(written, keys) ?? null) === null)
    .filter((keys) => isObject(valueAt(fillDefaults(written), keys.slice(0, -1))))
    .reduce((manifest, keys) => withValueAt(manifest, keys, valueAt(document, keys)), written)
}

/** Builds a Testnet with today's defaults, also in the optional groups that a local one uses. */
function buildDefaults(): Testnet {
  const spec = { genesis: { evm: {} } }
  return Testnet.parse({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'a' }, spec })
}

function listValuePaths(value: unknown, path: string): string[] {
  if (!isObject(value)) return [path]
  return Object.entries(value).flatMap(([name, field]) => listValuePaths(field, `${path}.${name}`))
}

function isSameAt(path: string, one: unknown, other: unknown): boolean {
  const keys = path.split('.')
  return isDeepStrictEqual(valueAt(one, keys), valueAt(other, keys))
}

function withValueAt(parent: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value
  return { ...Object(parent), [key]: withValueAt(valueAt(parent, [key]), rest, value) }
}
