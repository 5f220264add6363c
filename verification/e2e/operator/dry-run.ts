import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { kubeconfigText } from '../cluster/api/kubeconfig.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { type Captured, capture } from '../cluster/process/capture.ts'
import { OPERATOR, OPERATOR_ENVIRONMENT } from './operator-process.ts'

/**
 * `--dry-run` of the operator, as a person starts it who may read everything. `url`: where it
 * takes the API server to be.
 */
export async function dryRun(
  { folder, access }: Cluster,
  namespace: string,
  url = access.url,
): Promise<Captured> {
  const kubeconfig = join(folder, 'dry-run.kubeconfig')
  await writeFile(kubeconfig, kubeconfigText('dry-run', { ...access, url }), { mode: 0o600 })
  const words = [OPERATOR, '--dry-run', '--namespaces', namespace]
  const cache = ['--cache-folder', join(folder, 'operator-cache')]
  const env = { ...OPERATOR_ENVIRONMENT, KUBECONFIG: kubeconfig }
  return capture(process.execPath, [...words, ...cache], { env })
}
