import assert from 'node:assert/strict'
import { test } from 'node:test'
import { renderJunit, renderMarkdownSummary } from '../src/report/ci-files.ts'
import { renderReport } from '../src/report/render-report.ts'
import { verdictExitCode } from '../src/verdict/verdict.ts'
import { resultOf, type RunScript } from './scripted-run.ts'
import { MODEL_ERRORS } from '../src/verdict/model-errors.ts'

const HOSTILE = '<img src=x> | [a](b) "&" \u0007\n# @team'

const SCRIPTS: readonly RunScript[] = [
  {},
  { ends: [{ kind: 'lost' }] },
  { ends: [{ kind: 'unobserved' }] },
  { withoutBlocks: [5, 45] },
  { deviations: ['a fault hit nobody'] },
  { interrupted: true },
  { isLate: true },
  { isLate: true, criteria: { committedPerSecondMin: 0.5 } },
  { criteria: { committedPerSecondMin: 5 } },
  { events: [{ kind: 'restart', atMs: 9_000, text: '0/1 exited' }] },
]

test('JUnit is red exactly if the exit code is not 0, and a failure has a missed criterion', () => {
  for (const result of SCRIPTS.map(resultOf)) {
    const xml = renderJunit(result)
    const count = (element: string) => xml.split(`<${element} `).length - 1
    const code = verdictExitCode(result.verdict)
    assert.deepEqual([count('failure') > 1, count('error') > 0], [code === 1, code === 3], xml)
    const sums = `tests="${count('testcase')}" failures="${count('failure')}" errors="${count('error')}"`
    assert.ok(xml.includes(`<testsuites ${sums}`), xml)
  }
})

test('the words of a node stay text in both files', () => {
  const result = resultOf({ deviations: [HOSTILE] })
  const quotes = [{ validators: ['3'], file: 'logs/3.log', line: 1, text: HOSTILE }]
  const quoted = { ...result, verdict: { ...result.verdict, quotes } }
  assert.doesNotMatch(renderJunit(quoted), /<img|"&"|\p{Cc}(?<!\n)/u)
  const outsideCode = renderMarkdownSummary(quoted).replaceAll(/^ {4}.*$/gm, '')
  assert.doesNotMatch(outsideCode, /(?<!\\)(?:<img|\[a|@team)|^# /m)
  assert.match(outsideCode, /^## Invalid/m)
})

test('the dense mode and the error of the model are caveats in every file', () => {
  const result = resultOf({})
  const dense = { ...result, configuration: { ...result.configuration, mode: 'dense' as const } }
  const usage = { threadShareMax: 0, cores: 0, uplinkMbit: 0, uplinkMbitSustained: 1 }
  const modelled = { ...result, simulated: { shards: 2, sampledShards: 2, usage } }
  const error = MODEL_ERRORS ? `p50 off by up to ${MODEL_ERRORS.median} %` : 'error not recorded'
  for (const render of [renderJunit, renderMarkdownSummary, renderReport]) {
    assert.match(render(dense), /, dense mode|Caveats: dense mode/)
    assert.match(render(modelled), new RegExp(`model: ${error}`))
    assert.match(render({ ...modelled, measuredInFormat: 7 }), /model: error not recorded/)
    assert.doesNotMatch(render(result), /, dense mode|model: (?:p50|error)/)
  }
})
