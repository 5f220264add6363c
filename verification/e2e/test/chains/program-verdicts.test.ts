/** Chains on real CometBFT that are broken, or unusual, in a known way, and their verdicts. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ABCI_BUGS, assertBugFound } from './abci-bugs.ts'
import { IS_EXHAUSTIVE, type Scenario, start } from './program.ts'

const SHORT = '--rate 20 --duration 14s --set program.catchUp=20s'
const UPGRADE = "validators: [3], at: 3s, env: { NEW: '1' }"
const NODE = 'exec $PROGRAM node'

/** Puts lines before the node's command in the script `start`. */
function before(lines: string): readonly [string, string] {
  return [NODE, `${lines.replaceAll('\n', '\n      ')}\n      ${NODE}`]
}

/** Puts a command of `sed` on every genesis into the script `setup`. */
function inGenesis(command: string): readonly [string, string] {
  const last = '> "$NET/peers"'
  return [last, `${last}\n      sed -i '${command}' "$NET"/*/config/genesis.json`]
}

/** Until its upgrade, the node of a validator that meets a condition ends by itself at a block. */
function endAt(height: number, condition: string): readonly [string, string] {
  const wait = `until grep -qiE 'committed state.*height=${height} ' "$DIR/log"; do sleep 0.05; done`
  const halt = `"$@" > "$DIR/log" & ${wait}; kill $!; wait`
  const run = `run() { if [ -z "$NEW" ] && ${condition}; then ${halt}; else exec "$@"; fi; }`
  return [NODE, `${run}\n      run $PROGRAM node`]
}

/** A validator that meets a condition prints a panic at SIGTERM, and ends with an error. */
function crashAtStop(condition: string): readonly [string, string] {
  const trap = `if ${condition}; then trap 'echo panic: open store; exit 2' TERM; fi`
  return [NODE, `${trap}\n      run() { "$@" & wait; }; run $PROGRAM node`]
}

describe('a broken chain fails, with its cause', { concurrency: 3 }, () => {
  const state = `'{"height":"1000000","round":0,"step":0}'`
  const cases: Record<string, readonly [Scenario, string, RegExp, RegExp | null]> = {
    'a validator that signs nothing after its upgrade': [
      {
        flags: SHORT,
        upgrades: [UPGRADE],
        edit: before(`[ -z "$NEW" ] || echo ${state} > "$DIR/data/priv_validator_state.json"`),
      },
      'votes',
      /^Validator 3 follows the chain and no longer votes: it last signed block \d+$/,
      /height regression/,
    ],
    'a release that looks for its key in another place': [
      {
        flags: SHORT,
        upgrades: [
          'validators: [3], at: 3s, env: { CMT_PRIV_VALIDATOR_KEY_FILE: config/moved.json }',
        ],
      },
      'votes',
      /^Validator 3 .* not in the validator set/,
      null,
    ],
    'a crash at the stop for an upgrade': [
      {
        flags: SHORT,
        upgrades: [UPGRADE],
        edit: crashAtStop('[ -z "$NEW" ] && [ $INDEX = 3 ]'),
      },
      'crashes',
      /^Validator 3 ended with exit code 2 when it was asked to stop for its upgrade/,
      /^panic: open store$/,
    ],
    'a crash at the stop after the run': [
      {
        flags: SHORT,
        edit: crashAtStop('[ $INDEX = 1 ]'),
      },
      'crashes',
      /^Validator 1 ended with exit code 2 when it was asked to stop after the run/,
      /^panic: open store$/,
    ],
    'an end with exit code 0 below the height of the upgrade': [
      {
        flags: SHORT,
        upgrades: ["validators: [3], atHeight: 9, env: { NEW: '1' }"],
        edit: endAt(8, '[ $INDEX = 3 ]'),
      },
      'crashes',
      /^Validator 3 ended unasked \(exit code 0\)/,
      null,
    ],
    'a check that fails': [
      {
        flags: SHORT,
        edit: ['start: |', 'check: echo "$ENDPOINTS" | wc -w; exit 3\n    start: |'],
      },
      'check',
      /^program.check failed \(exit code 3\): 4$/,
      null,
    ],
  }
  for (const [name, [scenario, criterion, reason, quote]] of Object.entries(cases))
    test(name, async (context) => {
      const { code, output, verdict, missed } = await (await start(context, scenario)).report()
      assert.deepEqual([code, missed[0]], [1, criterion], output)
      assert.match(verdict.reasons[0] ?? '', reason)
      if (quote !== null) assert.match(verdict.quotes?.[0]?.text ?? '', quote)
    })

  test('an application that throws at its stop', async (context) => {
    const code = "process.on('SIGTERM', () => { throw new Error('open store') })"
    const edit = ['node $APP', `node --import "data:text/javascript,${code}" $APP`] as const
    const { report } = await start(context, { example: 'abci', flags: SHORT, edit })
    const { output, verdict, missed } = await report()
    assert.deepEqual(missed, ['crashes'], output)
    assert.match(verdict.quotes?.[0]?.text ?? '', /^Error: open store at process\./, output)
  })

  test('an application that hangs', async (context) => {
    const stop = "process.kill(process.pid, 'SIGSTOP')"
    const code = `if (process.env.INDEX === '2') setTimeout(() => ${stop}, 12_000)`
    const edit = ['node $APP', `node --import "data:text/javascript,${code}" $APP`] as const
    const { report } = await start(context, { example: 'abci', flags: SHORT, edit })
    const { output, verdict } = await report()
    assert.match(verdict.reasons.join('\n'), /^Consensus is blocked at validator 2,/m, output)
  })

  for (const [bug, [, cause]] of Object.entries(ABCI_BUGS))
    test(`the example’s bug ${bug}`, async (context) => {
      const flags = `--set program.env.BUG=${bug}`
      const { report, read } = await start(context, { example: 'abci', flags, faults: null })
      const { code, output, verdict } = await report()
      assert.equal(code, 1, output)
      assertBugFound(bug, { verdict }, output)
      const [quote] = verdict.quotes ?? []
      if (quote !== undefined)
        assert.match(read(quote.file).split('\n')[quote.line - 1] ?? '', cause)
    })
})

