import { stringify } from 'yaml'
import { type Alert } from './alert.ts'
import type { RecordingGroup } from './recording-rules.ts'

const HEAD = '# Made by `npm run generate` from dashboards/src/rules; do not edit.\n'

/** Renders recording rules as YAML: a Prometheus rule file, or the `spec` of a PrometheusRule. */
export function recordingRuleFile(groups: readonly RecordingGroup[]): string {
  return file(
    groups.map(({ name, rules }) => ({
      name,
      rules: rules.map(({ record, expression }) => ({ record, expr: expression })),
    })),
  )
}

/**
 * Renders alerts as a Prometheus rule file. Each `runbook_url` is a path in the repository, which
 * the chart prefixes with `runbookBase`.
 */
export function alertRuleFile(alerts: readonly Alert[]): string {
  return file([
    {
      name: 'shardnet-alerts',
      rules: alerts.map((alert) => ({
        alert: alert.name,
        expr: alert.expression,
        for: alert.for,
        labels: { severity: alert.severity },
        annotations: {
          summary: alert.summary,
          description: alert.description,
          runbook_url: `docs/how-to/runbooks.md#${alert.name.toLowerCase()}`,
        },
      })),
    },
  ])
}

function file(groups: readonly object[]): string {
  return HEAD + stringify({ groups }, { lineWidth: 0 })
}
