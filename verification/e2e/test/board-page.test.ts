import assert from 'node:assert/strict'
import { test } from 'node:test'
import { plot } from '../monitoring/pictures/plot.ts'

test('a plot has a scale and a time axis, a gap where its series has one, and no label read as a page', () => {
  const points = [
    [0, 0],
    [2, 7],
    [30, 8],
  ] as const
  const drawn = plot([{ labels: {}, legend: '<b>shard 0', points }], {
    ...{ width: 666, height: 104, span: { fromSeconds: 0, toSeconds: 60 } },
    marks: [{ second: 15, colour: 'red' }],
    text: (value) => `${value} s`,
  })
  const labels = [...drawn.matchAll(/>([^<]+)<\/text>/g)].map(([, text]) => text)
  assert.deepEqual(labels, ['00:00:00', '00:00:30', '0 s', '2 s', '4 s', '6 s', '8 s'])
  // 600 by 80 pixels, right of the scale.
  assert.match(drawn, /d="M66,88L86,18M366,8"/)
  assert.match(drawn, /x1="216".*stroke-dasharray/)
  assert.ok(drawn.includes('&#60;b&#62;shard 0') && !drawn.includes('<b>shard'))
})
