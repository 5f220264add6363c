/**
 * A run of `spec.program`, which is another chain's node, on this machine. Its validators start,
 * take a load under the LoadTest's faults and the program's upgrades (`program-upgrades.ts`), and
 * have to recover. Then the script `check` runs, and the validators are asked to stop.
 *
 * A host process runs the scripts (`operator/src/program/host.ts`), and writes their output into
 * the run's folder. The load generator's `ValidatorWatch` asks the chain about its validators.
 * `program-events.ts` turns the observations of both into the parts of a result, and
 * `program-logs.ts` finds the lines that explain a failure. A validator that runs twice with its
 * key, a twin, gets no load and need not recover.
 */
import type { LoadFigures, LoadResult, ProgramResult, Recovery } from '@shardnet/load-generator'
import { judgeRun } from '@shardnet/load-generator'
import { generateFunderKey, ValidatorWatch } from '@shardnet/load-generator/chain'
import {
  ChainInputError,
  durationMs,
  findChainKind,
  formatExitStatus,
  needsFunder,
} from '@shardnet/load-generator/schema'
import {
  computeProgramPorts,
  type Program,
  resolveRegions,
  buildResultRegions,
  type Testnet,
} from '@shardnet/operator/api'
import { lockTestnetFolder, releaseFolderLock } from '@shardnet/operator/claim'
import {
  LOCAL_HOST,
  LocalError,
  programRunFolder,
  removeScriptsFolder,
} from '@shardnet/operator/local'
import { faultyMax } from '@shardnet/operator/plan'
import { isPortFree } from '@shardnet/operator/ports'
import {
  findMissingNamespaceSupport,
  type ProgramHost,
  type ScriptRun,
  startProgramHost,
} from '@shardnet/operator/program'
import { must } from '@shardnet/protocol/primitives'
import { renameSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { readTransactionsFile } from '../arguments/typed-file.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths, resolveUserPath } from '../process/place.ts'
import { createLogsFolder } from '../results/report-files.ts'
import { formatClockTime } from '../view/format.ts'
import type { Launch, Load, RunContext, TestnetData } from './backend.ts'
import { measureChainLoad } from './local-load.ts'
import { findFailureLogLines, readScriptError, readLastLines } from './log-quotes.ts'
import { listProcessExits, listProgramEvents, listUpgradedExecutables } from './program-events.ts'
import { ProgramLogs } from './program-logs.ts'
import { Upgrades } from './program-upgrades.ts'
import { rebaseFaultTimes } from './run-watch.ts'

/** The time limit of the `setup` and `check` scripts of a `spec.program`. */
const SCRIPT_MS_MAX = 300_000
const CATCH_UP = '60s'
const LOG_LINES = 20

/** The running validators of another chain (`spec.program`): their watcher, upgrades and URLs. */
interface StartedNetwork {
  readonly watch: ValidatorWatch
  readonly upgrades: Upgrades
  /** The URL of each validator's RPC. */
  readonly urls: readonly string[]
}

/** One run of another chain's validators (`spec.program`) on this machine, under one load. */
export class ProgramRun {
  readonly #testnet: Testnet
  readonly #program: Program
  readonly #scriptsFolder: string
  readonly #folder: string
  readonly #logs: ProgramLogs
  readonly #host: ProgramHost
  readonly #isIsolated = findMissingNamespaceSupport() === null
  #started: StartedNetwork | undefined
  #hasDisagreed = false

  /**
   * Claims the program's folder and starts its host process.
   * @throws {LocalError} if a program of that name is running; {InputError} if the logs would
   * replace a user's files.
   */
  constructor({ testnet, manifestFolder, reportFolder }: Launch) {
    const { name } = testnet.metadata
    this.#testnet = testnet
    this.#program = must(testnet.spec.program, 'the testnet has a program')
    this.#scriptsFolder = manifestFolder ?? resolveUserPath('.')
    this.#folder = programRunFolder(resolveLocalPaths().home, name)
    const holder = lockTestnetFolder(this.#folder)
    if (holder !== null) {
      const text = `Testnet ${name} is already running (process ${holder.pid}). Choose another --name.`
      throw new LocalError('alreadyRunning', text)
    }
    this.#logs = new ProgramLogs(createLogsFolder(must(reportFolder, 'a program has a report')))
    removeScriptsFolder(this.#net)
    mkdirSync(this.#net)
    this.#host = startProgramHost()
  }

  /**
   * Sets up and starts another chain's validators, runs the load, checks their recovery, and
   * returns the result.
   * @throws {InputError} if a script fails, no first block comes, or a node is no validator.
   */
  load(load: Load, context: RunContext): Promise<LoadResult> {
    return this.#run(load, context).catch(throwChainInputError)
  }

  async #run(load: Load, context: RunContext): Promise<LoadResult> {
    const { steps, signal } = context
    const supplied = await this.#setUp(load, context)
    const started = await this.#start(context)
    const { figures, beganMs } = await this.#measure(load, context, started, supplied)
    const startedAtMs = Date.parse(figures.startedAt)
    const { fromMs, toMs } = figures.window
    const measured = { fromMs: startedAtMs + fromMs, untilMs: startedAtMs + toMs }
    const ended = await this.#host.call('endLoad', measured)
    if (!figures.interrupted) steps.phase('Waiting for the validators to recover')
    const found = figures.interrupted ? null : await this.#recover(figures, started, signal)
    const check = await this.#check(found, started, context)
    await started.upgrades.finish()
    const validatorHeights = started.watch.heights.columns(startedAtMs)
    if (!signal.aborted) await this.#shutDown(context)
    const { runs } = await this.#host.call('state')
    const program: ProgramResult = {
      ...(this.#program.tolerates && { tolerates: this.#program.tolerates }),
      ends: listProcessExits(runs, started.upgrades, this.#program.twins ?? [], beganMs),
      upgrades: listUpgradedExecutables(runs),
      stops: started.upgrades.listStops(runs),
      votingPowers: started.watch.listPowers(startedAtMs),
      ...(this.#program.check !== undefined && { check }),
    }
    const chain = must(figures.chain, 'the load was on a chain')
    const perCoreSecondUsed = ended.cores > 0 ? figures.committedPerSecond / ended.cores : null
    const whole: LoadFigures = {
      ...figures,
      // A chain's own id may be drawn anew by each setup.
      name: this.#testnet.metadata.name,
      interrupted: figures.interrupted || found === null || (signal.aborted && check === null),
      validatorHeights,
      counting: { ...figures.counting, perCoreSecondUsed },
      chain: { ...chain, ...(found && noteRecovery(chain, found)), program },
    }
    this.#hasDisagreed = (whole.chain?.agreement.findings.length ?? 0) > 0
    const events = listProgramEvents(whole, load.loadTest, {
      ended,
      upgrades: started.upgrades,
      beganMs,
    })
    const result = judgeRun(whole, events)
    const quotes =
      result.verdict.kind === 'failed'
        ? this.#logs.quote(runs, started.upgrades, found?.recovery)
        : []
    return quotes.length === 0 ? result : { ...result, verdict: { ...result.verdict, quotes } }
  }

  async stop(): Promise<TestnetData> {
    this.#started?.watch.close()
    this.#started?.upgrades.close()
    await this.#host.stop()
    // The data of validators that disagree is evidence, which the next run would replace.
    const folder = this.#hasDisagreed ? `${this.#folder}.disagreed-${Date.now()}` : this.#folder
    renameSync(this.#folder, folder)
    releaseFolderLock(folder)
    const remove = async () => (removeScriptsFolder(folder), [])
    return { name: this.#testnet.metadata.name, folder, remove }
  }

  get #driverFile(): string {
    return resolve(this.#scriptsFolder, this.#program.chain.kind)
  }

  get #net(): string {
    return join(this.#folder, 'net')
  }

  /**
   * The indexes of the validators that have no twin (a second process with the same key). They are
   * the endpoints of the load.
   */
  get #honest(): readonly number[] {
    const all = Array.from({ length: this.#testnet.spec.validatorsPerShard }, (_, index) => index)
    return all.filter((validator) => this.#program.twins?.includes(validator) !== true)
  }

  get #regions() {
    return resolveRegions({ ...this.#testnet.spec.placement, spread: 'Validators' })
  }

  get #catchUpMs(): number {
    return durationMs(this.#program.catchUp ?? CATCH_UP)
  }

  /**
   * Runs the `setup` script of a `spec.program`, and returns the funder's key or the file of
   * transactions for the load.
   */
  async #setUp({ loadTest }: Load, { steps, view, signal }: RunContext) {
    const program = this.#program
    const { validatorsPerShard: validators } = this.#testnet.spec
    // One setup serves every profile, so it gets an address also when the load spends nothing.
    const funder = findChainKind(program.chain.kind).isFunded
      ? await generateFunderKey()
      : undefined
    const regions = this.#regions
    if (!this.#isIsolated) await refuseUsedPorts(program, validators)
    if (validators - this.#honest.length > faultyMax(validators))
      view.say('Warning: more than a third of the validators have twins, so the chain may fork.')
    steps.phase('Running the setup')
    const setUp = this.#host.call('setUp', {
      program,
      validators,
      logs: this.#logs.folder,
      net: this.#net,
      isIsolated: this.#isIsolated,
      regions,
      folder: this.#scriptsFolder,
      env: { PATH: process.env['PATH'] ?? '', ...(funder && { FUNDER: funder.address }) },
      loadRegion: Math.max(0, regions?.names.indexOf(loadTest.spec.region ?? '') ?? 0),
    })
    const end = await awaitScriptExit(setUp, signal)
    signal.throwIfAborted()
    if (end !== 0) {
      const got = formatExitStatus(end) + describeLog(join(this.#logs.folder, 'setup.log'))
      throwIfProblems([formatFlagProblem('spec.program.setup', 'exit code 0', got)])
    }
    const signed = join(this.#net, 'signed.ndjson')
    const isSigned = program.chain.profile === 'signed'
    return {
      funder: needsFunder(program.chain) ? funder?.secret : undefined,
      file: isSigned
        ? readTransactionsFile(signed, '$NET/signed.ndjson of spec.program.setup')
        : undefined,
    }
  }

  async #start({ steps, view, signal }: RunContext): Promise<StartedNetwork> {
    steps.phase('Waiting for a first block at every validator')
    const ports = await this.#host.call('start')
    view.say(`The RPC of the validators is at ${LOCAL_HOST}, on the ports ${ports.join(', ')}.`)
    const urls = ports.map((port) => `http://${LOCAL_HOST}:${port}`)
    const upgrades = new Upgrades(this.#program.upgrades ?? [], this.#host)
    const watch = await ValidatorWatch.start({
      kind: this.#program.chain.kind,
      driverFile: this.#driverFile,
      endpoints: urls,
      honest: this.#honest,
      onHead: (validator, head, askedMs) => {
        upgrades.onHead(validator, head, askedMs)
        this.#logs.onHead(validator, head)
      },
    })
    this.#started = { watch, upgrades, urls }
    await this.#awaitFirstBlock(this.#started, signal)
    const expected = 'a genesis in whose validator set every node is'
    const outsiders = await watch.findOutsiders()
    throwIfProblems(
      outsiders.map((index) =>
        formatFlagProblem(
          'spec.program.setup',
          expected,
          `one without the key of validator ${index}`,
        ),
      ),
    )
    return this.#started
  }

  async #awaitFirstBlock({ watch, upgrades }: StartedNetwork, signal: AbortSignal): Promise<void> {
    const untilMs = performance.now() + this.#catchUpMs
    const { lacking, fork } = await watch.catchUp(
      () => findChainKind(this.#program.chain.kind).readyHeight,
      () => !signal.aborted && performance.now() < untilMs && !this.#findCrash(upgrades),
    )
    signal.throwIfAborted()
    this.#refuseCrash(upgrades)
    // A fork is the run's finding, and no fault of its input.
    if (fork !== null) return
    const { heard } = await this.#host.call('state')
    const problems = lacking.map(({ endpoint: validator, head }) => {
      const { rpc } = computeProgramPorts(this.#program, validator)
      const peers = `; it has heard from ${heard[validator]?.join(', ') || 'no peer'}`
      const answer = typeof head === 'number' ? 'none' : `no answer at port ${rpc} (${head})`
      const got = `${answer}${this.#isIsolated ? peers : ''}. See ${this.#logs.locate(validator)}`
      const expected = `a first block at validator ${validator} within ${this.#program.catchUp ?? CATCH_UP}`
      return formatFlagProblem('spec.program', expected, got)
    })
    throwIfProblems(problems)
  }

  #findCrash(upgrades: Upgrades): ScriptRun | undefined {
    return upgrades.listUnexpectedExits().find(({ name }) => this.#honest.includes(Number(name)))
  }

  /**
   * Checks that no honest validator has exited before the load.
   * @throws {InputError} with the end of its log if one has.
   */
  #refuseCrash(upgrades: Upgrades): void {
    const crash = this.#findCrash(upgrades)
    if (!crash?.exit) return
    const [quote] = findFailureLogLines([
      { validator: crash.name, file: crash.log, from: crash.fromByte },
    ])
    const cause =
      quote === undefined ? '' : `\n  The likely cause, in line ${quote.line}: ${quote.text}`
    const got = `${formatExitStatus(crash.exit.end)} from validator ${crash.name}${describeLog(crash.log)}${cause}`
    throwIfProblems([
      formatFlagProblem('spec.program.start', 'a script that stays in the foreground', got),
    ])
  }

  /**
   * Runs the load on the validators of a `spec.program`. The returned `beganMs` is its start, or
   * that of a search's first trial.
   */
  async #measure(
    load: Load,
    context: RunContext,
    { urls, upgrades }: StartedNetwork,
    supplied: { readonly funder: string | undefined; readonly file: string | undefined },
  ) {
    const { faults, region } = load.loadTest.spec
    const inputs = {
      ...supplied,
      endpoints: urls.filter((_, validator) => this.#honest.includes(validator)),
      names: this.#honest.map((validator) => `validator ${validator}`),
      isOneNetwork: true,
      driverFile: this.#driverFile,
    }
    let begun: Promise<void> | undefined
    let firstTrialMs: number | undefined
    const chain = { spec: this.#program.chain, inputs }
    const figures = await measureChainLoad({ ...load, chain }, context, (elapsedMs) => {
      if (begun !== undefined) return
      firstTrialMs = Date.now() - elapsedMs
      upgrades.beginLoad(firstTrialMs)
      begun = this.#host.call('beginLoad', rebaseFaultTimes(faults, elapsedMs))
      begun.catch(() => undefined) // It is awaited after the load.
    }).catch((error: unknown) => {
      if (begun === undefined && !context.signal.aborted) this.#refuseCrash(upgrades)
      throw error
    })
    await begun
    const regions = this.#regions
    const seats = urls.map((_, validator) => ({ shard: 0, validator }))
    return {
      figures: {
        ...figures,
        ...(regions && { regions: buildResultRegions(regions, seats, region) }),
      },
      beganMs: (figures.search && firstTrialMs) ?? Date.parse(figures.startedAt),
    }
  }

  /** Waits for the chain's validators to catch up after the load; null if that is interrupted. */
  async #recover(figures: LoadFigures, { watch, upgrades }: StartedNetwork, signal: AbortSignal) {
    const withinMs = this.#catchUpMs
    const untilMs = performance.now() + withinMs
    const isGone = (validator: number) => upgrades.isGone(validator)
    const { recovery, fork } = await watch.recover(
      {
        height: figures.shards[0]?.heightLast ?? 0,
        finalized: figures.chain?.finalized?.heightLast ?? -1,
        isIdle: figures.chain?.isIdle === true,
      },
      (lacking) =>
        !signal.aborted &&
        performance.now() < untilMs &&
        (lacking.length === 0 || !lacking.every(isGone)),
    )
    if (signal.aborted) return null
    const lagging = recovery.lagging.filter(({ validator }) => !isGone(validator))
    return { recovery: { ...recovery, lagging, withinMs }, fork }
  }

  /**
   * Runs the `check` script of a `spec.program` after the load, if there is one and all honest
   * validators have caught up without a fork.
   */
  async #check(found: Recovered | null, { urls }: StartedNetwork, { steps, signal }: RunContext) {
    const honest = this.#honest
    const isReady = found?.fork === null && found.recovery.reached === honest.length
    if (this.#program.check === undefined || !isReady) return null
    steps.phase('Running the check')
    const endpoints = urls.filter((_, validator) => honest.includes(validator))
    const end = await awaitScriptExit(this.#host.call('check', endpoints), signal)
    if (signal.aborted) return null
    return { end, message: readScriptError(join(this.#logs.folder, 'check.log')) }
  }

  async #shutDown({ steps, signal }: RunContext): Promise<void> {
    steps.phase('Stopping the validators')
    const interrupted = Promise.withResolvers<unknown>()
    signal.addEventListener('abort', interrupted.resolve)
    await Promise.race([this.#host.call('shutDown'), interrupted.promise])
    signal.removeEventListener('abort', interrupted.resolve)
  }
}

/**
 * Whether the chain's validators caught up after the load, and the first block at which two of them
 * differ.
 */
interface Recovered {
  readonly recovery: Recovery
  readonly fork: string | null
}

function noteRecovery({ agreement }: NonNullable<LoadFigures['chain']>, found: Recovered) {
  const { recovery, fork } = found
  return { recovery, agreement: fork === null ? agreement : { ...agreement, findings: [fork] } }
}

/** Waits for the exit code or signal of a script, for a limited time. */
function awaitScriptExit(ended: Promise<number | string>, signal: AbortSignal) {
  const late = `no end within ${formatClockTime(SCRIPT_MS_MAX)}`
  return Promise.race([ended, delay(SCRIPT_MS_MAX, late, { signal, ref: false }).catch(() => late)])
}

function throwChainInputError(error: unknown): never {
  if (!(error instanceof ChainInputError)) throw error
  const fields: Record<string, string> = {
    endpoints: 'program.ports.rpc',
    duration: 'arrivals',
    funder: 'program.setup ($FUNDER)',
    file: 'program.setup (signed.ndjson)',
  }
  throw new InputError(
    error.problems.map(({ path, expected, got }) =>
      formatFlagProblem(`spec.${fields[path] ?? `program.chain.${path}`}`, expected, got),
    ),
  )
}

async function refuseUsedPorts(program: Program, validators: number): Promise<void> {
  for (let validator = 0; validator < validators; validator++) {
    for (const port of Object.values(computeProgramPorts(program, validator)).flat())
      if (!(await isPortFree(port)))
        throwIfProblems([
          formatFlagProblem('spec.program.ports', 'free ports', `${port}, which is in use`),
        ])
  }
}

function describeLog(file: string): string {
  const lines = readLastLines(file, LOG_LINES)
  return lines.length === 0 ? ', and no output' : [`. ${file} ends with:`, ...lines].join('\n    ')
}
