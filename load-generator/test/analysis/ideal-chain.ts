import type { TestContext } from 'node:test'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import { type Driver, NOTHING_DUE, type OpenDriver } from '../../src/engine/driver.ts'
import type { EngineOptions } from '../../src/engine/run.ts'
import { criteriaOf, CriteriaSpec } from '../../src/analysis/criteria.ts'

/** Transactions per second for which the blocks of an ideal chain have room. */
export const CAPACITY = 200

/** Lets the engine's timers pass at once, on clocks that advance by as much. */
export function useSimulatedTime(t: TestContext): void {
  let nowMs = 0
  const real = { setTimeout, dateNow: Date.now }
  // Not with `t.mock`, which would remember millions of calls.
  performance.now = () => nowMs
  Date.now = () => 1_800_000_000_000 + nowMs
  const skip = (then: () => void, ms: number): void => {
    nowMs += ms
    then()
  }
  Object.assign(globalThis, { setTimeout: skip })
  t.after(() => {
    Reflect.deleteProperty(performance, 'now')
    Date.now = real.dateNow
    globalThis.setTimeout = real.setTimeout
  })
}

/** One shard with a block every `blockMs` ± 2 %, which takes the oldest transactions that fit. */
export interface IdealChain {
  readonly blockMs: number
  readonly seed: number
  /** No block comes between these times of a run. */
  readonly stallMs?: readonly [number, number]
}

/** The driver of such a chain. */
export function idealChain({ blockMs, seed, stallMs = [0, 0] }: IdealChain): OpenDriver {
  let state = seed * 7_919 + 17
  const unit = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647
  unit()
  return ({ tally, clock }): Driver => {
    const scheduled: number[] = []
    let [done, height, nextMs] = [0, 0, unit() * blockMs]
    const finish = (kind: 'committed' | 'lost', count: number): void => {
      const common = { status: { kind }, payerShard: 0, crossShard: false, nowMs: clock.nowMs() }
      for (const scheduledMs of scheduled.slice(done, done + count))
        tally.onFinalStatus({ ...common, scheduledMs })
      done = Math.min(scheduled.length, done + count)
    }
    const makeBlocks = (): void => {
      for (; nextMs <= clock.nowMs(); nextMs += blockMs * (0.98 + 0.04 * unit())) {
        if (nextMs > stallMs[0] && nextMs < stallMs[1]) continue
        height += 1
        finish('committed', (CAPACITY * blockMs) / 1_000)
      }
    }
    return {
      prepare: async () => undefined,
      send(due) {
        makeBlocks()
        for (let ms = due.take(clock.nowMs()); ms !== NOTHING_DUE; ms = due.take(clock.nowMs())) {
          tally.onScheduled(ms)
          tally.onSent(0, ms, clock.nowMs())
          scheduled.push(ms)
        }
        return true
      },
      sweep: () => undefined,
      drain() {
        makeBlocks()
        return done === scheduled.length
      },
      heights: () => [height],
      inFlight: () => ({ count: scheduled.length - done, acknowledged: 0, receipts: 0 }),
      end() {
        finish('lost', scheduled.length)
        const counts = { connectionsLost: 0, contradictions: 0, substitutions: 0 }
        return { ...counts, heightsFirst: [0], scenario: null }
      },
      close: async () => undefined,
    }
  }
}

/** What a run or a search on it needs beside its schedule. */
export function idealOptions(seed: number): EngineOptions {
  return {
    network: {
      name: 'ideal',
      networkId: hashOfBytes(new Uint8Array(32)),
      shards: 1,
      validatorsPerShard: 1,
      accounts: { shards: 1, perShard: 2 },
    },
    targets: [],
    workload: { profile: 'payments', fee: 1, validityHeights: 100, seed: 1_000 * seed },
    criteria: criteriaOf(CriteriaSpec.parse({ steady: true })),
    signal: new AbortController().signal,
  }
}
