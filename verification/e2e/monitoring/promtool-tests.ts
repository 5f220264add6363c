/**
 * The rules, alerts and dashboards are tested in two ways, both with Prometheus' own engine. This
 * file serves the first: a case is a set of invented series with what an alert or an expression
 * must give at certain moments, and becomes a test file for promtool. That covers long waits and
 * rare states without a testnet. The cases are in the files `*-cases.ts`, and `network-series.ts`
 * and `outage-series.ts` make series for them.
 *
 * Invented series may differ from what the programs export. So `start-monitored.ts` also starts a
 * real testnet, which `watching-prometheus.ts` scrapes with the same rules at shorter durations
 * (`short-pace.ts`).
 *
 * No Grafana server runs. `board-queries.ts` and `tiles.ts` read the generated boards, and
 * `grafana-display.ts` and `draw-boards.ts` use Grafana's packages to show what a person would see.
 */

/** A scenario that a rule sees: series over time, and whether its alert fires at a moment. */
export interface AlertCase {
  readonly alert: string
  readonly title: string
  /** Values in promtool's notation, one each 15 s: `0+20x40` is 0, 20, 40, … */
  readonly series: Readonly<Record<string, string>>
  /** [moment, number of alerts that fire then] */
  readonly expected: readonly (readonly [at: string, firing: number])[]
}

/** Between two values of a series, and between two evaluations of the rules. */
export const STEP_SECONDS = 15

/** Series over time, and the one number that an expression has at a moment. */
export interface RuleCase {
  readonly title: string
  readonly series: AlertCase['series']
  readonly expected: readonly (readonly [at: string, expression: string, value: number])[]
}

/** Counts the alerts of that name that fire. */
export const firing = (alert: string): string =>
  `count(ALERTS{alertname="${alert}", alertstate="firing"}) or vector(0)`

/** A scenario of an alert as a case for promtool. */
export function ruleCaseOf({ alert, title, series, expected }: AlertCase): RuleCase {
  return {
    title: `${alert}: ${title}`,
    series,
    expected: expected.map(([at, count]) => [at, firing(alert), count]),
  }
}

/** A test file of promtool, as JSON, which is YAML. */
export function promtoolTestFile(ruleFiles: readonly string[], cases: readonly RuleCase[]): string {
  const interval = `${STEP_SECONDS}s`
  return JSON.stringify({
    rule_files: ruleFiles,
    evaluation_interval: interval,
    // Alerts read what was recorded at the same moment.
    group_eval_order: ['shardnet', 'shardnet-alerts'],
    tests: cases.map(({ title, series, expected }) => ({
      name: title,
      interval,
      input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
      promql_expr_test: expected.map(([at, expression, value]) => ({
        expr: expression,
        eval_time: at,
        exp_samples: [{ labels: '{}', value }],
      })),
    })),
  })
}
