/** Three members of real etcd behind the example driver, correct and with planted losses. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ETCD_BUGS } from './etcd-bugs.ts'
import { start } from './program.ts'

const example = 'etcd'

describe('etcd', { concurrency: 2 }, () => {
  test('passes under a kill and a partition', async (context) => {
    const run = await start(context, { example, flags: '', faults: null })
    const { code, output, counts, chain } = await run.report()
    assert.equal(code, 0, output)
    assert.ok(counts.committed > 700 && counts.committed === counts.sent)
    assert.ok((chain?.agreement.compared ?? 0) > 700)
    assert.doesNotMatch(output, /than it tolerates/)
  })

  test('starts again behind a pid file, since a kill leaves no zombie', async (context) => {
    const guarded = `if kill -0 "$(cat "$DIR/pid")"; then exit 1; fi
      sleep 600 & echo $! > "$DIR/pid"
      exec etcd`
    const run = await start(context, {
      example,
      flags: '--rate 20 --duration 10s',
      faults: ['action: kill, selector: { validators: [2] }, at: 2s, for: 1s'],
      edit: ['exec etcd', guarded],
    })
    const { code, output } = await run.report()
    assert.equal(code, 0, output)
  })

  test('is beyond its tolerance without two of three', async (context) => {
    const faults = ['action: kill, selector: { validators: [0, 1] }, at: 5s, for: 5s']
    const run = await start(context, { example, flags: '--rate 20 --duration 25s', faults })
    const { code, output } = await run.report()
    assert.equal(code, 0, output)
    assert.match(output, /no block for .* when more validators were away than it tolerates/)
  })

  test('fails if one acknowledged write is dropped', async (context) => {
    const edit = ETCD_BUGS.drops
    const run = await start(context, { example, flags: '--rate 20 --duration 8s', edit })
    const { code, output, missed } = await run.report()
    assert.deepEqual([code, missed], [1, ['lost']], output)
    assert.match(output, /1 lost: a node acknowledged them, and no block has them/)
  })

  test('fails if a restart of all members forgets the writes', async (context) => {
    const run = await start(context, {
      example,
      flags: '--rate 20 --duration 15s',
      faults: ['action: kill, selector: { all: true }, at: 3s, for: 1s'],
      edit: ETCD_BUGS.forgets,
    })
    const { code, output, missed } = await run.report()
    assert.deepEqual([code, missed[0]], [1, 'agreement'], output)
  })
})
