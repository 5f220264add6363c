import type { Quote, Recovery } from '@shardnet/load-generator'
import { isCrash } from '@shardnet/load-generator/schema'
import { type LogPart, mergeQuotes, quoteLog } from '../logs/log-quotes.ts'
import type { ScriptRun } from '../program/validator-script.ts'
import type { ProgramNodes } from './nodes.ts'
import { findExitCause } from './program-events.ts'
import type { Upgrades } from './program-upgrades.ts'

const BLOCKS_MAX = 100_000

type Part = Omit<LogPart, 'file'>

/**
 * The sizes of a validator's log file: when its RPC last answered, and before each of its latest
 * blocks.
 */
interface Positions {
  bytes: number
  readonly blocks: { readonly height: number; readonly bytes: number }[]
}

/**
 * The log files of another chain's validators, with the byte offsets at which their blocks were
 * seen.
 */
export class ProgramLogs {
  readonly #nodes: ProgramNodes
  readonly #positions = new Map<number, Positions>()

  constructor(nodes: ProgramNodes) {
    this.#nodes = nodes
  }

  /**
   * Records the log offset of a validator's new block. It takes the offset at the previous answer,
   * since an error may be logged before its block is seen.
   */
  onHead(validator: number, height: number): void {
    const positions = this.#positions.get(validator) ?? { bytes: 0, blocks: [] }
    this.#positions.set(validator, positions)
    const { bytes, blocks } = positions
    if (height > (blocks.at(-1)?.height ?? 0)) blocks.push({ height, bytes })
    if (blocks.length > BLOCKS_MAX) blocks.splice(0, BLOCKS_MAX / 2)
    positions.bytes = this.#nodes.countLogBytes(validator)
  }

  /** Quotes the logs of the validators that crashed, are stuck, or sign no more. */
  async quote(runs: readonly ScriptRun[], upgrades: Upgrades, recovery: Recovery | undefined) {
    const crashes = runs
      .filter(
        (run) => run.exit && isCrash({ cause: findExitCause(run, upgrades), end: run.exit.end }),
      )
      // A process that hangs has only logged that it began to stop.
      .filter(({ stop, exit }) => stop === null || exit?.end !== 'SIGKILL')
      .sort((a, b) => (a.exit?.atMs ?? 0) - (b.exit?.atMs ?? 0))
    // A node logs errors of its own when it is asked to stop.
    const listStops = (name: string) =>
      runs.flatMap(({ name: own, stop, exit }) =>
        own === name && stop !== null ? { from: stop.atByte, until: exit?.atByte ?? Infinity } : [],
      )
    const ofCrashes = crashes.map(({ name, validator, fromByte, stop, exit }): Part => {
      const until = exit?.atByte ?? Infinity
      const lastBlock = this.#findBytes(validator, ({ bytes }) => bytes < until)
      const from = stop?.atByte ?? Math.max(fromByte, name === String(validator) ? lastBlock : 0)
      return { validator: name, from, until, hasEnded: true }
    })
    const { lagging = [], silent = [], finality = null, afterRestart = [] } = recovery ?? {}
    const lastGood = [
      ...[...lagging, ...afterRestart].map(({ validator }) => ({ validator, height: Infinity })),
      ...(silent ?? []).map(({ validator, lastSigned }) => ({
        validator,
        height: lastSigned ?? 0,
      })),
      ...(finality?.stuck ?? []).map((validator) => ({ validator, height: finality?.height ?? 0 })),
    ]
    const ofStuck = lastGood.map(({ validator, height }): Part => ({
      validator: String(validator),
      from: this.#findBytes(validator, (block) => block.height <= height),
      skipped: listStops(String(validator)),
      isBlocked: lagging.some((each) => each.validator === validator && each.round === 'blocked'),
    }))
    const quotes: Quote[] = []
    for (const part of [...ofCrashes, ...ofStuck])
      quotes.push(...quoteLog({ ...part, ...(await this.#nodes.openLog(part.validator)) }))
    return mergeQuotes(quotes)
  }

  #findBytes(validator: number, isEarly: (block: Positions['blocks'][number]) => boolean): number {
    return this.#positions.get(validator)?.blocks.findLast(isEarly)?.bytes ?? 0
  }
}
