import { LABEL } from '@shardnet/operator/labels'
import { stringify } from 'yaml'
import { exporters } from '../catalogues.ts'

const podLabel = (name: string): string =>
  `__meta_kubernetes_pod_label_${name.replaceAll(/[^a-zA-Z0-9]/g, '_')}`

/**
 * The labels that a scrape in a cluster adds besides `job` and `cluster`, each with the discovery
 * label that it comes from.
 */
const sources = {
  namespace: '__meta_kubernetes_namespace',
  testnet: podLabel(LABEL.testnet),
  generation: podLabel(LABEL.generation),
  shard: podLabel(LABEL.shard),
  instance: '__meta_kubernetes_pod_name',
}

/**
 * Renders the jobs and labels that the chart scrapes, as YAML for its PodMonitors or its own
 * Prometheus configuration.
 */
export function renderScrapeFile(): string {
  // A hub has series for each shard of each testnet, and a scrape over its limit would lose all.
  // A program has as many as it likes.
  const unlimited = new Set(['shardnet-operator', 'shardnet-program'])
  const jobs = exporters.map(({ job, pods }) => {
    return { name: job, ...pods, hasSampleLimit: !unlimited.has(job) }
  })
  const head = '# Made by `npm run generate` from the labels and ports of the pods; do not edit.\n'
  return head + stringify({ jobs, labels: sources }, { lineWidth: 0, aliasDuplicateObjects: false })
}
