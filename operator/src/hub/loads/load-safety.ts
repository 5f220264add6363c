import { type LoadFigures, SAFETY_TURNED_OFF } from '@shardnet/load-generator'
import { parseServedDocument } from '../../api/cluster-object.ts'
import { LABEL } from '../../objects/labels.ts'
import { safetyJobName } from '../../objects/safety-job.ts'
import { mergeCutCheckRecords } from '../../plan/resharding/cut-check.ts'
import { estimateSafetyCheckBudget } from '../../plan/loads/safety-plan.ts'
import { toObservedJob } from './load-pods.ts'
import type { LoadTestHost, RunningTest } from './load-test-run.ts'
import { advanceSafetyCheckJob } from './safety-jobs.ts'

/**
 * Runs a load's safety check as a Job. Returns its outcome, or the reason why it is still waiting.
 */
export async function runLoadSafetyCheck(
  host: LoadTestHost,
  test: RunningTest,
  figures: LoadFigures,
) {
  const { object, loadTest, loaded, job } = test
  if (!loadTest.spec.safetyCheck) return SAFETY_TURNED_OFF
  const outcome = await advanceSafetyCheckJob(host, {
    name: safetyJobName(object.metadata.name),
    owner: object,
    testnet: loaded?.observed ?? null,
    loaded: job === undefined ? null : toObservedJob(job, object).generation,
    describe: () => describeJob(test, figures),
  })
  return 'kind' in outcome ? mergeCutCheckRecords(outcome, loaded?.cutRecords() ?? []) : outcome
}

function describeJob({ object, loadTest, testnet, loaded }: RunningTest, figures: LoadFigures) {
  const desired = testnet === undefined ? null : parseServedDocument(testnet)
  const serving = loaded?.serving?.network
  if (testnet === undefined || desired?.kind !== 'Testnet' || !loaded || serving === undefined)
    return null
  const networks = loaded.ledger()
  const ledger = networks.map(({ network }) => network)
  return {
    testnet,
    labels: { [LABEL.loadTest]: object.metadata.name },
    pod: { imagePullSecrets: desired.spec.imagePullSecrets, ...loadTest.spec },
    auxiliaryResources: desired.spec.auxiliaryResources,
    networks,
    orderedMs: Date.parse(figures.startedAt) + figures.elapsedMs,
    serving: serving.generation,
    budget: estimateSafetyCheckBudget(listShardWork(figures), serving, ledger),
  }
}

function listShardWork({ shards }: LoadFigures) {
  return shards.map(({ sent, heightFirst, heightLast }) => {
    return { blocks: heightLast - heightFirst, transactions: sent }
  })
}
