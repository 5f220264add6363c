import type { V1ManagedFieldsEntry } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'

/** An entry of `metadata.managedFields`: the fields that one manager has written. */
export type ManagedFields = Wire<V1ManagedFieldsEntry>

const SPEC = 'f:spec'

/**
 * Hands the `spec` of an object from the tool that created it to a manager that applies it. An
 * apply removes only fields that nobody else manages, so a restored Shard could never lose its
 * `suspend`. Returns the new entries, or null if the manager has applied the object before.
 */
export function transferSpecFields(
  entries: readonly ManagedFields[],
  manager: string,
): readonly ManagedFields[] | null {
  if (entries.some((each) => each.manager === manager && each.operation === 'Apply')) return null
  const creator = entries.find(({ subresource, fieldsV1 = {} }) => !subresource && SPEC in fieldsV1)
  if (creator === undefined) return null
  const { [SPEC]: spec, ...others } = creator.fieldsV1 as Readonly<Record<string, object>>
  return [
    ...entries.map((each) => (each === creator ? { ...each, fieldsV1: others } : each)),
    { ...creator, manager, operation: 'Apply', fieldsV1: { [SPEC]: spec } },
  ]
}
