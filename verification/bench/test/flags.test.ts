import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withNeeds } from '../src/benches.ts'
import { commandLineOf, type MeasureCommand, parseCommand } from '../src/flags.ts'

const parse = (line: string) => parseCommand(line.split(' ').filter((word) => word !== ''))

function parseMeasure(line: string): MeasureCommand {
  const command = parse(line)
  assert.ok(command.kind === 'measure')
  return command
}

test('names and flags are read in any order, with = or a space', () => {
  const wanted = { kind: 'measure', names: ['micro', 'latency'], repeat: 3, json: '-' }
  for (const line of ['micro --repeat 3 latency --json=-', '--json - --repeat=3 micro latency'])
    assert.deepEqual(parse(line), { ...wanted, options: {}, isRecorded: false })
})

test('points, warm-up and window are read, and each bench repeats those that it reads', () => {
  const command = parseMeasure(
    'curves overload --points=2x4,1x7x500 --warm-up=3 --window 5 --repeat 2',
  )
  assert.deepEqual(command.options, {
    points: [
      { shards: 2, validators: 4, accounts: 10_000 },
      { shards: 1, validators: 7, accounts: 500 },
    ],
    warmUpMs: 3_000,
    windowMs: 5_000,
  })
  assert.equal(
    commandLineOf('overload', command),
    'npm run bench -- overload --window 5 --repeat 2',
  )
  const again = parseMeasure(commandLineOf('curves', command).replace('npm run bench --', ''))
  assert.deepEqual(again, { ...command, names: ['curves'] })
})

test('a malformed value, an unknown word, and a flag that no named bench reads are refused', () => {
  for (const point of ['4', '1x3', '0x4', '1x4x0', '1x4x1000001', '1x4x5x6', '1x4,', '1.5x4'])
    assert.throws(() => parse(`curves --points ${point}`), /--points.*Expected points like/)
  for (const [line, problem] of [
    ['speed', /expected one of signatures, micro.*got speed/],
    ['--repeat 0', /--repeat.*whole number from 1 to 100/],
    ['--fast', /unknown option '--fast'/],
    ['--json', /--json.*missing/],
    ['--json --record', /--json.*name of a file/],
    ['peers --points 1x4', /--points: expected only with curves/],
    ['micro --window 5', /--window: expected only/],
    ['peers --window 600', /at most 120/],
  ] as const)
    assert.throws(() => parse(line), problem)
  assert.equal(parseMeasure('overload --window 600').options.windowMs, 600_000)
})

test('a comparison with a commit is of saturation or latency, and refuses flags that clash', () => {
  const defaults = { kind: 'against', commit: 'main', bench: 'saturation', pairs: 3, rate: 100 }
  assert.deepEqual(parse('--against main'), defaults)
  const latency = { ...defaults, bench: 'latency', rate: 900 }
  assert.deepEqual(parse('--rate=900 latency --against main'), latency)
  assert.throws(() => parse('overload --against main'), /--against: expected saturation or latency/)
  assert.throws(() => parse('--against main --rate 5'), /--rate: expected only with latency/)
  assert.throws(() => parse('--against main --record'), /--record: expected none with saturation/)
})

test('a bench brings along those that it needs, in the order in which they run', () => {
  const all = ['signatures', 'micro', 'saturation', 'latency']
  assert.deepEqual(withNeeds(['latency', 'micro']), all)
  assert.deepEqual(withNeeds(parseMeasure('').names), all)
})
