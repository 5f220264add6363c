import type { V1ManagedFieldsEntry } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'

/** An entry of `metadata.managedFields`: the fields that one manager has written. */
export type ManagedFields = Wire<V1ManagedFieldsEntry>

/** A tree of field names, such as `{ 'f:spec': { 'f:suspend': {} } }`. */
interface FieldSet {
  readonly [field: string]: FieldSet
}

const SPEC = 'f:spec'

/**
 * Makes one manager the only one of an object's `spec`. An apply removes only fields that nobody
 * else manages, and the tool that restores an object manages all of them, often beside the managers
 * of the original. Returns the new entries, or null if no other manager has a part of the `spec`.
 */
export function transferSpecFields(
  entries: readonly ManagedFields[],
  manager: string,
): readonly ManagedFields[] | null {
  const fieldsOf = (entry: ManagedFields | undefined) => (entry?.fieldsV1 ?? {}) as FieldSet
  const own = entries.find((each) => each.manager === manager && each.operation === 'Apply')
  const others = entries.filter((each) => each !== own)
  const sharing = others.filter((each) => !each.subresource && SPEC in fieldsOf(each))
  const [first] = sharing
  if (first === undefined) return null
  const specs = sharing.map((each) => ({ [SPEC]: fieldsOf(each)[SPEC] ?? {} }))
  const stripped = others.map((each) => {
    const { [SPEC]: _spec, ...fieldsV1 } = fieldsOf(each)
    return sharing.includes(each) ? { ...each, fieldsV1 } : each
  })
  const fieldsV1 = specs.reduce(unite, fieldsOf(own))
  return [...stripped, { ...first, manager, operation: 'Apply', fieldsV1 }]
}

function unite(one: FieldSet, other: FieldSet): FieldSet {
  const added = Object.entries(other).map(([name, set]) => [name, unite(one[name] ?? {}, set)])
  return { ...one, ...Object.fromEntries(added) }
}
