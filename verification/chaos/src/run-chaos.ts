import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Testnet } from '@shardnet/operator/api'
import {
  type LaunchedTestnet,
  launchTestnet,
  type LocalPlace,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import type { ChaosArguments } from './arguments.ts'
import { type ChaosResult, type CheckedFigures, judge, type PlayedStep } from './chaos-result.ts'
import { commitOfClone } from './commit.ts'
import { EndWatch } from './end-watch.ts'
import { Gate } from './gate.ts'
import type { LedgerClient } from './ledger-client.ts'
import { LedgerLoad } from './ledger-load.ts'
import {
  amnesiacOf,
  missingOf,
  nothingFired,
  requirementsOf,
  type Step,
  stepsOf,
} from './schedule.ts'
import { canMount, SmallDisks } from './small-disk.ts'
import type { StepTools } from './play.ts'
import { BrokenPromise, playStep } from './steps.ts'
import { StuckError, TestnetUnderChaos } from './testnet-under-chaos.ts'

const SHARDS = 2
const VALIDATORS = 4
const ACCOUNTS_PER_SHARD = 256
const FIRST_HEIGHT = 5
/** A run goes on past its length until it counts, but not for ever. */
const OVERTIME_MS_MAX = 15 * 60_000

/** One whole run. */
export class ChaosRun {
  readonly #given: ChaosArguments
  readonly #say: (line: string) => void
  readonly #signal: AbortSignal
  readonly #folder = mkdtempSync(join(tmpdir(), 'shardnet-chaos-'))
  readonly #disks: SmallDisks | null
  readonly #fired = nothingFired()
  readonly #steps: PlayedStep[] = []
  readonly #violations: string[] = []
  readonly #forgetful: readonly Seat[]
  readonly #gate = new Gate()
  #startedMs = performance.now()
  /** A lane ended: the others do no further steps, whatever the reason was. */
  #isEnding = false

  constructor(given: ChaosArguments, say: (line: string) => void, signal: AbortSignal) {
    this.#given = given
    this.#say = say
    this.#signal = signal
    this.#disks = canMount(this.#folder) ? new SmallDisks() : null
    this.#forgetful = Array.from({ length: SHARDS }, (_, shard) => ({
      shard,
      validator: amnesiacOf(given.seed, shard, VALIDATORS),
    }))
  }

  /** Runs to the end. Whatever happens, no process and no mount of it is left. */
  async run(): Promise<ChaosResult> {
    const launched = launchTestnet(this.#place(), {
      document: document(),
      isEphemeral: true,
      portsFrom: null,
    })
    let checked: CheckedFigures | null = null
    this.#say(`Everything lies in ${this.#folder} until it is proved clean`)
    try {
      const status = await launched.waitUntilReady(this.#signal)
      checked = await this.#underLoad(launched, status)
    } finally {
      await launched.stop()
      this.#disks?.close()
      if (this.#signal.aborted) rmSync(this.#folder, { recursive: true, force: true })
    }
    const result = judge({
      seed: this.#given.seed,
      lengthMs: this.#given.lengthMs,
      ranForMs: performance.now() - this.#startedMs,
      requirements: requirementsOf(this.#given.lengthMs),
      commit: commitOfClone(),
      fired: this.#fired,
      steps: this.#steps,
      checked,
      violations: this.#violations,
      folder: this.#violations.length > 0 ? this.#folder : null,
    })
    if (this.#violations.length === 0) rmSync(this.#folder, { recursive: true, force: true })
    return result
  }

  #place(): LocalPlace {
    return {
      home: join(this.#folder, 'testnets'),
      cacheFolder: join(this.#folder, 'accounts'),
      program: fileURLToPath(new URL('validator.ts', import.meta.url)),
    }
  }

  async #underLoad(launched: LaunchedTestnet, status: TestnetStatus): Promise<CheckedFigures> {
    const testnet = new TestnetUnderChaos(this.#place(), launched.name, this.#signal)
    const { seed, rate } = this.#given
    const load = new LedgerLoad(status, { seed, rate, faulty: this.#forgetful, hasDeals: true })
    load.start()
    const ends = new EndWatch(testnet, (violation) => void this.#violations.push(violation))
    try {
      await Promise.all(Array.from({ length: SHARDS }, (_, shard) => this.#begun(testnet, shard)))
      this.#startedMs = performance.now()
      await this.#breakThings(testnet, load.client, ends)
      await this.#comeToRest(testnet, load)
      await ends.close()
    } finally {
      ends.stop()
      load.close()
    }
    const last = await testnet.status()
    await launched.stop()
    this.#disks?.close()
    this.#say('Reading the files of all validators')
    const { violations, ...checked } = await load.verify(last)
    this.#violations.push(...violations)
    return checked
  }

  /** Before the first fault every shard has some blocks. */
  #begun(testnet: TestnetUnderChaos, shard: number): Promise<void> {
    let height = 0
    const hasBegun = async (): Promise<boolean> => {
      height = await testnet.heightOf(shard)
      return height >= FIRST_HEIGHT
    }
    return testnet.until(`first blocks of shard ${shard}`, hasBegun, () => `(height ${height})`)
  }

  /** One lane of steps per shard, until the time is over and the run counts. */
  async #breakThings(
    testnet: TestnetUnderChaos,
    client: LedgerClient,
    ends: EndWatch,
  ): Promise<void> {
    const copies = join(this.#folder, 'copies')
    mkdirSync(copies)
    const tools = { testnet, disks: this.#disks, ends, copies }
    const lanes = Array.from({ length: SHARDS }, (_, shard) => this.#lane(shard, tools, client))
    const outcomes = await Promise.allSettled(
      lanes.map((lane) => lane.finally(() => (this.#isEnding = true))),
    )
    for (const outcome of outcomes) if (outcome.status === 'rejected') this.#note(outcome.reason)
  }

  /**
   * What went wrong in a step is a violation; anything else is our own mistake and goes on as it
   * is.
   */
  #note(reason: unknown): void {
    if (reason instanceof BrokenPromise || reason instanceof StuckError)
      this.#violations.push(reason.message)
    else throw reason
  }

  async #lane(shard: number, tools: StepTools, client: LedgerClient): Promise<void> {
    for (const step of stepsOf(this.#given.seed, shard, VALIDATORS)) {
      if (this.#isEnding || this.#isOver(client)) return
      if (step.fault === 'killAll') await this.#gate.exclusive(() => this.#play(step, tools))
      else await this.#gate.shared(() => this.#play(step, tools))
    }
  }

  #isOver(client: LedgerClient): boolean {
    this.#signal.throwIfAborted()
    const { lengthMs } = this.#given
    const elapsedMs = performance.now() - this.#startedMs
    if (this.#violations.length > 0 || elapsedMs >= lengthMs + OVERTIME_MS_MAX) return true
    if (elapsedMs < lengthMs) return false
    const missing = missingOf(this.#fired, client.acknowledged, requirementsOf(lengthMs))
    // What this machine cannot do is not waited for.
    return missing.every((line) => this.#disks === null && line.startsWith('fillDisk'))
  }

  async #play(step: Step, tools: StepTools): Promise<void> {
    const atMs = Math.round(performance.now() - this.#startedMs)
    const time = `${(atMs / 1_000).toFixed(1).padStart(7)} s`
    try {
      const { victims, ...outcome } = await playStep(step, tools)
      if (outcome.hasFired) this.#fired[step.fault]++
      const played = {
        atMs,
        shard: step.shard,
        fault: step.fault,
        victims: victims.map(seatName),
        ...outcome,
      }
      this.#steps.push(played)
      this.#say(
        `${time}  ${step.fault} ${played.victims.join(' ')}: ${outcome.seen}${timesText(played)}`,
      )
    } catch (error) {
      const said = error instanceof Error ? error.message : String(error)
      this.#say(`${time}  ${step.fault} in shard ${step.shard}: ${said}`)
      this.#note(error)
    }
  }

  /** Ends every fault, and lets the load come to its end. */
  async #comeToRest(testnet: TestnetUnderChaos, load: LedgerLoad): Promise<void> {
    this.#say('Letting everything come to rest')
    load.stopSending()
    await testnet.clear(null)
    try {
      await load.comeToRest(testnet, (await testnet.status()).validators)
    } catch (error) {
      this.#note(error)
    }
  }
}

function timesText({ longestGapMs, inSyncMs, firstCommitMs }: PlayedStep): string {
  const parts = [
    longestGapMs === undefined ? [] : [`longest gap ${Math.round(longestGapMs)} ms`],
    inSyncMs === undefined ? [] : [`in sync ${Math.round(inSyncMs)} ms`],
    firstCommitMs === undefined ? [] : [`first commits ${Math.round(firstCommitMs)} ms`],
  ].flat()
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`
}

function document(): Testnet {
  return Testnet.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'chaos' },
    spec: {
      shards: SHARDS,
      validatorsPerShard: VALIDATORS,
      genesis: { accountsPerShard: ACCOUNTS_PER_SHARD },
    },
  })
}
