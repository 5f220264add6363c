/**
 * A run of `spec.program`, which is another chain's node, on this machine. A host process
 * (`operator/src/program/host.ts`) runs its setup and its validators, whose output `script-logs.ts`
 * copies into the run's folder. The run itself is the one that a load's pod carries out in a
 * cluster (`operator/src/program-run`).
 */
import type { LoadResult } from '@shardnet/load-generator'
import { generateFunderKey } from '@shardnet/load-generator/chain'
import { findChainKind, formatExitStatus, needsFunder } from '@shardnet/load-generator/schema'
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
  startProgramHost,
} from '@shardnet/operator/program'
import {
  awaitScriptExit,
  describeLog,
  judgeProgramOutcome,
  runProgram,
} from '@shardnet/operator/program-run'
import { must } from '@shardnet/protocol/primitives'
import { renameSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { readTransactionsFile } from '../arguments/typed-file.ts'
import { formatFlagProblem, throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths, resolveUserPath } from '../process/place.ts'
import { createLogsFolder } from '../results/report-files.ts'
import type { Launch, Load, RunContext, TestnetData } from './backend.ts'
import { measureChainLoad } from './local-load.ts'
import { createLocalNodes } from './local-nodes.ts'
import { ScriptLogs } from './script-logs.ts'

/** One run of another chain's validators (`spec.program`) on this machine, under one load. */
export class ProgramRun {
  readonly #testnet: Testnet
  readonly #program: Program
  readonly #scriptsFolder: string
  readonly #folder: string
  readonly #logs: ScriptLogs
  readonly #host: ProgramHost
  readonly #isIsolated = findMissingNamespaceSupport() === null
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
    const copies = createLogsFolder(must(reportFolder, 'a program has a report'))
    this.#logs = new ScriptLogs(join(this.#folder, 'logs'), copies)
    removeScriptsFolder(this.#net)
    mkdirSync(this.#net)
    this.#host = startProgramHost()
  }

  /**
   * Sets up and starts another chain's validators, runs the load, checks their recovery, and
   * returns the result.
   * @throws {InputError} if a script fails, no first block comes, or a node is no validator.
   */
  async load(load: Load, context: RunContext): Promise<LoadResult> {
    const { steps, view, signal } = context
    const { faults, region } = load.loadTest.spec
    const program = this.#program
    const supplied = await this.#setUp(load, context)
    steps.phase('Waiting for a first block at every validator')
    const ports = await this.#host.call('start')
    view.say(`The RPC of the validators is at ${LOCAL_HOST}, on the ports ${ports.join(', ')}.`)
    const { nodes, listFaultEvents } = createLocalNodes({
      host: this.#host,
      urls: ports.map((port) => `http://${LOCAL_HOST}:${port}`),
      logs: this.#logs,
      isIsolated: this.#isIsolated,
      faults,
    })
    const { figures, findings } = await runProgram({
      name: this.#testnet.metadata.name,
      program,
      nodes,
      supplied,
      signal,
      phase: (text) => steps.phase(text),
      measure: (inputs, onElapsed) =>
        measureChainLoad({ ...load, chain: { spec: program.chain, inputs } }, context, onElapsed),
    })
    this.#hasDisagreed = (figures.chain?.agreement.findings.length ?? 0) > 0
    const seats = ports.map((_, validator) => ({ shard: 0, validator }))
    const regions = this.#regions && buildResultRegions(this.#regions, seats, region)
    const placed = { ...figures, ...(regions && { regions }) }
    return judgeProgramOutcome(placed, findings, listFaultEvents(figures))
  }

  async stop(): Promise<TestnetData> {
    await this.#host.stop()
    this.#logs.close()
    // The data of validators that disagree is evidence, which the next run would replace.
    const folder = this.#hasDisagreed ? `${this.#folder}.disagreed-${Date.now()}` : this.#folder
    renameSync(this.#folder, folder)
    releaseFolderLock(folder)
    const remove = async () => (removeScriptsFolder(folder), [])
    return { name: this.#testnet.metadata.name, folder, remove }
  }

  get #net(): string {
    return join(this.#folder, 'net')
  }

  get #regions() {
    return resolveRegions({ ...this.#testnet.spec.placement, spread: 'Validators' })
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
    if (new Set(program.twins).size > faultyMax(validators))
      view.say('Warning: more than a third of the validators have twins, so the chain may fork.')
    steps.phase('Running the setup')
    const setUp = this.#host.call('setUp', {
      program,
      validators,
      logs: this.#logs.originals,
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
      const got = formatExitStatus(end) + describeLog(this.#logs.open('setup'))
      throwIfProblems([formatFlagProblem('spec.program.setup', 'exit code 0', got)])
    }
    const signed = join(this.#net, 'signed.ndjson')
    const isSigned = program.chain.profile === 'signed'
    return {
      driverFile: resolve(this.#scriptsFolder, program.chain.kind),
      funder: needsFunder(program.chain) ? funder?.secret : undefined,
      file: isSigned
        ? readTransactionsFile(signed, '$NET/signed.ndjson of spec.program.setup')
        : undefined,
    }
  }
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
