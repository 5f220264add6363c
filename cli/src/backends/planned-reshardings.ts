/**
 * Carries out the `reshardings` of a LoadTest on a testnet of this machine, one after the other.
 * Each has the faults that are meant for its network, and injects them once that serves. So faults
 * and reshardings keep their order on a machine that reshards more slowly.
 */
import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import { durationMs } from '@shardnet/load-generator/schema'
import type { LoadTest, Testnet } from '@shardnet/operator/api'
import { setTimeout as delay } from 'node:timers/promises'
import { checkFaultTargets } from '../arguments/load-input.ts'
import { formatFlagProblem } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import { formatTestnetSize } from '../view/resharding-text.ts'
import { changeTestnet } from './change-testnet.ts'

/** What a LoadTest does to its testnet. */
export type PlannedChanges = Pick<LoadTest['spec'], 'faults' | 'reshardings'>
type Size = Pick<Testnet['spec'], 'shards' | 'validatorsPerShard'>

/** Lists the indexes of the faults for one network of a load: 0 is the one that it begins on. */
function listFaultsOfNetwork({ faults, reshardings = [] }: PlannedChanges, network: number) {
  return faults.flatMap(({ at: due = '0s' }, index) => {
    const last = reshardings.findLastIndex(
      ({ at, until = at }) => durationMs(until) <= durationMs(due),
    )
    return last + 1 === network ? index : []
  })
}

/** Returns an error line for each fault or resharding that does not fit the network before it. */
export function checkPlannedChanges(changes: PlannedChanges, first: Size): readonly string[] {
  const sizes = [first, ...(changes.reshardings ?? [])]
  return sizes.flatMap((size, network) => {
    const own = listFaultsOfNetwork(changes, network)
    // The others lose their selectors, so that a problem keeps the index of its fault.
    const faults = changes.faults.map((each, index) =>
      own.includes(index) ? each : { ...each, selector: {} },
    )
    const before = sizes[network - 1]
    const isSame = before !== undefined && formatTestnetSize(before) === formatTestnetSize(size)
    const path = `spec.reshardings[${network - 1}]`
    return [
      ...checkFaultTargets(faults, size),
      ...(isSame
        ? [formatFlagProblem(path, 'another size than before it', formatTestnetSize(size))]
        : []),
    ]
  })
}

/** The reshardings of one load. */
export class PlannedReshardings implements Disposable {
  readonly #changes: PlannedChanges
  readonly #ended = new AbortController()
  #failure = 'the load ended first'

  constructor(changes: PlannedChanges) {
    this.#changes = changes
  }

  /**
   * Begins with a load that has run for `elapsedMs`.
   * @param inject schedules the faults of these indexes, as if the load had run for `elapsedMs`.
   */
  async run(
    testnet: Testnet,
    elapsedMs: number,
    inject: (indexes: readonly number[], elapsedMs: number) => void,
  ): Promise<void> {
    const { signal } = this.#ended
    const startMs = performance.now() - elapsedMs
    const readElapsedMs = () => performance.now() - startMs
    inject(listFaultsOfNetwork(this.#changes, 0), elapsedMs)
    try {
      for (const [index, { at, until = at, ...size }] of (
        this.#changes.reshardings ?? []
      ).entries()) {
        await delay(Math.max(0, durationMs(at) - readElapsedMs()), undefined, { signal })
        const next = { ...testnet, spec: { ...testnet.spec, ...size, reshard: 'Live' as const } }
        const failure = await changeTestnet(resolveLocalPaths(), next, {
          say: () => undefined,
          signal,
        })
        if (failure !== null) throw new Error(failure)
        inject(
          listFaultsOfNetwork(this.#changes, index + 1),
          Math.min(readElapsedMs(), durationMs(until)),
        )
      }
    } catch (error) {
      if (!signal.aborted) this.#failure = error instanceof Error ? error.message : String(error)
    }
  }

  /** Begins no further resharding, and returns a deviation if the load has not met all of them. */
  end({ resharding, interrupted, startedAt, elapsedMs }: LoadFigures): readonly TestnetEvent[] {
    this.#ended.abort()
    const met = resharding?.pauses.filter(({ outcome }) => outcome === 'resharded').length ?? 0
    if (interrupted || met >= (this.#changes.reshardings?.length ?? 0)) return []
    const from = new Date(Date.parse(startedAt) + elapsedMs).toISOString()
    const text = `reshardings[${met}] was not completed: ${this.#failure}`
    return [{ kind: 'note', from, until: from, text, deviation: true }]
  }

  [Symbol.dispose](): void {
    this.#ended.abort()
  }
}
