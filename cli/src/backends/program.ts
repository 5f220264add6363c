/**
 * A run of `spec.program`, which is another chain's node, on this machine. Its validators start,
 * take a load under the LoadTest's faults, and have to recover: they must not exit unasked, and
 * must reach a common block after the load. One that runs twice with its key (a twin) is exempt.
 */
import type { LoadFigures, LoadResult, TestnetEvent } from '@shardnet/load-generator'
import { loadResultOf } from '@shardnet/load-generator'
import {
  catchUpOf,
  type CatchUp,
  clientsOf,
  evidenceAt,
  newFunder,
} from '@shardnet/load-generator/chain'
import { ChainInputError, durationMs, needsFunder } from '@shardnet/load-generator/schema'
import {
  portsOf,
  type Program,
  regionsOf,
  resultRegionsOf,
  type Testnet,
} from '@shardnet/operator/api'
import { claimFolder, releaseClaim } from '@shardnet/operator/claim'
import {
  LOCAL_HOST,
  LocalError,
  programFolder,
  removeScriptsFolder,
} from '@shardnet/operator/local'
import { faultyMax, plannedFaultEvents } from '@shardnet/operator/plan'
import { isFree } from '@shardnet/operator/ports'
import { type Exit, namespaceRemedy, startProgramHost } from '@shardnet/operator/program'
import { must } from '@shardnet/protocol/primitives'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { readTypedTransactions } from '../arguments/typed-file.ts'
import { flagProblem, InputError, refuse } from '../process/input-error.ts'
import { LogTail } from '../process/log-tail.ts'
import { resolveTyped } from '../process/place.ts'
import { clockText } from '../view/format.ts'
import type { Launch, Load, RunContext, TestnetData } from './backend.ts'
import { chainFigures } from './local-load.ts'
import { faultsFrom, seenFaultOf } from './run-watch.ts'

const SETUP_MS_MAX = 300_000
const CATCH_UP = '60s'
/** A relay that is busier than this adds a delay of its own. */
const BUSY_SHARE_MAX = 0.8
const LOG_LINES = { error: 20, verdict: 3 }
const LINE_LENGTH_MAX = 300

const moment = (ms: number): string => new Date(ms).toISOString()

/** One network of a program, for one load. */
export class ProgramRun {
  readonly #testnet: Testnet
  readonly #program: Program
  readonly #scriptsFolder: string
  readonly #folder: string
  readonly #host
  /** The port of each validator's RPC, once they run. */
  #ports: readonly number[] = []

