/**
 * Prepares a step that has `needs` for the test runner (tools/suites), which passes it as JSON.
 * It checks that the machine has what the step needs (`requirements.ts`), installs the pinned
 * programs, and starts or builds what the step's files share, such as a cluster or a release
 * (`shared-setup.ts`). It sends the runner the environment variables by which the files find that.
 * When the runner tells it to stop, or exits, it stops what it started.
 */

import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { StuckError } from '@shardnet/node/until'
import type { Need, Shared } from '../../../tools/suites/step.ts'
import { ensureTools } from '../cluster/build/build-tools.ts'
import { E2eError } from '../cluster/e2e-error.ts'
import { mustCapture } from '../cluster/process/capture.ts'
import { requireMachine, toolsOf } from './requirements.ts'
import { SharedSetup } from './shared-setup.ts'

const INFRA_INSTALLER = join(import.meta.dirname, '..', '..', '..', 'tools', 'test-infra.ts')

interface Request {
  readonly files: readonly string[]
  readonly needs: readonly Need[]
  readonly shared?: Shared
  readonly install: boolean
}

/**
 * The needs that remain where KUBECONFIG names the user's cluster.
 * @throws {E2eError} for tests that would stop, cut off or fill that cluster.
 */
function needsOnOwnCluster({ files, needs, shared }: Request): readonly Need[] {
  if (needs.includes('real-nodes'))
    throw new E2eError('KUBECONFIG names a cluster, and this step makes nodes of its own.')
  if (shared !== 'fake-nodes') return needs
  if (files.some((file) => !file.endsWith('/lifecycle.test.ts')))
    throw new E2eError('KUBECONFIG names a cluster, on which only lifecycle.test.ts may run.')
  return needs.filter((need) => need !== 'fake-nodes')
}

async function serve(request: Request): Promise<void> {
  const stopped = Promise.race([once(process, 'message'), once(process, 'disconnect')])
  const needs = process.env['KUBECONFIG'] === undefined ? request.needs : needsOnOwnCluster(request)
  await requireMachine(needs, request.install)
  for (const set of toolsOf(needs)) await ensureTools(set)
  if (needs.includes('pulumi'))
    await mustCapture(process.execPath, [INFRA_INSTALLER, '--install-only'])
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-suite-'))
  try {
    await using setup = await SharedSetup.start(request.shared, folder)
    if (!process.connected) return
    process.send?.(setup.environment)
    await stopped
  } finally {
    await rm(folder, { recursive: true })
  }
}

try {
  await serve(JSON.parse(process.argv[2] ?? ''))
} catch (error) {
  if (!(error instanceof E2eError || error instanceof StuckError)) throw error
  console.error(error.message)
  process.exitCode = 1
} finally {
  if (process.connected) process.disconnect?.()
}
