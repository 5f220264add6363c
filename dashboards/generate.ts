import { allBoards } from './src/boards/all-boards.ts'
import { renderDashboard } from './src/boards/board.ts'
import { PROMETHEUS_SIZE } from './src/chart/size.ts'
import { chartValuesJsonSchema } from './src/chart/values-schema.ts'
import { renderMetricsPage } from './src/docs/metrics-page.ts'
import { buildAlerts } from './src/rules/alerts.ts'
import { buildRecordingGroups } from './src/rules/recording-rules.ts'
import { renderAlertRuleFile, renderRecordingRuleFile } from './src/rules/rule-files.ts'
import { renderScrapeFile } from './src/rules/scrape-file.ts'

interface GeneratedFile {
  readonly path: string
  readonly content: string
}

/** Helm reads only files inside the chart's own folder. */
const CHART = 'charts/shardnet-monitoring'
const FOLDER = `${CHART}/generated`

/**
 * The generated files of this package: dashboards, rule files, the chart's schema and the metrics
 * page.
 */
export async function generate(): Promise<readonly GeneratedFile[]> {
  const groups = buildRecordingGroups()
  return [
    ...allBoards.map((board) => ({
      path: `${FOLDER}/dashboards/${board.uid}.json`,
      content: `${JSON.stringify(renderDashboard(board), null, 2)}\n`,
    })),
    { path: `${FOLDER}/recording-rules.yaml`, content: renderRecordingRuleFile(groups) },
    { path: `${FOLDER}/alerts.yaml`, content: renderAlertRuleFile(buildAlerts()) },
    { path: `${FOLDER}/scrape.yaml`, content: renderScrapeFile() },
    { path: `${FOLDER}/size.yaml`, content: `${JSON.stringify(PROMETHEUS_SIZE, null, 2)}\n` },
    {
      path: `${CHART}/values.schema.json`,
      content: `${JSON.stringify(chartValuesJsonSchema(), null, 2)}\n`,
    },
    { path: 'docs/reference/metrics.md', content: renderMetricsPage(groups) },
  ]
}
