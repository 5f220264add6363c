import { type LoadResult, withDeviations, withMarks } from '@shardnet/load-generator'
import { servedStatus } from '../../api/cluster-object.ts'
import { FaultStatus } from '../../api/fault-status.ts'
import type { LoadTest } from '../../api/load-test.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import { isOwnedBy, type KubernetesObject } from '../../api/kubernetes-object.ts'
import { LABEL } from '../../objects/labels.ts'
import { faultName } from '../../objects/load-faults.ts'
import { accountOfFaults, courseOfStatus } from '../../plan/faults/fault-account.ts'

/** How many deleted Faults are remembered. */
const REMOVED_MAX = 1_000

interface SeenFault {
  readonly object: KubernetesObject
  readonly removedMs?: number
}

/** The Faults of load tests, and what was last seen of those that were deleted. */
export class LoadFaults {
  readonly #faults: KindInformers
  readonly #removed = new Map<string, SeenFault>()

  constructor(faults: KindInformers) {
    this.#faults = faults
    faults.onChange((key, object) => {
      const { labels, deletionTimestamp, uid } = object.metadata
      const isGoing = deletionTimestamp !== undefined || faults.get(key) === undefined
      if (!isGoing || labels?.[LABEL.loadTest] === undefined) return
      if (this.#removed.get(key)?.object.metadata.uid === uid) return
      this.#removed.delete(key)
      this.#removed.set(key, { object, removedMs: Date.now() })
      const [oldest = ''] = this.#removed.keys()
      if (this.#removed.size > REMOVED_MAX) this.#removed.delete(oldest)
    })
  }

  /**
   * Adds to a result what the faults of its load test did, and where that differs from the plan.
   */
  addTo(result: LoadResult, { metadata }: KubernetesObject, { spec }: LoadTest): LoadResult {
    const courses = spec.faults.map((fault, index) => {
      const key = `${metadata.namespace ?? ''}/${faultName(metadata.name, index)}`
      const object = this.#faults.get(key)
      const candidates: (SeenFault | undefined)[] = [this.#removed.get(key), object && { object }]
      const seen = candidates.find((each) => each !== undefined && isOwnedBy(each.object, metadata))
      if (seen === undefined) return null
      return courseOfStatus(fault, servedStatus(FaultStatus, seen.object), seen.removedMs)
    })
    const { marks, deviations } = accountOfFaults(spec.faults, courses, result)
    return withDeviations(withMarks(result, marks), deviations)
  }
}
