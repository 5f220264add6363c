import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { isInLastDrainRound, resultCode, type CommitEvent } from '@shardnet/protocol/wire'
import type { FindSuccessor } from '../../src/common/network.ts'
import { resolveCriteria, CriteriaSpec } from '../../src/analysis/criteria.ts'
import { LoadResult } from '../../src/result/result.ts'
import type { LoadOptions } from '../../src/runs/runs.ts'
import { type FakeOptions, fakeTestnet, type FakeTestnet } from '../fake-testnet.ts'

/** Fake networks over real ledgers, each the successor of the one before. */
export class Generations {
  readonly all: FakeTestnet[] = []
  /** Whether `findSuccessor` knows no successor. */
  isHidden = false
  readonly #t: TestContext
  readonly #options: FakeOptions
  readonly #waiting = new Set<(event: CommitEvent, from: FakeTestnet) => void>()

  private constructor(t: TestContext, options: FakeOptions) {
    this.#t = t
    this.#options = options
  }

  static async start(t: TestContext, options: Partial<FakeOptions> = {}): Promise<Generations> {
    const size = { shards: 2, validatorsPerShard: 4, accountsPerShard: 40 }
    const generations = new Generations(t, { ...size, blockMs: 25, balance: 10 ** 9, ...options })
    await generations.#add({})
    return generations
  }

  get newest(): FakeTestnet {
    return must(this.all.at(-1), 'a generation')
  }

  readonly findSuccessor: FindSuccessor = (predecessor) => {
    const at = this.all.findIndex(({ network }) => network.networkId === predecessor)
    return Promise.resolve(this.isHidden ? [] : (this.all[at + 1]?.targets ?? []))
  }

  /** A load of 300 transactions a second on the first generation. */
  optionsOf(forMs: number, workload: Partial<LoadOptions['workload']> = {}): LoadOptions {
    const { network, targets } = must(this.all[0], 'a generation')
    const common = { fee: 1, validityHeights: 9_000, seed: 7 }
    return {
      network,
      targets,
      findSuccessor: this.findSuccessor,
      workload: { profile: 'payments', crossShard: 0.4, ...common, ...workload },
      arrivals: { process: 'constant', schedule: [{ rate: 300, forMs }] },
      criteria: resolveCriteria(CriteriaSpec.parse({})),
      signal: new AbortController().signal,
    }
  }

  /** Resolves with the next block of the newest generation for which the condition holds. */
  when(holds: (event: CommitEvent) => boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const listener = (event: CommitEvent, from: FakeTestnet): void => {
      if (from === this.newest && holds(event) && this.#waiting.delete(listener)) resolve()
    }
    this.#waiting.add(listener)
    return promise
  }

  /** Resolves once the newest generation has ordered so many transactions more. */
  afterOrdered(count: number): Promise<void> {
    let left = count
    return this.when(({ batches }) => (left -= batches[0]?.count ?? 0) <= 0)
  }

  async drain(shards: number, attempt = 1): Promise<void> {
    this.newest.request(attempt, shards)
    await this.when(({ shard, drain }) => shard === 0 && isInLastDrainRound(drain, 0))
  }

  /** Starts the successor of a drained network. */
  inherit(options: Partial<FakeOptions> & { readonly shards: number }): Promise<void> {
    return this.#add({ ...options, predecessor: this.newest })
  }

  async reshard(shards: number, options: Partial<FakeOptions> = {}): Promise<void> {
    await this.drain(shards)
    await this.inherit({ ...options, shards })
  }

  /** Checks a result against what the ledgers of all generations executed. */
  mustAgreeWith(result: LoadResult): NonNullable<LoadResult['resharding']> {
    assert.deepEqual(LoadResult.parse(result), result)
    const { sent, committed, committedDeals, failed, refused, expired, lost } = result.counts
    assert.equal(committed + failed + refused + expired + lost, sent, 'one final status each')
    const results = this.all
      .flatMap(({ shards }) => must(shards, 'ledgers').events)
      .flatMap(({ batches }) => batches)
      .flatMap(({ tags, results: codes }) =>
        // An owner's request has no signature here.
        [...codes].filter((_, i) => tags.subarray(8 * i, 8 * i + 8).some((byte) => byte > 0)),
      )
    const countOf = (code: number): number => results.filter((each) => each === code).length
    assert.equal(committed - committedDeals, countOf(resultCode.ok), 'what executed counts once')
    assert.equal(result.counts.failedByCode['STALE'], undefined, 'no nonce is used twice')
    assert.equal(countOf(resultCode.ahead), 0, 'no nonce is left out')
    const resharding = must(result.resharding, 'the run met a resharding')
    const byShard = resharding.stages.flatMap(({ shards }) => shards)
    assert.equal(sumOf(byShard.map((shard) => shard.sent)), sent)
    assert.equal(sumOf(byShard.map((shard) => shard.committed)), committed)
    return resharding
  }

  async #add(options: Partial<FakeOptions>): Promise<void> {
    const testnet = await fakeTestnet(this.#t, { ...this.#options, ...options })
    testnet.onEvent = (event) => this.#waiting.forEach((listener) => listener(event, testnet))
    this.all.push(testnet)
  }
}

export function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0)
}

/** Resolves a promise with the first progress of a run for which a condition holds. */
export function progressWatch() {
  type Progress = Parameters<NonNullable<LoadOptions['onProgress']>>[0]
  const waiting = new Map<(progress: Progress) => boolean, (progress: Progress) => void>()
  return {
    onProgress(this: void, progress: Progress): void {
      for (const [holds, resolve] of waiting)
        if (holds(progress) && waiting.delete(holds)) resolve(progress)
    },
    when(holds: (progress: Progress) => boolean): Promise<Progress> {
      const { promise, resolve } = Promise.withResolvers<Progress>()
      waiting.set(holds, resolve)
      return promise
    },
  }
}
