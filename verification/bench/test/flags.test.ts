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
  const wanted = { kind: 'measure', names: ['micro', 'peers'], repeat: 3, json: '-' }
  for (const line of ['micro --repeat 3 peers --json=-', '--json - --repeat=3 micro peers'])
    assert.deepEqual(parse(line), { ...wanted, options: {}, isRecorded: false })
})

test('parts, warm-up and window are read, and each bench repeats those that it reads', () => {
  const command = parseMeasure(
    'contracts peers --parts=anvil,geth --warm-up=3 --window 5 --repeat 3',
  )
  assert.deepEqual(command.options, { parts: ['anvil', 'geth'], warmUpMs: 3_000, windowMs: 5_000 })
  assert.equal(
    commandLineOf('peers', command),
    'npm run bench -- peers --warm-up 3 --window 5 --repeat 3',
  )
  const again = parseMeasure(commandLineOf('contracts', command).replace('npm run bench --', ''))
  assert.deepEqual(again, { ...command, names: ['contracts'] })
})

test('a malformed value, an unknown word, and a flag that no named bench reads are refused', () => {
  for (const [line, problem] of [
    ['speed', /expected one of signatures, micro.*got speed/],
    ['--repeat 0', /--repeat.*whole number from 1 to 100/],
    ['--fast', /unknown option '--fast'/],
    ['--json', /--json.*missing/],
    ['--json --record', /--json.*name of a file/],
    ['peers --parts geth', /--parts: expected only with contracts/],
    ['--page peers', /expected one of noise, .*got peers/],
    ['--page --repeat 2', /--repeat: expected none with --page/],
    ['micro --window 5', /--window: expected only/],
    ['peers --window 600', /at most 120/],
  ] as const)
    assert.throws(() => parse(line), problem)
  assert.equal(parseMeasure('light --window 600').options.windowMs, 600_000)
})

test('a comparison with a commit is of saturation, and refuses flags that clash', () => {
  const defaults = { kind: 'against', commit: 'main', pairs: 6 }
  assert.deepEqual(parse('--against main'), defaults)
  assert.throws(() => parse('peers --against main'), /--against: expected saturation, light or/)
  assert.throws(() => parse('--against main --record'), /--record: expected none with saturation/)
})

test('a bench brings along those that it needs, in the order in which they run', () => {
  const all = ['signatures', 'micro', 'saturation']
  assert.deepEqual(withNeeds(['saturation', 'micro']), all)
  assert.deepEqual(withNeeds(parseMeasure('').names), all)
})
