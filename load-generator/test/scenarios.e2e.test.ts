import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { offsetOf, transactionKind } from '@shardnet/protocol/wire'
import { renderReport } from '../src/report/render-report.ts'
import { runPart } from '../src/runs.ts'
import { scenarioNames, type ProfileName } from '../src/workload/workload.ts'
import { ledgerTestnet } from './ledger-load.ts'
import type { Tampering } from './ledger-shards.ts'

const KEY = 64
const VALUES = KEY + 32
const EXPECTED_LENGTH = 61
const arrivals = { process: 'constant', schedule: [{ rate: 100, forMs: 600 }] } as const
/** Ends by a count of writes, so that a slow machine gets as far as a fast one. */
const untilAborted = { process: 'constant', schedule: [{ rate: 100, forMs: 600_000 }] } as const
const WRITES = 60

/** A ledger whose compareAndSet does not compare. It checks no signature, so the tag can stay. */
const withoutComparing: Tampering = (bytes) => {
  if (bytes[1] !== transactionKind.compareAndSet) return bytes
  const put = Buffer.concat([bytes.subarray(0, VALUES), bytes.subarray(VALUES + 8)])
  put[1] = transactionKind.put
  put[EXPECTED_LENGTH] = 0
  put.writeUInt32BE(put.readUInt32BE(offsetOf.payloadLength) - 8, offsetOf.payloadLength)
  return put
}

/** A ledger that reports OK for some puts, and writes them to another cell. */
function losingPuts(isLost: (value: number) => boolean): Tampering {
  return (bytes) => {
    if (bytes[1] !== transactionKind.put || !isLost(bytes[VALUES + 7] ?? 0)) return bytes
    return bytes.with(VALUES - 1, (bytes[VALUES - 1] ?? 0) ^ 1)
  }
}

const bugs: readonly (readonly [ProfileName, string, Tampering, RegExp])[] = [
  ['market', 'a lost grant', losingPuts((value) => value === 2), /settled, and a read found no/],
  ['market', 'a lost revocation', losingPuts((value) => value === 3), /after its revocation/],
  ['collectibles', 'a write that does not compare', withoutComparing, /two buyers won/],
  ['collectibles', 'a lost mint', losingPuts(() => true), /did not find the owner/],
  ['jackpot', 'a write that does not compare', withoutComparing, /second winner/],
  ['jackpot', 'a lost opening', losingPuts(() => true), /first bid did not win/],
  ['map', 'a lost put', losingPuts(() => true), /its cell holds 0/],
]

describe('scenarios on real ledgers', { concurrency: 4 }, () => {
  for (const profile of scenarioNames) {
    test(`the invariant of ${profile} holds, also over the cells of an earlier run`, async (t) => {
      const { load, nonces } = await ledgerTestnet(t)
      const workload = { profile, insolvent: 0.3, gridSide: 4 }
      for (const seed of [1, 3]) {
        const { scenario, verdict, counts } = await load(
          { ...workload, seed },
          { arrivals, nonces },
        )
        assert.equal(scenario?.outcome, 'holds', JSON.stringify(scenario))
        assert.equal(scenario.contention, counts.failedByCode['CAS_MISMATCH'] ?? 0)
        assert.equal(counts.failed, scenario.contention + (counts.failedByCode['REFUSED'] ?? 0))
        assert.equal(scenario.refusedOnPurpose, counts.failedByCode['REFUSED'] ?? 0)
        assert.notEqual(verdict.kind, 'failed')
      }
    })
  }

  for (const [profile, name, tamper, example] of bugs) {
    test(`${profile} finds ${name}, and the run fails`, async (t) => {
      const { shards, load } = await ledgerTestnet(t)
      const enough = new AbortController()
      let writes = 0
      shards.tamper = (bytes) => {
        if (bytes[1] !== transactionKind.get && ++writes === WRITES) enough.abort()
        return tamper(bytes)
      }
      const result = await load({ profile }, { arrivals: untilAborted, signal: enough.signal })
      assert.equal(result.scenario?.outcome, 'broken')
      assert.match(result.scenario.example ?? '', example)
      assert.equal(result.verdict.kind, 'failed')
      assert.match(renderReport(result), example)
    })
  }

  test('grants without a final status leave sales undecided, and none broken', async (t) => {
    const { shards, load, optionsOf } = await ledgerTestnet(t)
    const isGrant = (bytes: Uint8Array) =>
      bytes[1] === transactionKind.put && bytes[VALUES + 7] === 2
    shards.tamper = (bytes) => (isGrant(bytes) ? null : bytes)
    const criteria = { ...optionsOf({}).criteria, lostMax: 1_000 }
    const workload = { profile: 'market', insolvent: 0 } as const
    const result = await load(workload, { arrivals, criteria, drainMsMax: 300 })
    const { outcome, held, broken, undecided } = must(result.scenario, 'a scenario')
    assert.deepEqual([outcome, held, broken, undecided > 0], ['undecided', 0, 0, true])
    assert.notEqual(result.verdict.kind, 'passed')
  })

  test('several generators refuse a scenario', async (t) => {
    const { optionsOf } = await ledgerTestnet(t)
    const part = runPart(optionsOf({ profile: 'map' }), { index: 0, of: 2 })
    await assert.rejects(part, /the scenario map cannot run here: several generators/)
  })
})
