import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import {
  renderAlertRuleFile,
  buildAlerts,
  buildRecordingGroups,
  renderRecordingRuleFile,
} from '@shardnet/dashboards'
import { alertCases, beginningLoadCase, youngShardCase } from '../../monitoring/alert-cases.ts'
import { prometheusProgram } from '../../monitoring/prometheus-programs.ts'
import { promtoolTestFile, ruleCaseOf } from '../../monitoring/promtool-tests.ts'
import { movingRateCase } from '../../monitoring/reconfiguration-cases.ts'
import { reshardingCases, ruleMutants } from '../../monitoring/resharding-cases.ts'

const names = buildAlerts().map(({ name }) => name)

describe('promtool', () => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-rules-'))
  const files = ['recording-rules.yaml', 'alerts.yaml']
  let promtool = ''
  const run = (...words: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync(promtool, words, { cwd: folder, encoding: 'utf8' })
    return { status, text: stdout + stderr }
  }
  before(async () => {
    promtool = await prometheusProgram('promtool')
    writeFileSync(
      join(folder, 'recording-rules.yaml'),
      renderRecordingRuleFile(buildRecordingGroups()),
    )
    writeFileSync(join(folder, 'alerts.yaml'), renderAlertRuleFile(buildAlerts()))
  })
  after(() => rmSync(folder, { recursive: true }))

  test('takes the rule files as they are', () => {
    const { status, text } = run('check', 'rules', ...files)
    assert.equal(status, 0, text)
  })

  for (const name of names) {
    const cases = alertCases.filter(({ alert }) => alert === name)
    test(`${name}: ${cases.map(({ title }) => title).join('; ')}`, () => {
      const expected = cases.flatMap((each) => each.expected.map(([, firing]) => firing))
      assert.ok(
        expected.some((firing) => firing > 0),
        'a moment at which it fires',
      )
      const file = `${name}.json`
      writeFileSync(join(folder, file), promtoolTestFile(files, cases.map(ruleCaseOf)))
      const { status, text } = run('test', 'rules', file)
      assert.equal(status, 0, text)
    })
  }

  for (const [name, scenario] of Object.entries({
    ...reshardingCases,
    movingRateCase,
    beginningLoadCase,
    youngShardCase,
  }))
    test(scenario.title, () => {
      writeFileSync(join(folder, `${name}.json`), promtoolTestFile(files, [scenario]))
      const { status, text } = run('test', 'rules', `${name}.json`)
      assert.equal(status, 0, text)
    })

  for (const [rule, title, from, to, scenario] of ruleMutants)
    test(`sees a resharding go wrong if ${rule} ${title}`, () => {
      const broken = <Rule extends { readonly expression: string }>(each: Rule): Rule => {
        const expression = each.expression.replace(from, to)
        assert.notEqual(expression, each.expression)
        return { ...each, expression }
      }
      const groups = buildRecordingGroups().map(({ name, rules }) => ({
        name,
        rules: rules.map((each) => (each.record === rule ? broken(each) : each)),
      }))
      const alerting = buildAlerts().map((each) => (each.name === rule ? broken(each) : each))
      writeFileSync(join(folder, 'mutant-rules.yaml'), renderRecordingRuleFile(groups))
      writeFileSync(join(folder, 'mutant-alerts.yaml'), renderAlertRuleFile(alerting))
      const mutants = ['mutant-rules.yaml', 'mutant-alerts.yaml']
      writeFileSync(join(folder, 'mutant.json'), promtoolTestFile(mutants, [scenario]))
      // A wrong value, and not a rule that cannot be read.
      assert.match(run('test', 'rules', 'mutant.json').text, /\bexp: .*\n\s*got: /)
    })

  test('fails the scenarios of an alert whose rule is broken', () => {
    const broken = buildAlerts().map((alert) =>
      alert.name === 'ShardnetValidatorLagging'
        ? { ...alert, expression: alert.expression.replace('> 30', '> 3000') }
        : alert,
    )
    writeFileSync(join(folder, 'broken.yaml'), renderAlertRuleFile(broken))
    const cases = alertCases.filter(({ alert }) => alert === 'ShardnetValidatorLagging')
    writeFileSync(
      join(folder, 'broken.json'),
      promtoolTestFile(['recording-rules.yaml', 'broken.yaml'], cases.map(ruleCaseOf)),
    )
    assert.match(run('test', 'rules', 'broken.json').text, /\bexp: .*\n\s*got: /)
  })
})

test('no scenario is about an alert that does not exist', () => {
  assert.deepEqual(
    alertCases.filter(({ alert }) => !names.includes(alert)),
    [],
  )
})
