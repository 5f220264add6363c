import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cluster } from '../cluster/cluster.ts'
import { E2eError } from '../cluster/e2e-error.ts'
import { mustCapture } from '../cluster/process/capture.ts'

const DOCS = join(import.meta.dirname, '..', '..', '..', 'docs')

/** The steps that the documents have commands for: page and heading of each. */
const STEPS = {
  install: ['how-to/kubernetes.md', '## Install'],
  installCharts: ['how-to/kubernetes.md', '### With Helm'],
  upgrade: ['reference/versions.md', '### With install.yaml'],
  upgradeCharts: ['reference/versions.md', '### With the charts'],
  upgradeValidators: ['reference/versions.md', '### The validators'],
  adopt: ['reference/versions.md', '### From install.yaml to the charts'],
  installMonitoring: ['how-to/dashboards.md', '## Alerts and dashboards'],
  upgradeMonitoring: ['reference/versions.md', '### The monitoring chart'],
} as const

/**
 * Types the first `sh` block of a step, in the folder of a release.
 * @param helm folder of another Helm than the cluster's
 */
export async function typeDocumented(
  step: keyof typeof STEPS,
  cluster: Cluster,
  { folder }: { readonly folder: string },
  helm = cluster.tools,
): Promise<void> {
  const [path, heading] = STEPS[step]
  const [, below = ''] = (await readFile(join(DOCS, path), 'utf8')).split(`\n${heading}\n`)
  const [, block] = /^```sh\n(.*?)^```/ms.exec(below) ?? []
  if (block === undefined) throw new E2eError(`${path} has no commands below "${heading}"`)
  const PATH = `${helm}:${cluster.tools}:${process.env['PATH'] ?? ''}`
  await mustCapture('sh', ['-ec', block], { cwd: folder, env: { ...cluster.environment(), PATH } })
}
