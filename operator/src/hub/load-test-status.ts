import type { LoadTestStatus } from '../api/testnet-status.ts'
import {
  type Cause,
  changedConditions,
  type ConditionUpdate,
  kstatusConditions,
  mergeConditions,
  momentText,
} from '../plan/conditions.ts'
import { loadTestState } from '../plan/load-test-plan.ts'
import type { LoadTestHost, ReportedTest } from './load-test-run.ts'

/** Writes the status of a LoadTest that has no verdict yet, with what it does or waits for. */
export function reportProgress(
  host: LoadTestHost,
  test: ReportedTest,
  cause: Cause,
  status: LoadTestStatus = test.status,
): Promise<void> {
  return report(host, test, status, { type: 'Succeeded', status: 'Unknown', ...cause })
}

/** Writes the last status of a LoadTest. `reason` is that of its conditions. */
export function reportVerdict(
  host: LoadTestHost,
  test: ReportedTest,
  ended: LoadTestStatus & { readonly verdict: string },
  reason = ended.verdict,
): Promise<void> {
  const { verdict, message = '' } = ended
  return report(
    host,
    test,
    { ...test.status, ...ended, completionTime: momentText(Date.now()) },
    {
      type: 'Succeeded',
      status: verdict === 'Passed' ? 'True' : 'False',
      reason,
      message: message === '' ? 'All criteria are met.' : message,
    },
  )
}

async function report(
  { loadTests, writer, events }: LoadTestHost,
  test: ReportedTest,
  status: LoadTestStatus,
  succeeded: ConditionUpdate,
): Promise<void> {
  const { object, loadTest } = test
  const { generation = 0 } = object.metadata
  const old = test.status.conditions ?? []
  const changed = changedConditions(old, [succeeded])
  const nowMs = Date.now()
  const runsForMs = nowMs - Date.parse(status.startTime ?? momentText(nowMs))
  const state = loadTest === null ? 'Ended' : loadTestState(succeeded, loadTest, runsForMs)
  const isSaid = old.some(({ message }) => message === succeeded.message)
  if (changed.length === 0 && isSaid && status === test.status && state === status.state) return
  const isOpen = succeeded.status === 'Unknown'
  const updates: readonly ConditionUpdate[] = [
    succeeded,
    { ...succeeded, type: 'Finished', status: isOpen ? 'False' : 'True' },
    ...kstatusConditions({
      moving: isOpen ? succeeded : null,
      stuck: succeeded.status === 'False' ? succeeded : null,
    }),
  ]
  const conditions = [...mergeConditions(old, updates, generation, nowMs)]
  const after: LoadTestStatus = { ...status, observedGeneration: generation, state, conditions }
  loadTests.note(await writer.applyStatus(object, after))
  for (const { status: is, reason, message } of changed) {
    const type = is === 'False' || reason === 'OutOfReach' ? 'Warning' : 'Normal'
    await events.report(object, { type, reason, action: 'Load', note: message })
  }
}
