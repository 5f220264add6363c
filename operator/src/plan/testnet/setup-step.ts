/** Says what the state of the Job of a program's setup means for its Testnet. */
import type { V1Pod } from '@kubernetes/client-node'
import { AGENT_CONTAINER, IMAGE_UNFIT_EXIT_CODE } from '../../api/agent-config.ts'
import type { Wire } from '../../api/schema/wire.ts'
import { shortenMessage } from '../kubernetes/pod-problem.ts'
import type { Blocker } from './hub-plan.ts'

export const SETTING_UP: Blocker = {
  reason: 'SettingUp',
  message: 'The script spec.program.setup runs in a Job.',
}

/** Explains why the Job of a setup has failed, from the statuses of its pods. */
export function explainSetupFailure(job: string, pods: readonly Wire<V1Pod>[]): Blocker {
  const [failed] = pods
    .flatMap(({ status }) => [status?.initContainerStatuses ?? [], status?.containerStatuses ?? []])
    .flat()
    .flatMap(({ name, state }) =>
      state?.terminated?.exitCode ? { ...state.terminated, name } : [],
    )
  const again = `It runs again after an edit of the image or of env, or when its Job is deleted. See: kubectl logs job/${job}`
  if (failed === undefined) return { reason: 'SetupFailed', message: `The setup failed. ${again}` }
  const words = shortenMessage(failed.message || (failed.reason ?? ''))
  if (failed.name === AGENT_CONTAINER) {
    const message = `spec.image has no agent for programs: set it to this release. It said: ${words}`
    return { reason: 'ImageCannotStart', message }
  }
  if (failed.reason === 'StartError') {
    const message = `spec.program.image cannot be started as user 65532: ${words}`
    return { reason: 'ImageCannotStart', message }
  }
  const reason = failed.exitCode === IMAGE_UNFIT_EXIT_CODE ? 'ImageCannotStart' : 'SetupFailed'
  return { reason, message: `The setup failed: ${words} ${again}` }
}
