import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { packCharts, writeManifests } from '../../../tools/release/charts.ts'
import { parseSettings } from '../../../tools/release/settings.ts'
import type { Cluster } from '../cluster/cluster.ts'

/**
 * Writes the charts, `install.yaml` and the examples as a release has them, without its image and
 * packages, and returns their folder.
 */
export function writeKubernetesFiles(cluster: Cluster): string {
  const folder = join(cluster.folder, 'release')
  mkdirSync(folder, { recursive: true })
  const options = { env: cluster.environment(), encoding: 'utf8', maxBuffer: 2 ** 26 } as const
  const helm = (...words: readonly string[]) =>
    execFileSync(join(cluster.tools, 'helm'), words, options)
  const settings = parseSettings({ platform: 'linux/amd64' })
  packCharts(folder, settings, helm)
  writeManifests(folder, settings, helm)
  return folder
}
