import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseRoundTrips } from '../../src/api/round-trip-table.ts'

/** Each has 70 ms between its two regions. The names are `north` and `south`, unless given. */
const SHAPES: Record<string, readonly [text: string, names?: readonly [string, string]]> = {
  'a list with both directions': ['a,b,roundTripMs\nnorth,south,70.1\nsouth,north,69.9\n'],
  'a list that has one direction more often': [
    'source,destination,timestamp,min,avg,max\nnorth,south,1,1,60,99\nnorth,south,2,1,64,99\nsouth,north,3,1,78,99',
  ],
  "Skyplane's list": [
    'src_region,src_tier,dst_region,min_rtt,avg_rtt\naws:north,X,gcp:south,,\ngcp:south,X,aws:north,1,70\n',
    ['aws-north', 'gcp-south'],
  ],
  "cloudping's JSON": [
    '{"metadata": {"percentile": "p_50"}, "data": {"north": {"south": 71}, "south": {"north": 69}}}',
  ],
  "cloudping's matrix": [
    ',Top (Cold) no-north-1,Bottom (São) so-south-1\nTop (Cold) no-north-1,3,71\nBottom (São) so-south-1,69,3\n',
    ['no-north-1', 'so-south-1'],
  ],
  "Azure's matrix, with 0 for a missing figure": [
    'Source,North 2,São Sul\r\nNorth 2,,0\r\nSão Sul,70,\r\n',
    ['North-2', 'Sao-Sul'],
  ],
  "CometBFT's matrix of one-way delays": [
    'From/to,N_Virginia,Ireland\nN_Virginia,0,35\nIreland,35,0\n',
    ['N_Virginia', 'Ireland'],
  ],
  'a one-way matrix after an empty line': ['\none-way,north,south\nnorth,0,35\nsouth,35,0\n'],
  'a list that also has one-way delays': ['oneWayMs,from,to,rtt\n35,north,south,70\n'],
  'a list with 0 in one direction': ['from,to,rtt\nnorth,south,70\nsouth,north,0\n'],
  'a matrix in Markdown': [
    '| Latency (ms) | north | south |\n| --- | :-: | :-: |\n| **north** | | 71 |\n| **south** | 69 | |\n',
  ],
  'a matrix that was copied from a web page': ['\tnorth\tsouth\nnorth\t-\t71 ms\nsouth\t69ms'],
  'a matrix of the regions a and b': ['from,a,b\na,0,70\nb,70,0\n', ['a', 'b']],
  'a list with lost pings': ['from,to,rtt\nnorth,south,69\nnorth,south,0.0\nnorth,south,71\n'],
  "CometBFT's matrix with its columns in another order": [
    'From/to,Ireland,N_Virginia\nIreland,0,35\nN_Virginia,35,0\n',
    ['Ireland', 'N_Virginia'],
  ],
  'a list with a title, semicolons, decimal commas and old line ends': [
    'Pings, in May;;\r;;\rfrom;to;rtt\rnorth;south;69,5\r;;\rsouth;north;70,5\r',
  ],
  'lists that were joined with their headers': [
    'from,to,rtt\nnorth,south,71\nfrom,to,rtt\nsouth,north,69\n',
  ],
  'a matrix in Markdown with an empty corner': [
    '# Pings\n\n| | north | south |\n|-|-|-|\n| north | | 71 |\n| south | 69 | |\n',
  ],
}

for (const [shape, [text, names = ['north', 'south'] as const]] of Object.entries(SHAPES))
  test(`${shape}: the round trip is the mean of both directions`, () => {
    const table = parseRoundTrips(text)
    assert.ok('names' in table, JSON.stringify(table))
    const [a, b] = names
    assert.deepEqual(table.names, names)
    assert.deepEqual([table.between(a, b), table.between(b, a)], [70, 70])
  })

test('a table whose meaning is in doubt is refused with the way out', () => {
  for (const [text, wanted] of [
    ['from,to,latency\nx,y,35\n', /named roundTripMs; none in line 1$/],
    ['from,to,rtt_us\nx,y,900\n', /named roundTripMs/],
    ['from,to,RTT (µs)\nx,y,900\n', /named roundTripMs/],
    ['RTT (us),x,y\nx,0,900\ny,900,0\n', /^a matrix in milliseconds/],
    ['0,70\n70,0\n', /a matrix with names on both sides/],
    ['x,y\ny,70,0\n', /^2 columns, as in the header; "0" in line 2, column 3$/],
    [',x,y,z\nx,0,1,2\ny,0,3\nz,0\n', /^4 columns, .* may be empty; 3 in line 3$/],
    [',x,y\nx,0,0.07s\ny,70,0\n', /^milliseconds .*; "0.07s" in line 2, column 3$/],
    ['From/to,London,Tokyo\nLondon,0,105\nTokyo,105,0\n', /^one-way or round-trip in the corner/],
    ['One-way delays\n,x,y\nx,0,35\n', /a title in line 1 that says otherwise$/],
    ['Pings (us)\nfrom,to,rtt\nx,y,900\n', /a title in line 1 that says otherwise$/],
    ['from,to,rtt\nx,y,"1,200"\n', /such as 71.5; "1,200" in line 2, column 3$/],
    ['{\n"x": {"y": 1}\n"y": {"x": 1}}', /; invalid JSON in line 3$/],
    ['{"x": {"y": -1}}', /"-1" in the entry from x to y$/],
    ['{"key": {"secret": "abc"}}', /; other JSON$/],
  ] as const) {
    const found = parseRoundTrips(text)
    assert.ok('expected' in found, text)
    assert.match(`${found.expected}; ${found.got}`, wanted)
  }
})

test('names that differ in case are one region', () => {
  for (const text of ['a,b,rtt\nX,y,69\ny,x,71\n', 'REGION,X,Y\nx,0,69\ny,71,0\n']) {
    const table = parseRoundTrips(text)
    assert.equal('names' in table && table.between('x', 'y'), 70)
  }
})

test('a table says how it was understood', () => {
  for (const [text, reading] of [
    ['from,to,Avg\nx,y,70\nx,x,0\n', 'a list of round trips in the column Avg'],
    ['a,b,rtt\nx,y,70\ny,x,0\n', 'a list of round trips in the column rtt, with 0 as a lost ping'],
    ['round-trip,x,y\nx,0,70\n', 'a matrix of round trips'],
    ['one-way,x,y\nx,0,70\n', 'a matrix of one-way delays, doubled'],
  ] as const)
    assert.partialDeepStrictEqual(parseRoundTrips(text), { reading })
})
