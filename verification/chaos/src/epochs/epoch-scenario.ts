import { existsSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import { StuckError } from '@shardnet/node/until'
import type { LocalTestnet } from '@shardnet/cli/testing'
import type { ExitWatch } from '../testnet/exit-watch.ts'
import { CRASH_STEPS, crashFileOf, type CrashStep, saveCrashPoint } from './crash-point.ts'
import { askStatus, heightOf, readMetric, untilInSync } from '../testnet/probes.ts'
import { keepDown } from '../testnet/inject.ts'
import { LogSince } from '../testnet/log-since.ts'

/** Keeps its folder from start to end. */
export const WITNESS: Seat = { shard: 0, validator: 0 }
export const WIPED: Seat = { shard: 0, validator: 3 }
const AWAY: Seat = { shard: 1, validator: 2 }
const STATELESS: Seat = { shard: 0, validator: 1 }

/**
 * Wipes, crashes and isolates validators while logs are pruned, and waits until each votes again.
 */
export class EpochScenario {
  readonly #testnet: LocalTestnet
  readonly #exits: ExitWatch
  readonly #say: (line: string) => void

  constructor(testnet: LocalTestnet, exits: ExitWatch, say: (line: string) => void) {
    this.#testnet = testnet
    this.#exits = exits
    this.#say = say
  }

  /** @throws {StuckError} */
  async run(): Promise<void> {
    await this.untilAbove(WITNESS, 'shardnet_log_first_height', 0)
    await this.#wipe()
    for (const step of CRASH_STEPS) await this.#crashAt(step, WITNESS)
    await Promise.all([this.#stayAway(), this.#loseState()])
  }

  /** Waits for a metric of a validator, as long as that validator's chain grows. */
  async untilAbove(seat: Seat, metric: string, value: number): Promise<void> {
    let seen = ''
    const isAbove = async (): Promise<boolean> => {
      const { httpAddress } = await this.#testnet.validator(seat)
      const status = await askStatus({ httpAddress })
      if (status !== null) seen = `(epoch ${Math.min(status.epoch, value + EPOCHS_WAITED_MAX)})`
      return ((await readMetric(httpAddress, metric)) ?? 0) > value
    }
    await this.#testnet.until(`${metric} of ${seatName(seat)} is above ${value}`, isAbove, {
      progress: () => seen,
      everyMs: 500,
    })
  }

  /** The join is interrupted twice. */
  async #wipe(): Promise<void> {
    const { dataDirectory } = await this.#testnet.validator(WIPED)
    await this.#joinAfter(WIPED, 'was wiped', async (start) => {
      rmSync(dataDirectory, { recursive: true })
      await this.#freezeAt('snapshot written', WIPED, [], start)
      await this.#freezeAt('snapshot renamed', WIPED, [], await this.#hold([WIPED]))
      await (
        await this.#hold([WIPED])
      )()
    })
  }

  async #stayAway(): Promise<void> {
    await this.#joinAfter(
      AWAY,
      'was away until its peers had pruned what it missed',
      async (start) => {
        const height = await heightOf(this.#testnet, AWAY.shard)
        for (const validator of [0, 1, 3])
          await this.untilAbove({ ...AWAY, validator }, 'shardnet_log_first_height', height)
        await start()
      },
    )
  }

  async #loseState(): Promise<void> {
    const { dataDirectory } = await this.#testnet.validator(STATELESS)
    await this.#joinAfter(STATELESS, 'lost all but its log', async (start) => {
      for (const name of ['state', 'snapshot'])
        rmSync(join(dataDirectory, name), { recursive: true })
      await start()
    })
  }

  async #joinAfter(
    seat: Seat,
    what: string,
    harm: (start: () => Promise<void>) => Promise<void>,
  ): Promise<void> {
    const log = new LogSince((await this.#testnet.validator(seat)).logFile)
    await harm(await this.#hold([seat]))
    await untilInSync(this.#testnet, seat)
    if (!log.text().includes('joining from a snapshot'))
      throw new StuckError(`${seatName(seat)} ${what}, and did not join`)
    // Its counters began with the join.
    await this.untilAbove(seat, 'shardnet_consensus_votes_total', 3)
    this.#say(`${seatName(seat)} ${what}, joined, and votes again`)
  }

  async #crashAt(step: CrashStep, seat: Seat): Promise<void> {
    const { validators } = await this.#testnet.status()
    const logs = validators.map(({ logFile }) => new LogSince(logFile))
    await this.#freezeAt(
      step,
      seat,
      validators.flatMap(({ pid }) => pid ?? []),
    )
    await (
      await this.#hold(validators)
    )()
    for (const each of validators) await untilInSync(this.#testnet, each)
    if (logs.some((log) => /thrown away|no state here/.test(log.text())))
      throw new StuckError(`a kill after "${step}" cost a validator its state`)
    this.#say(`kill -9 of all: ${step}`)
  }

  async #freezeAt(
    step: CrashStep,
    seat: Seat,
    pids: readonly number[],
    start?: () => Promise<void>,
  ): Promise<void> {
    const file = crashFileOf(dirname((await this.#testnet.validator(seat)).dataDirectory))
    saveCrashPoint(file, { step, pids })
    await start?.()
    await this.#testnet.until(`${seatName(seat)}: ${step}`, () => !existsSync(file))
  }

  /** Kills validators; the returned function starts them again. */
  async #hold(seats: readonly Seat[]): Promise<() => Promise<void>> {
    for (const { shard, validator } of seats)
      this.#exits.expect({ shard, validator, killsOfEach: 1, killsOfAll: 1, exitMessage: null })
    const starts = await Promise.all(seats.map((seat) => keepDown(this.#testnet, seat)))
    return async () => {
      await Promise.all(starts.map((start) => start()))
    }
  }
}

/** A chain that grows is no reason to wait for ever. */
const EPOCHS_WAITED_MAX = 100