describe('a healthy chain passes', { concurrency: 3 }, () => {
  test('one that begins at height 1000', async (context) => {
    const edit = inGenesis('s/"initial_height": "[01]"/"initial_height": "1000"/')
    const { code, output, shards } = await (await start(context, { flags: SHORT, edit })).report()
    assert.deepEqual([code, (shards[0]?.heightFirst ?? 0) >= 1_000], [0, true], output)
  })

  test('one whose validators end by themselves at the height of the upgrade', async (context) => {
    const { report } = await start(context, {
      flags: '--rate 20 --duration 26s',
      upgrades: ["validators: [0, 1, 2, 3], atHeight: 10, env: { NEW: '1' }"],
      edit: endAt(10, 'true'),
    })
    const { code, output, chain } = await report()
    const causes = chain?.program?.ends.map(({ cause }) => cause).slice(4)
    assert.deepEqual([code, causes], [0, ['shutdown', 'shutdown', 'shutdown', 'shutdown']], output)
  })

  test('one that stands still without the validator that has most of the power', async (context) => {
    const { report } = await start(context, {
      flags: '--rate 5 --duration 60s',
      edit: inGenesis('0,/"power": "10"/s//"power": "40"/'),
      faults: ['action: pause, selector: { validators: [0] }, at: 3s, for: 35s'],
    })
    const { code, output, chain } = await report()
    assert.deepEqual([code, chain?.program?.votingPowers[0]?.powers], [0, [40, 10, 10, 10]], output)
    assert.match(output, /when more validators were away than it tolerates/)
  })

  for (let seed = 1; seed <= (IS_EXHAUSTIVE ? 10 : 2); seed++)
    test(`the example’s application, under the faults of seed ${seed}`, async (context) => {
      const flags = `--duration 75s --random-faults 10s --seed ${seed}`
      const { report } = await start(context, { example: 'abci', flags })
      const { code, output, verdict } = await report()
      assert.equal(code, 0, output)
      assert.ok(
        verdict.criteria.every(({ outcome }) => outcome === 'met'),
        output,
      )
    })
})

test('an upgrade whose height is never reached makes the run invalid', async (context) => {
  const upgrades = ["validators: [0], atHeight: 1000, env: { NEW: '1' }"]
  const { code, output } = await (await start(context, { flags: SHORT, upgrades })).report()
  assert.match(
    `${code} ${output}`,
    /^3 .*INVALID: program.upgrades\[0\] never began at validator 0/s,
  )
})
