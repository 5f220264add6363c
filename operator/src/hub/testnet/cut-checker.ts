import { LABEL } from '../../objects/labels.ts'
import { nonValidatorPodFields } from '../../objects/pod-fields.ts'
import { cutCheckJobName } from '../../objects/safety-job.ts'
import { cutCheckDueInMs, advanceCutCheckRecord } from '../../plan/resharding/cut-check.ts'
import { CHECKING } from '../../plan/loads/load-test-plan.ts'
import type { Plan } from '../../plan/testnet/plan-testnet.ts'
import type { GenerationPair } from '../../plan/resharding/resharding-state.ts'
import { estimateCutCheckBudget } from '../../plan/loads/safety-plan.ts'
import type { Attempts } from '../clusters/attempts.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import { observeLoadedTestnet } from '../loads/loaded-testnet.ts'
import type { LoadTestHost } from '../loads/load-test-run.ts'
import type { NetworkReconciler } from './network-reconciler.ts'
import { notCheckedOutcome } from '../../safety/safety-outcome.ts'
import { advanceSafetyCheckJob, type SafetyHost } from '../loads/safety-jobs.ts'

type CutHost = SafetyHost & Pick<LoadTestHost, 'informers' | 'members'>

/**
 * The poll interval of the Job that checks a resharding's cut, since a Job does not change when its
 * pod cannot start.
 */
const STEP_MS = 5_000

/** Checks a resharding's predecessor and successor together, before the predecessor is removed. */
export class CutChecker {
  readonly #host: CutHost
  readonly #networks: NetworkReconciler

  constructor(host: CutHost, networks: NetworkReconciler) {
    this.#host = host
    this.#networks = networks
  }

  /**
   * Takes the next step of a cut check if it is due. Returns the milliseconds until the next call.
   */
  async advance(
    snapshot: TestnetSnapshot,
    { cutCheck }: Plan,
    attempts: Attempts,
  ): Promise<number> {
    const pair = cutCheck?.held ?? null
    if (pair === null || snapshot.desired.spec.paused) return Number.POSITIVE_INFINITY
    const dueInMs = cutCheckDueInMs(pair.to.cut, Date.now())
    await attempts.run(null, async () => {
      if (dueInMs > 0) return this.#removeUnanswered(snapshot, pair)
      // The first record also says that the successor has served, so no Job may hold it up.
      const step = pair.to.cut === undefined ? '' : await this.#step(snapshot, pair)
      const record = advanceCutCheckRecord(pair, step, Date.now())
      if (record !== null) await this.#networks.recordCut(pair.to.network, record, snapshot)
    })
    return dueInMs > 0 ? dueInMs : STEP_MS
  }

  /**
   * Deletes the Job of a cut's check that gave no answer, to free its name. A failed check's Job
   * stays.
   */
  async #removeUnanswered({ object }: TestnetSnapshot, { to }: GenerationPair): Promise<void> {
    const job = this.#host.jobs.get(
      `${object.metadata.namespace ?? ''}/${cutCheckJobName(to.network)}`,
    )
    if (job !== undefined && to.cut?.result === 'NotChecked') await this.#host.writer.remove(job)
  }

  /**
   * Advances the Job that checks a resharding's cut. Returns its outcome, a sentence on why it
   * cannot start, or '' while it runs.
   */
  async #step(snapshot: TestnetSnapshot, { from, to }: GenerationPair) {
    const { object, desired, records, shards } = snapshot
    const host = this.#host
    const generations = new Set([from, to].map(({ network }) => network.generation))
    const serving = to.network.generation
    const metadata = records.get(from.network.generation)
    if (metadata === undefined)
      return notCheckedOutcome('the predecessor’s genesis ConfigMap is gone')
    // Owned by the predecessor's genesis, the Job and its tokens go with the predecessor.
    const owner = { apiVersion: 'v1', kind: 'ConfigMap', metadata }
    const name = cutCheckJobName(to.network)
    const describe = () => {
      const loaded = observeLoadedTestnet(object, host)
      const own = shards.filter(({ plan }) => generations.has(plan.network.generation))
      const isHere = own.some(({ member }) => member.session === host.session)
      const sets = own.map(({ plan, status }) => ({ ...plan, height: status.height ?? 0 }))
      return {
        testnet: object,
        serving,
        orderedMs: to.cut?.atMs ?? Date.now(),
        labels: { [LABEL.cut]: String(serving) },
        pod: nonValidatorPodFields(desired.spec, isHere),
        auxiliaryResources: desired.spec.auxiliaryResources,
        networks: loaded.ledger().filter(({ network }) => generations.has(network.generation)),
        budget: estimateCutCheckBudget(sets, [from.network, to.network], desired.spec.storage.size),
      }
    }
    const testnet = { generation: serving, isInherited: true }
    const step = await advanceSafetyCheckJob(host, {
      name,
      owner,
      testnet,
      loaded: serving,
      describe,
    })
    return 'kind' in step ? step : step === CHECKING ? '' : step.message
  }
}
