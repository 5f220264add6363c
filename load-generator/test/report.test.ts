import assert from 'node:assert/strict'
import { test } from 'node:test'
import { renderReport } from '../src/report/render-report.ts'
import type { LoadResult } from '../src/result/result.ts'
import { exampleResult } from './example-result.ts'
import { searchSection } from './example-sections.ts'
import { chartsOf, runPage } from './page-world.ts'
import { resultOf } from './scripted-run.ts'

const textOf = (html: string): string =>
  html.replaceAll(/<(script|style)>.*?<\/\1>|<[^>]+>/gs, ' ').replaceAll(/\s+/g, ' ')

function firstScreenOf(result: LoadResult): string {
  const page = renderReport(result)
  return textOf(page.slice(page.indexOf('<h1>'), page.indexOf('</dl>')))
}

function openFoldsOf(result: LoadResult): readonly string[] {
  return renderReport(result).match(/(?<=class="fold" id=")[^"]+(?=" open)/g) ?? []
}

test('a report refers to nothing outside of itself', () => {
  const page = renderReport(exampleResult())
  for (const pattern of [
    /\ssrc\s*=/i,
    /\shref\s*=\s*"(?!#|data:text\/csv)/i,
    /url\s*\(/i,
    /@import/i,
    /<link/i,
    /<iframe/i,
    /\bfetch\s*\(/,
    /XMLHttpRequest|WebSocket|import\s*\(/,
  ]) {
    assert.doesNotMatch(page, pattern)
  }
  assert.match(page, /Content-Security-Policy" content="default-src &#39;none&#39;/)
})

test('no text of a result becomes markup or script', () => {
  const attack = `</script><script>alert(1)</script><img onerror='x' src="y">&\u2028`
  const honest = exampleResult()
  const result = exampleResult({
    name: attack,
    safety: { kind: 'failed', findings: [attack], facts: [{ name: attack, value: attack }] },
    verdict: {
      kind: 'failed',
      reasons: [attack],
      notes: [attack],
      criteria: [{ name: 'lost', expected: attack, measured: attack, outcome: 'missed' }],
    },
    counts: { ...honest.counts, failedByCode: { [attack]: 1 }, refusedByCode: { [attack]: 1 } },
    admission: { ...honest.admission, refusalsByCode: { [attack]: 1 } },
    events: [{ atMs: 5, kind: 'note', text: attack }],
    configuration: {
      ...honest.configuration,
      command: attack,
      networkId: attack,
      facts: [{ name: attack, value: attack }],
      workload: {
        ...honest.configuration.workload,
        profile: attack,
        settings: { [attack]: attack },
      },
    },
  })
  const page = renderReport(result)
  assert.equal(page.match(/<script/g)?.length, 2, 'our two scripts')
  assert.equal(page.match(/<\/script>/g)?.length, 2)
  assert.doesNotMatch(page, /<img|alert\(1\)<\/script>/)
  assert.ok(attack.startsWith(chartsOf(page)[0]?.rules?.[0]?.name?.slice(0, -1) ?? 'none'))
})

test('the first screen has the run, one sentence and four figures, and the details follow', () => {
  const result = exampleResult({ search: null })
  assert.equal(
    firstScreenOf(result).trim(),
    [
      'Payments at 500/s on 2 shards × 4 validators, with 1 fault',
      'Passed: 499 committed a second, steady, safety not checked.',
      'Committed per second 499 of 500 offered; 498 to 501 (95 %)',
      'Median latency inside a shard 118 ms 99 % within 1.88 s',
      'Median latency across shards 240 ms 99 % within 2.01 s',
      'Committed 99.8 % of 15,000 sent, 16 failed',
    ].join(' '),
  )
  const page = renderReport(result)
  assert.match(
    page,
    /id="rate"[^]*id="latency"[^]*id="kinds"[^]*id="shards"[^]*id="legs"[^]*id="events"/,
  )
  assert.match(textOf(page), /Failed: INSUFFICIENT 16 /)
  assert.ok(page.includes('npm start -- --rate 500 --seed 1'))
})

test('the label of a lost machine does not claim an eviction', () => {
  const events = [{ kind: 'eviction', atMs: 1_000, text: '0/0 lost its machine' }] as const
  const text = textOf(renderReport(exampleResult({ events: [...events] })))
  assert.match(text, /Pod or machine lost 0\/0 lost its machine/)
})

test('the title names the file of a user’s own profile', () => {
  const { configuration } = exampleResult()
  const workload = { ...configuration.workload, profile: 'module', settings: { file: '/a/b.js' } }
  const result = exampleResult({ search: null, configuration: { ...configuration, workload } })
  assert.match(firstScreenOf(result), /^ Profile b\.js at 500\/s /)
})

test('a percentile without an upper bound shows only its lower one', () => {
  const { latency } = exampleResult()
  const p99Ms = { low: 700, value: 800, high: 900, confidence: 0.95, isOpen: true } as const
  const byKind = latency.byKind.map((each) => ({ ...each, p99Ms }))
  const page = renderReport(exampleResult({ latency: { ...latency, byKind } }))
  assert.match(textOf(page), / 700 ms or more \(95 %\)/)
})

test('a rate and latencies that did not settle are marked, although the run passed', () => {
  const { steadyState, generator } = exampleResult()
  for (const [mark, changes] of [
    ['not steady', { steadyState: { ...steadyState, kind: 'notSteady' } }],
    ['may not be steady', { steadyState: { ...steadyState, kind: 'unknown' } }],
    ['busy machine', { bottleneck: { kind: 'otherPrograms', text: '', loads: [] as never[] } }],
    ['too many in flight', { generator: { ...generator, wasLimit: true, wasHeldBack: true } }],
    ['generator fell behind', { generator: { ...generator, wasLimit: true } }],
  ] as const) {
    const pattern = `a second, ${mark}, .* 499 ${mark} .* 118 ms ${mark} .* 240 ms ${mark} `
    assert.match(firstScreenOf(exampleResult(changes)), new RegExp(pattern))
  }
})

test('copies stand beside the rate, and gaps of the safety check beside the verdict', () => {
  assert.doesNotMatch(firstScreenOf(exampleResult({ copies: 0.04 })), /copies/)
  assert.match(firstScreenOf(exampleResult({ copies: 3.86 })), /offered.*386 % more sent as copies/)
  const leftOut = [{ generation: 1, what: '6 blocks' }]
  const partly = resultOf({ safety: { kind: 'passed', findings: [], facts: [], leftOut } })
  assert.match(firstScreenOf(partly), /Passed: .*, safety partly checked\./)
  assert.deepEqual(partly.verdict.notes, ['The safety check of generation 1 left out 6 blocks'])
  assert.match(
    firstScreenOf(resultOf({ withoutBlocks: [5, 20] })),
    /Passed: .*, with a stall of 16\.0 s\./,
  )
})

test('only what is unusual is open', () => {
  assert.deepEqual(openFoldsOf(resultOf({})), [])
  const stalled = resultOf({ withoutBlocks: [20, 60], ends: [{ kind: 'lost' }] })
  assert.deepEqual(openFoldsOf(stalled), [
    'criteria',
    'transactions',
    'heights-section',
    'steady-state',
  ])
  assert.match(firstScreenOf(stalled), /Failed: Shard 1 confirmed no block from 19.0 s on/)
  const unsafe = resultOf({ safety: { kind: 'failed', findings: ['a fork'], facts: [] } })
  assert.deepEqual(openFoldsOf(unsafe), ['criteria', 'safety'])
  assert.match(firstScreenOf(unsafe), /Failed: [^.]*a fork/)
})

test('each chart offers its data as CSV', () => {
  const page = renderReport(exampleResult({ search: searchSection }))
  const links = [...page.matchAll(/download="(\w+)\.csv"[^>]*href="[^,]*,([^"]*)"/g)]
  const files = new Map(links.map(([, id, text = '']) => [id, decodeURI(text).split('\n')]))
  assert.deepEqual(
    [...files.keys()],
    chartsOf(page).map(({ id }) => id),
  )
  const rate = files.get('rate') ?? []
  assert.deepEqual([rate[0], rate[18]], ['Time (s),Offered/s,Committed/s,Failed/s', '17,500,0,0'])
  assert.match(files.get('latency')?.[0] ?? '', /^Time \(s\),Median inside a shard \(ms\),p99/)
})

test('the report shows the label of each verdict', () => {
  for (const [kind, word] of [
    ['passed', 'Passed'],
    ['failed', 'Failed'],
    ['notSteady', 'Not steady'],
    ['generatorLimited', 'Generator limited'],
    ['clockJumped', 'Clock jumped'],
    ['aborted', 'Aborted'],
    ['invalid', 'Invalid'],
    ['undecided', 'Undecided'],
  ] as const) {
    const page = renderReport(
      exampleResult({ verdict: { kind, reasons: ['why'], notes: [], criteria: [] } }),
    )
    assert.ok(page.includes(`<strong>${word}:</strong>`))
  }
})

test('the page has one title, headings in order, landmarks, and links that lead somewhere', () => {
  const page = renderReport(exampleResult({ search: searchSection }))
  const levels = [...page.matchAll(/<h([1-6])[\s>]/g)].map(([, level]) => Number(level))
  assert.equal(levels.filter((level) => level === 1).length, 1)
  levels.forEach((level, i) => assert.ok(level <= (levels[i - 1] ?? 0) + 1, `heading ${i}`))
  for (const landmark of [/<header>/, /<main id="main"/])
    assert.equal(page.match(new RegExp(landmark, 'g'))?.length, 1)
  const ids = [...page.matchAll(/\sid="([^"]+)"/g)].map(([, id]) => id)
  assert.equal(new Set(ids).size, ids.length, 'an id is given once')
  const links = [...page.matchAll(/href="#([^"]+)"/g)].map(([, id]) => id)
  assert.ok(links.includes('main'))
  for (const id of links) assert.ok(ids.includes(id), `#${id}`)
  for (const [, id] of page.matchAll(/aria-(?:labelledby|describedby)="([^"]+)"/g))
    assert.ok(ids.includes(id), `${id} names something`)
})

test('everything that takes the keyboard has a name, every head of a table a scope, and nothing moves by itself', () => {
  const page = renderReport(exampleResult({ search: searchSection }))
  const focusable = [...page.matchAll(/<(div|pre|main)\b[^>]*tabindex="0"[^>]*>/g)].map(
    ([tag]) => tag,
  )
  assert.ok(focusable.length > 15)
  for (const tag of focusable) assert.ok(/aria-label="[^"]+"|class="command"/.test(tag), tag)
  for (const [tag] of page.matchAll(/<th\b[^>]*>/g)) assert.match(tag, /scope="(row|col)"/)
  assert.doesNotMatch(page, /\son[a-z]+=|autofocus|<marquee|@keyframes/i)
  const plots = [...page.matchAll(/<div\s+class="plot"[^>]*>/g)].map(([tag]) => tag)
  assert.equal(plots.length, 6)
  for (const tag of plots) assert.match(tag, /role="img"[^>]*aria-label="[^"]+"/)
  assert.match(page, /prefers-color-scheme: dark/)
  assert.match(page, /@media print/)
})

test('the report omits cost, search and metrics when the result has none, and always the 2018 figure', () => {
  const { counting } = exampleResult()
  const page = renderReport(
    exampleResult({
      cost: null,
      search: null,
      resources: null,
      events: [],
      counting: { ...counting, cores: null, perCorePerSecond: null },
    }),
  )
  for (const heading of ['Cost', 'Highest rate', 'Faults and events'])
    assert.ok(!page.includes(`>${heading}</h2>`), heading)
  assert.doesNotMatch(textOf(page), /2018|\$|null|NaN|undefined/)
  assert.match(page, /not measured/)
})

test('the scripts of the page draw all six plots with the real uPlot', () => {
  const { calls, texts, elements } = runPage(
    renderReport(
      exampleResult({
        search: searchSection,
        events: [{ atMs: 12_000, untilMs: 14_000, kind: 'fault', text: 'kill' }],
      }),
    ),
  )
  for (const id of ['rate', 'latency', 'distribution', 'heights', 'backlog', 'knee']) {
    assert.equal(elements.get(id)?.children.length, 1, `${id} has a plot`)
  }
  assert.ok((calls.get('lineTo') ?? 0) > 100)
  assert.ok((calls.get('rect') ?? 0) > 10, 'bars of the distribution')
  assert.ok(
    new Set(texts.filter((text) => text.startsWith('median '))).size === 2,
    'the median of each kind is named',
  )
  assert.ok(
    texts.includes('kill') && texts.includes('Highest rate 6,250/s'),
    'marks and the knee are named',
  )
  for (const tick of ['100 ms', '200 ms', '500 ms', '1 s', '2 s'])
    assert.ok(texts.includes(tick), `${tick} along the distribution`)
  const plot = elements.get('rate')
  let prevented = 0
  for (const key of ['ArrowRight', 'End', 'ArrowLeft', 'Home', 'x'])
    plot?.dispatch('keydown', { key, preventDefault: () => (prevented += 1) })
  assert.equal(prevented, 4)
})

test('latency over time and the trials of a search show the kinds apart', () => {
  const page = renderReport(exampleResult({ search: searchSection }))
  assert.deepEqual(
    chartsOf(page)[1]?.lines.map(({ label }) => label),
    ['Median inside a shard', 'p99 inside a shard', 'Median across shards', 'p99 across shards'],
  )
  assert.match(page, /<div>140 ms inside<\/div><div>400 ms across<\/div>/)
})

test('a run in which nothing committed still has a report', () => {
  const honest = exampleResult()
  const nothing = exampleResult({
    latency: { byKind: [], summary: null, bins: [], encoded: '' },
    series: {
      ...honest.series,
      timeMs: [],
      offered: [],
      sent: [],
      committed: [],
      failed: [],
      inFlight: [],
      backlog: [],
      latencyByKind: [],
      heights: [],
    },
  })
  const page = renderReport(nothing)
  assert.match(
    textOf(page),
    /Latency, median – not measured .* The run has too little data to plot/,
  )
  assert.equal(runPage(page).elements.size, 0)
})
