import { documentOf, statusOf } from '../api/cluster-object.ts'
import { FaultStatus } from '../api/testnet-status.ts'
import { mergeConditions } from '../plan/conditions.ts'
import { windowOf } from '../plan/fault-plan.ts'
import { NO_MEMBER } from '../plan/fault-place.ts'
import { controllerQueue } from '../client/controller-queue.ts'
import { keyOf } from '../client/informer.ts'
import { RESOURCES } from '../client/resource.ts'
import { Controlled, type Role, type RoleOptions } from '../client/role.ts'

/** A member says something of a Fault within a second or two of its time. */
const UNCLAIMED_MS = 15_000
const MANAGER = 'shardnet-hub'

/**
 * For a hub without the member role: sets the condition `NoMember` on Faults that no member has
 * picked up.
 */
export function unclaimedFaultsRole(options: RoleOptions): Role {
  const { session, events } = options
  const faults = session.follow(RESOURCES.faults)
  const writer = session.writer(MANAGER)
  const reconcile = async (key: string): Promise<number | null> => {
    const object = faults.get(key)
    const fault = object === undefined ? null : documentOf(object)
    if (object === undefined || fault?.kind !== 'Fault') return null
    const { metadata } = object
    const { conditions = [] } = statusOf(FaultStatus, object)
    if (metadata.deletionTimestamp !== undefined || conditions.length > 0) return null
    const { atMs } = windowOf(fault.spec)
    const restMs = Date.parse(metadata.creationTimestamp ?? '') + atMs + UNCLAIMED_MS - Date.now()
    if (restMs > 0) return restMs
    const { generation = 0 } = metadata
    const merged = mergeConditions(conditions, [NO_MEMBER], generation, Date.now())
    const status = { state: 'Waiting', observedGeneration: generation, conditions: merged }
    faults.note(await writer.applyStatus(object, status))
    const { reason, message: note } = NO_MEMBER
    await events.report(object, { type: 'Warning', reason, action: 'Inject', note })
    return null
  }
  const queue = controllerQueue({ ...options, name: 'fault', reconcile })
  const role = new Controlled(queue, reconcile, () => faults.all().map(keyOf))
  faults.onChange((key) => role.add(key))
  return role
}
