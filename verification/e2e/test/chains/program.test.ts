/** The shipped examples of `spec.program`, on real CometBFT and geth, by a user other than root. */
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { listProcesses, type Scenario, start } from './program.ts'
import { WAIT_MS } from './user.ts'

test('a partition holds for peers that found each other, and the senders leave who is cut off', async (context) => {
  const { report } = await start(context, {
    flags: '--rate 20 --duration 50s --regions aws-us-east-1,aws-eu-west-1',
    edit: ['"$(cat "$NET/peers")"', '"$(cut -d, -f1 "$NET/peers")"'],
    faults: ['action: partition, selector: { validators: [3] }, at: 20s, for: 25s'],
  })
  const { code, output, events, counts, latency, chain } = await report()
  assert.equal(code, 0, output)
  const lag = events.find(({ text }) => text.startsWith('validator 3 fell behind'))
  assert.ok(lag !== undefined && lag.atMs > 19_000 && (lag.untilMs ?? 0) > 44_000, output)
  assert.ok((latency.summary?.maxMs ?? Infinity) < 20_000, output)
  assert.deepEqual([counts.committed, chain?.recovery?.reached], [counts.sent, 4])
})

test('two against two make no block for two minutes, and then go on', async (context) => {
  const { report } = await start(context, {
    flags: '--rate 5 --duration 170s',
    faults: ['action: partition, selector: { validators: [0, 1] }, at: 5s, for: 120s'],
  })
  const { code, output, events, chain } = await report()
  assert.deepEqual([code, chain?.recovery?.reached], [0, 4], output)
  const gapMs = events.find(({ kind }) => kind === 'fault')?.effect?.blockGapMs ?? 0
  assert.ok(gapMs > 118_000, output)
})

test('a rolling upgrade from one release to another loses nothing', async (context) => {
  const steps = [0, 1, 2, 3].map(
    (index) => `{ validators: [${index}], at: ${3 + 8 * index}s, env: { PROGRAM: cometbft } }`,
  )
  const { report } = await start(context, {
    flags: '--rate 20 --duration 38s --set program.env.PROGRAM=cometbft-old',
    edit: ['setup: |', `upgrades: [${steps.join(', ')}]\n    setup: |`],
  })
  const { code, output, counts, chain } = await report()
  assert.deepEqual([code, counts.committed], [0, counts.sent], output)
  const isOld = (client: string) => / 0\.38\./.test(client)
  assert.deepEqual(
    chain?.endpoints.map(({ client }) => isOld(client)),
    [true, true, true, true],
  )
  assert.deepEqual(chain.recovery?.clients.map(isOld), [false, false, false, false])
  assert.match(output, /Upgrades +validators 0, 1, 2, 3: cometbft-old \w{12} → cometbft \w{12}/)
  assert.doesNotMatch(output, /was a restart/)
  assert.match(output, /Versions +after the load CometBFT.* at validator 0, validator 1/)
})

test('a validator that does not come back from its upgrade fails the run, unlike one that does', async (context) => {
  const upgrades = `upgrades:
      - { validators: [2], at: 2s, env: { UNUSED: '1' } }
      - { validators: [3], at: 12s, env: { PROGRAM: 'false' } }`
  const { report } = await start(context, {
    flags: '--rate 20 --duration 15s',
    edit: ['setup: |', `${upgrades}\n    setup: |`],
    faults: ['action: kill, selector: { validators: [1] }, at: 7s, for: 1s'],
    hasNamespaces: false,
  })
  const { code, output, chain } = await report()
  assert.equal(code, 1, output)
  assert.match(
    output,
    /FAILED: Validator 3 ended unasked \(exit code 1\) at [\d.]+ s, [\d.]+ m?s after its upgrade/,
  )
  assert.deepEqual([chain?.recovery?.reached, chain?.recovery?.lagging], [3, []])
  assert.match(output, /upgrade of validator 2 was a restart/)
})

test('one twin of four is tolerated, and the blocks have evidence against it alone', async (context) => {
  const { report } = await start(context, {
    flags: '--rate 20 --duration 30s --set program.twins=3',
  })
  const { code, output, chain } = await report()
  const accused = Object.keys(chain?.recovery?.duplicateVotes ?? {})
  assert.deepEqual([code, accused], [0, ['validator 3']], output)
})

