import { RESOURCES } from '../../client/resource.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import { hasSuspendedSet } from '../../plan/network/shard-plan.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'

/**
 * Asks the API servers for deleted volume claims before a suspension begins, which would remove
 * them with their pods. The Shards report them too, but late, and not while their operator is down.
 * @throws ApiError
 */
export async function withDeletedClaims(snapshot: TestnetSnapshot): Promise<TestnetSnapshot> {
  const { object, desired, shards, hub } = snapshot
  if (desired.spec.suspend !== true || hasSuspendedSet(shards)) return snapshot
  const { name, namespace = '' } = object.metadata
  const labelSelector = `${LABEL.testnet}=${name},app.kubernetes.io/component=${COMPONENT.validator}`
  const reached = shards.filter(({ member }) => member.isReachable)
  for (const { client } of new Set(reached.map(({ member }) => member.session))) {
    const claims = await client.list(RESOURCES.persistentVolumeClaims, namespace, { labelSelector })
    if (claims.some(({ metadata }) => metadata.deletionTimestamp !== undefined))
      return { ...snapshot, hub: { ...hub, observed: { ...hub.observed, hasDeletedClaims: true } } }
  }
  return snapshot
}
