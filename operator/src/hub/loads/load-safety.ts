import { type LoadResult, type SafetyCheck, withSafety } from '@shardnet/load-generator'
import { servedDocument } from '../../api/cluster-object.ts'
import { LABEL } from '../../objects/labels.ts'
import { safetyJobName } from '../../objects/safety-job.ts'
import { withCutRecords } from '../../plan/resharding/cut-check.ts'
import { safetyBudgetOf } from '../../plan/loads/safety-plan.ts'
import { jobOf } from './load-pods.ts'
import type { LoadTestHost, RunningTest } from './load-test-run.ts'
import { runSafetyJob } from './safety-jobs.ts'

const TURNED_OFF: SafetyCheck = {
  kind: 'notChecked',
  findings: [],
  facts: [{ name: 'turned off', value: 'by spec.safetyCheck of the LoadTest' }],
}

/** Runs the safety check of a load that has ended as a Job, and adds its outcome to the result. */
export async function addSafety(host: LoadTestHost, test: RunningTest, result: LoadResult) {
  const { object, loadTest, loaded, job } = test
  if (!loadTest.spec.safetyCheck) return { result: withSafety(result, TURNED_OFF) }
  const outcome = await runSafetyJob(host, {
    name: safetyJobName(object.metadata.name),
    owner: object,
    testnet: loaded?.observed ?? null,
    loaded: job === undefined ? null : jobOf(job, object).generation,
    describe: () => describeJob(test, result),
  })
  if (!('kind' in outcome)) return { waitsFor: outcome }
  return { result: withSafety(result, withCutRecords(outcome, loaded?.cutRecords() ?? [])) }
}

function describeJob({ object, loadTest, testnet, loaded }: RunningTest, result: LoadResult) {
  const desired = testnet === undefined ? null : servedDocument(testnet)
  const serving = loaded?.serving?.network
  if (testnet === undefined || desired?.kind !== 'Testnet' || !loaded || serving === undefined)
    return null
  return {
    testnet,
    image: loaded.image,
    labels: { [LABEL.loadTest]: object.metadata.name },
    pod: { imagePullSecrets: desired.spec.imagePullSecrets, ...loadTest.spec },
    networks: loaded.ledger(),
    serving: serving.generation,
    budget: safetyBudgetOf(result, serving),
  }
}