  /** @throws {LocalError} if a program of that name is running. */
  constructor({ testnet, manifestFolder }: Launch, home: string) {
    const { name } = testnet.metadata
    this.#testnet = testnet
    this.#program = must(testnet.spec.program, 'the testnet has a program')
    this.#scriptsFolder = manifestFolder ?? resolveTyped('.')
    this.#folder = programFolder(home, name)
    const holder = claimFolder(this.#folder)
    if (holder !== null) {
      const text = `Testnet ${name} is already running (process ${holder.pid}). Choose another --name.`
      throw new LocalError('alreadyRunning', text)
    }
    for (const folder of ['logs', 'net'].map((each) => join(this.#folder, each))) {
      removeScriptsFolder(folder)
      mkdirSync(folder)
    }
    this.#host = startProgramHost()
  }

  /** @throws {InputError} if a script fails, or no first block comes. */
  async load(load: Load, context: RunContext): Promise<LoadResult> {
    const chain = await this.#start(load, context)
    const { faults } = load.loadTest.spec
    let begun: Promise<void> | undefined
    let firstTrialMs: number | undefined
    const measured = await chainFigures({ ...load, chain }, context, (elapsedMs) => {
      firstTrialMs ??= Date.now() - elapsedMs
      begun ??= this.#host.call('beginLoad', { faults: faultsFrom(faults, elapsedMs), elapsedMs })
      begun.catch(() => undefined) // It is awaited after the load.
    }).catch(refuseChain)
    await begun
    const figures = { ...measured, ...this.#regionsOf(load) }
    // A search has the start of the trial that it shows.
    const beganMs = (figures.search && firstTrialMs) ?? Date.parse(figures.startedAt)
    const events = await this.#endLoad(load, figures, beganMs)
    if (figures.interrupted) return loadResultOf(figures, events)
    context.steps.phase('Waiting for all validators to have the same new block')
    return loadResultOf(await this.#withRecovery(figures, chain, beganMs, context.signal), events)
  }

  async stop(): Promise<TestnetData> {
    const folder = this.#folder
    await this.#host.stop()
    releaseClaim(folder)
    const remove = async () => (removeScriptsFolder(folder), [])
    return { name: this.#testnet.metadata.name, folder, remove }
  }

  /** The indexes of the validators that have no twin. They are the endpoints of the load. */
  get #honest(): readonly number[] {
    const all = Array.from({ length: this.#testnet.spec.validatorsPerShard }, (_, index) => index)
    return all.filter((validator) => this.#program.twins?.includes(validator) !== true)
  }

  get #regions() {
    return regionsOf({ ...this.#testnet.spec.placement, spread: 'Validators' })
  }

  #regionsOf({ loadTest }: Load) {
    const regions = this.#regions
    const seats = [...this.#ports.keys()].map((validator) => ({ shard: 0, validator }))
    return regions && { regions: resultRegionsOf(regions, seats, loadTest.spec.region) }
  }

  #endpointsOf(validators: readonly number[]) {
    return {
      endpoints: validators.map((validator) => `http://${LOCAL_HOST}:${this.#ports[validator]}`),
      names: validators.map((validator) => `validator ${validator}`),
    }
  }

  async #start({ loadTest }: Load, { steps, view, signal }: RunContext) {
    const [program, honest] = [this.#program, this.#honest]
    const { validatorsPerShard: validators } = this.#testnet.spec
    const [logs, net] = [join(this.#folder, 'logs'), join(this.#folder, 'net')]
    const isSigned = program.chain.profile === 'signed'
    // One setup serves every profile, so it gets an address also when the load spends nothing.
    const funder = program.chain.kind === 'evm' ? await newFunder() : undefined
    const regions = this.#regions
    const isIsolated = namespaceRemedy() === null
    if (!isIsolated) await refuseUsedPorts(program, validators)
    if (validators - honest.length > faultyMax(validators))
      view.say('Warning: more than a third of the validators have twins, so the chain may fork.')
    steps.phase('Running the setup')
    const setUp = this.#host.call('setUp', {
      ...{ program, validators, logs, net, isIsolated, regions, folder: this.#scriptsFolder },
      env: { PATH: process.env['PATH'] ?? '', ...(funder && { FUNDER: funder.address }) },
      loadRegion: Math.max(0, regions?.names.indexOf(loadTest.spec.region ?? '') ?? 0),
    })
    const limit = delay(SETUP_MS_MAX, null, { signal, ref: false }).catch(() => null)
    const end = await Promise.race([setUp, limit])
    signal.throwIfAborted()
    if (end !== 0) {
      const got = end === null ? `no end within ${clockText(SETUP_MS_MAX)}` : endText(end)
      refuse([
        flagProblem('spec.program.setup', 'exit code 0', got + logText(join(logs, 'setup.log'))),
      ])
    }
    const file = isSigned
      ? readTypedTransactions(join(net, 'signed.ndjson'), 'spec.program.setup')
      : undefined
    steps.phase('Waiting for a first block at every validator')
    this.#ports = await this.#host.call('start')
    view.say(
      `The RPC of the validators is at ${LOCAL_HOST}, on the ports ${this.#ports.join(', ')}.`,
    )
    const inputs = {
      ...this.#endpointsOf(honest),
      isOneNetwork: true,
      funder: needsFunder(program.chain) ? funder?.secret : undefined,
      file,
    }
    const chain = { spec: program.chain, inputs }
    await this.#awaitFirstBlock(chain, isIsolated, signal)
    return chain
  }

  async #awaitFirstBlock(
    chain: NonNullable<Load['chain']>,
    isIsolated: boolean,
    signal: AbortSignal,
  ) {
    const [program, honest, logs] = [this.#program, this.#honest, join(this.#folder, 'logs')]
    const { lacking, fork, exits, heard } = await this.#catchUp(
      chain,
      signal,
      () => 1,
      (_, ended) => ended.length > 0,
    )
    signal.throwIfAborted()
    const [exit] = exits
    if (exit !== undefined) {
      const got = `${endText(exit.end)} from validator ${exit.name}${logText(exit.log)}`
      refuse([flagProblem('spec.program.start', 'a script that stays in the foreground', got)])
    }
    // A fork is the run's finding, and no fault of its input.
    if (fork !== null) return
    refuse(
      lacking.map(({ endpoint, head }) => {
        const validator = must(honest[endpoint], 'an endpoint is a validator')
        const { rpc } = portsOf(program, validator)
        const peers = isIsolated
          ? `; it has heard from ${heard[validator]?.join(', ') || 'no peer'}`
          : ''
        const got = typeof head === 'number' ? 'none' : `no answer at port ${rpc} (${head})`
        const expected = `a first block at validator ${validator} within ${program.catchUp ?? CATCH_UP}`
        return flagProblem(
          'spec.program',
          expected,
          `${got}${peers}. See ${join(logs, `${validator}.log`)}`,
        )
      }),
    )
  }

  /** Waits for a common block, until `catchUp` has passed or `isHopeless` holds. */
  async #catchUp(
    chain: NonNullable<Load['chain']>,
    signal: AbortSignal,
    heightFor: (highest: number) => number,
    isHopeless: (lacking: readonly number[], exits: readonly Exit[]) => boolean,
  ) {
    const untilMs = performance.now() + durationMs(this.#program.catchUp ?? CATCH_UP)
    const found = await catchUpOf(chain, {
      heightFor,
      mayWait: async (lacking) => {
        const { exits } = await this.#state()
        return !signal.aborted && performance.now() < untilMs && !isHopeless(lacking, exits)
      },
    })
    return { ...found, ...(await this.#state()) }
  }

  /** Leaves out the exits of twins, which may refuse to go on when they meet their own votes. */
  async #state() {
    const { exits, heard } = await this.#host.call('state')
    return { exits: exits.filter(({ validator }) => this.#honest.includes(validator)), heard }
  }

  /** Ends the faults, and returns the events of the load. */
  async #endLoad(
    { loadTest }: Load,
    figures: LoadFigures,
    beganMs: number,
  ): Promise<readonly TestnetEvent[]> {
    const startedAtMs = Date.parse(figures.startedAt)
    const measured = { fromMs: startedAtMs, untilMs: startedAtMs + figures.window.toMs }
    const ended = await this.#host.call('endLoad', measured)
    const { faults, idlePartitions, upgrades, busyShare } = ended
    const { exits } = await this.#host.call('state')
    const deviation = (text: string) =>
      ({
        kind: 'note',
        from: figures.startedAt,
        until: figures.startedAt,
        text,
        deviation: true,
      }) as const
    const planned = faults.length === 0 && figures.interrupted ? [] : loadTest.spec.faults
    const courses = faults.map((status) => seenFaultOf(status, []).course)
    const busy = `The relay between the validators was ${Math.round(100 * busyShare)} % busy, and slowed them. Lower the rate`
    return [
      ...plannedFaultEvents(planned, courses, figures),
      ...upgrades.map(({ index, fromMs, untilMs }): TestnetEvent => {
        const { validators, env } = must(this.#program.upgrades?.[index], 'it was planned')
        const stopped = validators.map((each) => `0/${each}`)
        const text = `upgrade of ${stopped.join(', ')} with another ${Object.keys(env).join(', ')}`
        const span = { from: moment(fromMs), until: moment(untilMs ?? fromMs) }
        return { kind: 'fault', ...span, text, stopped }
      }),
      ...exits
        .filter(({ validator }) => !this.#honest.includes(validator))
        .map((exit) => twinExitEvent(exit, beganMs, figures.startedAt)),
      ...idlePartitions.map((index) =>
        deviation(
          `faults[${index}] cut no link that had carried bytes: check spec.program.ports.peers`,
        ),
      ),
      ...(busyShare > BUSY_SHARE_MAX ? [deviation(busy)] : []),
    ]
  }

  async #withRecovery(
    figures: LoadFigures,
    target: NonNullable<Load['chain']>,
    beganMs: number,
    signal: AbortSignal,
  ): Promise<LoadFigures> {
    const [chain, honest] = [must(figures.chain, 'the load was on a chain'), this.#honest]
    const hasExited = (endpoint: number, exits: readonly Exit[]) =>
      exits.some(({ validator }) => validator === honest[endpoint])
    const found = await this.#catchUp(
      target,
      signal,
      // Validators that have restarted may show less than they had.
      (highest) => Math.max(highest, figures.shards[0]?.heightLast ?? 0) + (chain.isIdle ? 0 : 1),
      (lacking, exits) => lacking.length > 0 && lacking.every((each) => hasExited(each, exits)),
    )
    if (signal.aborted) return { ...figures, interrupted: true }
    const { height, lacking, fork, exits } = found
    const stuck = fork === null ? lacking.filter(({ endpoint }) => !hasExited(endpoint, exits)) : []
    const failures = [
      ...exits.map((exit) => exitText(exit, beganMs)),
      ...stuck.map((each) => this.#lackText(each, height)),
    ]
    const { findings } = chain.agreement
    const agreement = { ...chain.agreement, findings: fork === null ? findings : [fork] }
    const { spec } = target
    const all = { spec, inputs: this.#endpointsOf([...this.#ports.keys()]) }
    const reader = honest.find((_, index) => lacking.every(({ endpoint }) => endpoint !== index))
    const hasEvidence = spec.kind === 'cometbft' && this.#program.twins && reader !== undefined
    const recovery = {
      ...{ height, reached: honest.length - lacking.length, failures },
      clients: await clientsOf(target),
      duplicateVotes: hasEvidence ? await evidenceAt(all, reader) : undefined,
    }
    return { ...figures, chain: { ...chain, agreement, recovery } }
  }

  #lackText({ endpoint, head }: CatchUp['lacking'][number], height: number): string {
    const state = typeof head === 'number' ? `is at block ${head}` : `does not answer (${head})`
    const within = this.#program.catchUp ?? CATCH_UP
    return `Validator ${this.#honest[endpoint]} did not reach block ${height} within ${within} of the load’s end, and ${state}`
  }
}

function refuseChain(error: unknown): never {
  if (!(error instanceof ChainInputError)) throw error
  const fields: Record<string, string> = {
    ...{ endpoints: 'program.ports.rpc', duration: 'arrivals' },
    ...{ funder: 'program.setup ($FUNDER)', file: 'program.setup (signed.ndjson)' },
  }
  throw new InputError(
    error.problems.map(({ path, expected, got }) =>
      flagProblem(`spec.${fields[path] ?? `program.chain.${path}`}`, expected, got),
    ),
  )
}

async function refuseUsedPorts(program: Program, validators: number): Promise<void> {
  for (let validator = 0; validator < validators; validator++) {
    for (const port of Object.values(portsOf(program, validator)).flat())
      if (!(await isFree(port)))
        refuse([flagProblem('spec.program.ports', 'free ports', `${port}, which is in use`)])
  }
}

function endText(end: Exit['end']): string {
  return typeof end === 'number' ? `exit code ${end}` : end
}

function lastLinesOf(file: string, count: number): readonly string[] {
  const lines = new LogTail(file, count).read()
  return lines.map((line) => stripVTControlCharacters(line).slice(0, LINE_LENGTH_MAX))
}

function logText(file: string): string {
  const lines = lastLinesOf(file, LOG_LINES.error)
  return lines.length === 0 ? ', and no output' : [`. ${file} ends with:`, ...lines].join('\n    ')
}

/**
 * The note on the exit of a twin. One that was gone before the load has tested nothing.
 * @param beganMs the start of the load, or of a search's first trial, in Unix milliseconds.
 * @param startedAt the start of the figures, before which a result has no events.
 */
export function twinExitEvent(exit: Exit, beganMs: number, startedAt: string): TestnetEvent {
  const from = moment(Math.max(exit.atMs, Date.parse(startedAt)))
  const note = { kind: 'note', from, until: from, text: exitText(exit, beganMs) } as const
  return exit.atMs < beganMs ? { ...note, deviation: true } : note
}

function exitText({ name, end, atMs, upgradedAtMs, log }: Exit, startedAtMs: number): string {
  const when =
    upgradedAtMs === null
      ? `at ${clockText(Math.max(0, atMs - startedAtMs))}`
      : `${((atMs - upgradedAtMs) / 1_000).toFixed(1)} s after its upgrade`
  const tail = lastLinesOf(log, LOG_LINES.verdict).join(' | ')
  return `Validator ${name} ended unasked (${endText(end)}) ${when}. Its log ends with: ${tail}`
}
