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
