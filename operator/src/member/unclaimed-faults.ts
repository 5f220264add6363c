import { servedStatus } from '../api/cluster-object.ts'
import { FaultStatus } from '../api/fault-status.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { RoleOptions } from '../client/role.ts'
import { FAULT_UID } from '../objects/labels.ts'
import { type ConditionUpdate, mergeConditions } from '../plan/kubernetes/conditions.ts'

/** A hub says something of a new Fault within a second or two. */
const UNCLAIMED_MS = 15_000
/** Not the manager of the member's reports: each apply gives up what the one before had set. */
const MANAGER = 'shardnet-unclaimed-fault'

const NO_HUB: ConditionUpdate = {
  type: 'Succeeded',
  status: 'Unknown',
  reason: 'NoHub',
  message:
    'No operator with the hub role runs in this cluster. Create the Fault beside its Testnet, in the hub; selector.clusters aims it at this cluster.',
}

/** Marks a Fault that no hub has picked up with the reason `NoHub`. Returns the requeue delay. */
export async function noteUnclaimed(
  key: string,
  faults: KindInformers,
  { session }: Pick<RoleOptions, 'session'>,
): Promise<number | null> {
  const object = faults.get(key)
  if (object === undefined) return null
  const { creationTimestamp = '', deletionTimestamp, annotations, generation = 0 } = object.metadata
  const isClaimed =
    annotations?.[FAULT_UID] !== undefined || servedStatus(FaultStatus, object).state !== undefined
  if (isClaimed || deletionTimestamp !== undefined) return null
  const restMs = Date.parse(creationTimestamp) + UNCLAIMED_MS - Date.now()
  if (restMs > 0) return restMs
  const conditions = mergeConditions([], [NO_HUB], generation, Date.now())
  const status = { state: 'Waiting', observedGeneration: generation, conditions }
  faults.note(await session.writer(MANAGER).applyStatus(object, status))
  return null
}
