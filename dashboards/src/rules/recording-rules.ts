/**
 * The series that Prometheus computes, so that panels and alerts share one definition of a figure.
 * A name begins with its level, which says what one series stands for (`recording-rule.ts`). The
 * rules are one group that is evaluated in order, so a rule must not read the series of a later
 * one.
 *
 * Counting what Prometheus finds would hide an outage, because a validator that is gone has no
 * series. So `state-rules.ts` records what the operator wants, and keeps that for a day if the
 * operator stops reporting; ratios and alerts compare with it. During a resharding a testnet has
 * two generations. `generation-rules.ts` decides which is current, and its `ofCurrent` limits a
 * query to that one. `validator-rules.ts`, `testnet-rules.ts` and `load-rules.ts` have the other
 * series.
 *
 * `alerts.ts` lists the alerts, including those of `outage-alerts.ts`. A new alert needs a section
 * in `docs/how-to/runbooks.md`. `rule-files.ts` renders rules and alerts for the monitoring chart,
 * and `scrape-file.ts` the jobs that the chart scrapes.
 */
import { generationRules } from './generation-rules.ts'
import { loadRules } from './load-rules.ts'
import { defaultWindows, type RecordingRule, type RuleWindows } from './recording-rule.ts'
import { stateRules } from './state-rules.ts'
import { testnetRules } from './testnet-rules.ts'
import { instanceRules, shardRules } from './validator-rules.ts'

/** A Prometheus rule group. Its rules are evaluated in order, so each reads only earlier ones. */
export interface RecordingGroup {
  readonly name: string
  readonly rules: readonly RecordingRule[]
}

/** All recording rules, in evaluation order. `recordingRuleFile` renders them for Prometheus. */
export function recordingGroups(windows: RuleWindows = defaultWindows): readonly RecordingGroup[] {
  // One group: several would be evaluated side by side and read each other's last values.
  return [
    {
      name: 'shardnet',
      rules: [
        stateRules,
        shardRules,
        generationRules,
        instanceRules,
        testnetRules,
        loadRules,
      ].flatMap((rules) => Object.values<RecordingRule>(rules(windows))),
    },
  ]
}

/** Recorded series by the names that panels and alerts use for them. */
export const recorded = {
  state: stateRules(),
  shard: shardRules(defaultWindows),
  generation: generationRules(),
  instance: instanceRules(defaultWindows),
  testnet: testnetRules(defaultWindows),
  load: loadRules(defaultWindows),
} as const