test('a twin that never ran makes the run invalid', async (context) => {
  const { report } = await start(context, {
    flags: '--rate 5 --duration 6s --set program.twins=3',
    edit: ['exec $PROGRAM', 'case $DIR in *-twin) exit 7; esac; exec $PROGRAM'],
  })
  const { code, output } = await report()
  assert.match(`${code} ${output}`, /^3 .*INVALID: Validator 3-twin ended unasked \(exit code 7/s)
})

test('a fork from before the load fails the run', async (context) => {
  const { report } = await start(context, {
    flags: '--duration 10s --set program.twins=2,3 --set program.env.CMT_P2P_PEX=false',
    edit: ['"$(cat "$NET/peers")"', '"$(cut -d, -f3,4 "$NET/peers")"'],
  })
  const { code, output } = await report()
  assert.match(`${code} ${output}`, /^1 .*FAILED: .*block [12] is \w{64} at validator \d and/s)
  const [, kept = ''] = /^Data +(.*\.disagreed-\d+) /m.exec(output) ?? []
  assert.ok(existsSync(join(kept, 'net')), output)
})

test('without a load, the blocks alone are judged', async (context) => {
  const { report } = await start(context, {
    flags: '--duration 20s --set program.chain.profile=none',
    faults: ['action: pause, selector: { validators: [0, 1] }, at: 4s, for: 8s'],
  })
  const { code, output, counts, events } = await report()
  assert.deepEqual([code, counts.sent], [0, 0], output)
  assert.ok((events.find(({ kind }) => kind === 'fault')?.effect?.blockGapMs ?? 0) > 7_000, output)
})

test('four signers of geth recover from the example’s partition, in two regions', async (context) => {
  const flags = '--regions aws-us-east-1,aws-eu-west-1'
  const { report } = await start(context, { example: 'geth', flags, faults: null })
  const { code, output, counts, events, chain, regions } = await report()
  assert.deepEqual([code, counts.committed, chain?.recovery?.reached], [0, counts.sent, 4], output)
  assert.ok(
    events.some(({ text }) => text.startsWith('validator 3 fell behind')),
    output,
  )
  assert.deepEqual(
    regions?.members.map(({ validators }) => validators),
    [2, 2],
  )
})

test('two twins of four fork the chain, and the run names the block', async (context) => {
  // A copy that has met a vote of its twin refuses its own, so the second ones wait for the split.
  const wait = 'case $DIR in *-twin) until [ -e go ]; do sleep 0.1; done; esac'
  const { report, user, read } = await start(context, {
    flags: '--rate 20 --duration 70s --set program.twins=2,3',
    faults: ['action: partition, selector: { validators: [0, 2, 3] }, at: 1s, for: 65s'],
    edit: ['exec $PROGRAM', `${wait}\n      exec $PROGRAM`],
  })
  const blocksAt = (index: number) => {
    const log = `logs/validator-${index}.log`
    const text = user.has(`run/${log}`) ? read(log) : ''
    return text.split(/committed state/i).length
  }
  await until('the split', () => blocksAt(0) > blocksAt(1) + 2, { withinMs: WAIT_MS })
  user.write('go', '')
  const { code, output } = await report()
  assert.equal(code, 1, output)
  assert.match(output, /FAILED: .*block \d+ is \w{64} at validator \d and \w{64} at validator \d/)
})

test('a script that fails or leaves, and a fault without namespaces, are bad input', async (context) => {
  const cases: readonly (readonly [Scenario, RegExp])[] = [
    [{ flags: '--set program.env.PROGRAM=nothing' }, /setup: .*exit code 127.*nothing: not found/s],
    [
      { example: 'geth', flags: '--set program.chain.profile=signed --set program.start=false' },
      /setup: .*signed\.ndjson/,
    ],
    [
      {
        flags: '',
        edit: ['exec $PROGRAM', '[ $INDEX != 2 ] || rm "$DIR"/config/priv_*\n      exec $PROGRAM'],
      },
      /setup: expected a genesis in whose validator set every node is.*key of validator 2/,
    ],
    [{ flags: '--set program.start=true' }, /start: .*stays in the foreground, got exit code 0/],
    [
      { flags: '--set program.ports.peers=30000 --set program.catchUp=5s' },
      /first block at validator 0 within 5s.*heard from no peer/,
    ],
    [
      { example: 'geth', flags: '--set program.chain.feeCap=0.001ether --rate 1 --duration 20s' },
      /exceeds the configured cap.*lower the fee cap/,
    ],
    [
      { flags: '--regions aws-us-east-1', hasNamespaces: false },
      /regions: .*needs permission for user namespaces/,
    ],
  ]
  for (const [scenario, message] of cases) {
    const { ended, user } = await start(context, scenario)
    const { code, output } = await ended
    assert.match(output, message)
    assert.deepEqual([code, listProcesses(user)], [2, []])
  }
})

for (const [victim, hasNamespaces, example] of [
  ['cli/src/main', true, 'geth'],
  ['cli/src/main', false, 'cometbft'],
  ['program/host', true, 'cometbft'],
  ['program/host', false, 'cometbft'],
  ['program/agent', true, 'cometbft'],
  ['program/agent', false, 'cometbft'],
] as const)
  test(`SIGKILL of ${victim} ${hasNamespaces ? 'with' : 'without'} namespaces during a pause leaves no process`, async (context) => {
    const { user, ended } = await start(context, {
      flags: `--rate 5 --duration ${example === 'geth' ? 20 : 6}s`,
      faults: ['action: pause, selector: { validators: [0] }, for: 5s'],
      // This puts the node into a process group of its own.
      edit: ['exec $PROGRAM', 'timeout 600 $PROGRAM'],
      hasNamespaces,
      example,
    })
    const isPaused = () =>
      listProcesses(user).some((each) => each.isPaused && each.words.startsWith(example))
    await until('the pause', isPaused, { withinMs: WAIT_MS })
    const found = listProcesses(user).findLast(({ words }) => words.includes(victim))
    assert.ok(found !== undefined)
    process.kill(found.pid, 'SIGKILL')
    const { code, output } = await ended
    assert.notEqual(code, 0, output)
    assert.doesNotMatch(output, /bug in shardnet/)
    await until('no process', () => listProcesses(user).length === 0)
  })
