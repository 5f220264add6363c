/**
 * A program's validators in pods, as a load's pod reaches them through their agents. It polls the
 * state of each agent and answers from the last one, since an agent is away while its pod is
 * replaced. An agent also remembers the runs from before this load, which are left out.
 */
import { must } from '@shardnet/protocol/primitives'
import { open, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { AgentClient } from '../agent/agent-client.ts'
import type { ControlMethods } from '../agent/control.ts'
import type { Program } from '../api/program.ts'
import type { ProgramLoad } from '../plan/loads/program-load.ts'
import { errorMessage } from '../common/error-message.ts'
import { type BusySample, computeBusyShare, type Span } from '../program/busy-share.ts'
import type { ScriptRun } from '../program/validator-script.ts'
import type { LoadConditions, OpenedLog, ProgramNodes } from './nodes.ts'

const POLL_MS = { min: 100, perAgent: 5 }
const SAMPLE_MS = 1_000
/** The time for which a call is repeated, which allows for the replacement of a pod. */
const RETRY = { forMs: 120_000, everyMs: 500 }
/** The time for which the validators stay down after a load. */
const DOWN_MS = 2_000

type AgentState = ReturnType<ControlMethods['state']>
type Agent = Pick<AgentClient, 'call' | 'forwardRpc'>

/** Repeats a call to an agent until it succeeds, for a limited time. */
export async function callPatiently<Result>(call: () => Promise<Result>, signal: AbortSignal) {
  for (const untilMs = performance.now() + RETRY.forMs; ; await delay(RETRY.everyMs)) {
    try {
      return await call()
    } catch (error) {
      if (signal.aborted || performance.now() > untilMs) throw error
    }
  }
}

/** One agent, and what it has said so far. */
class FollowedAgent {
  readonly agent: Agent
  readonly busy: BusySample[] = []
  readonly used: BusySample[] = []
  readonly bypasses = new Set<string>()
  readonly idleRules = new Set<string>()
  /** The runs since this load's pod began, by their start on the agent's clock. */
  readonly runs = new Map<number, ScriptRun>()
  state: AgentState
  /** Whether later runs are left out, since the load is over. */
  isClosed = false
  /** Whether the check has begun in its pod, whose processes it takes for the validator's. */
  hasCheck = false
  /** The time by which this clock is ahead of the agent's. */
  readonly #offsetMs: number
  readonly #first: AgentState
  #totals = { busyMs: 0, cpuMs: 0 }

  constructor(agent: Agent, first: AgentState) {
    this.agent = agent
    this.state = this.#first = first
    this.#offsetMs = Date.now() - first.nowMs
    this.#record(first)
  }

  async refresh(): Promise<void> {
    const state = await this.agent.call('state')
    // Answers may overtake each other.
    if (state.startedMs !== this.state.startedMs || state.nowMs >= this.state.nowMs)
      this.#record(state)
  }

  #record(state: AgentState): void {
    const before = state.startedMs === this.state.startedMs ? this.state : { busyMs: 0, cpuMs: 0 }
    const busyMs = this.#totals.busyMs + state.busyMs - before.busyMs
    const cpuMs = this.#totals.cpuMs + state.cpuMs - before.cpuMs
    const atMs = Date.now()
    this.#totals = { busyMs, cpuMs }
    this.state = state
    if (atMs - (this.busy.at(-1)?.atMs ?? 0) >= SAMPLE_MS) {
      this.busy.push({ atMs, activeMs: busyMs })
      this.used.push({ atMs, activeMs: cpuMs })
    }
    for (const address of state.bypasses) this.bypasses.add(address)
    for (const id of state.idleRules)
      if (!this.#first.idleRules.includes(id)) this.idleRules.add(id)
    const sinceMs = this.#first.runs.at(-1)?.startedMs ?? 0
    for (const run of state.runs) {
      if (run.startedMs < sinceMs || (this.isClosed && !this.runs.has(run.startedMs))) continue
      const exit = run.exit && { ...run.exit, atMs: run.exit.atMs + this.#offsetMs }
      const { executables } = (this.hasCheck && this.runs.get(run.startedMs)) || run
      const startedMs = run.startedMs + this.#offsetMs
      this.runs.set(run.startedMs, { ...run, executables, startedMs, exit })
    }
  }

  /** The number of upgrades that the validator's latest run came after. */
  get upgrades(): number {
    return this.state.runs.at(-1)?.upgrades ?? 0
  }
}

/** The options of {@link PodNodes}. */
interface PodNodesOptions extends Pick<ProgramLoad, 'partitions'> {
  /** A folder for copies of logs. */
  readonly folder: string
  readonly signal: AbortSignal
}

/** The validators of a program in pods. The caller closes it. */
export class PodNodes implements ProgramNodes {
  readonly urls: readonly string[]
  readonly restarts = true
  readonly #followed: readonly FollowedAgent[]
  readonly #options: PodNodesOptions
  readonly #failures: string[] = []
  #isClosed = false

  /** @throws if an agent does not answer within two minutes. */
  static async connect(agents: readonly Agent[], options: PodNodesOptions): Promise<PodNodes> {
    const followed = agents.map((agent) =>
      callPatiently(
        async () => new FollowedAgent(agent, await agent.call('state')),
        options.signal,
      ),
    )
    return new PodNodes(await Promise.all(followed), await forwardRpcs(agents), options)
  }

  private constructor(followed: FollowedAgent[], urls: string[], options: PodNodesOptions) {
    this.urls = urls
    this.#followed = followed
    this.#options = options
    for (const each of followed) void this.#poll(each)
  }

  close(): void {
    this.#isClosed = true
  }

  /** Leaves out of a program's upgrades those that an earlier load has carried out. */
  selectOpenUpgrades(upgrades: NonNullable<Program['upgrades']>) {
    const done = this.#followed.map((each) => each.upgrades)
    return upgrades.map((upgrade, index) => ({
      ...upgrade,
      validators: upgrade.validators.filter((validator) => {
        const earlier = upgrades.slice(0, index).filter((of) => of.validators.includes(validator))
        return earlier.length >= (done[validator] ?? 0)
      }),
    }))
  }

  async listRuns(): Promise<readonly ScriptRun[]> {
    return this.#followed.flatMap(({ runs }) => [...runs.values()])
  }

  async listHeard() {
    return this.#followed.map(({ state }) => state.heard)
  }

  upgrade(validator: number, env: Program['env']): Promise<unknown> {
    const followed = this.#find(validator)
    const before = followed.upgrades
    return this.#order(`upgrade validator ${validator}`, async () => {
      // The answer to an earlier attempt may have been lost.
      await followed.refresh()
      if (followed.upgrades === before) await followed.agent.call('upgrade', { env })
      await followed.refresh()
    })
  }

  cut(validator: number, isCut: boolean): Promise<unknown> {
    const { agent } = this.#find(validator)
    return this.#order(`change the links of validator ${validator}`, () =>
      agent.call('cut', { isCut }),
    )
  }

  /** Does nothing, since the hub creates the Faults. */
  async beginLoad(): Promise<void> {}

  async endLoad(measured: Span): Promise<LoadConditions> {
    const all = this.#followed
    const idlePartitions = this.#options.partitions.flatMap(({ index, name, targets }) => {
      const isIdle = ({ idleRules }: FollowedAgent) =>
        idleRules.values().some((id) => id.startsWith(`${name}-`))
      return all.filter(isIdle).length >= targets ? index : []
    })
    return {
      idlePartitions,
      busyShare: Math.max(...all.map(({ busy }) => computeBusyShare(busy, measured))),
      cores: all.reduce((sum, { used }) => sum + computeBusyShare(used, measured), 0),
    }
  }

  /** Runs the check in the first validator's pod, which has URLs of its own for all. */
  async check() {
    const first = this.#find(0)
    const { agent } = first
    first.hasCheck = true
    const { end, log } = await callPatiently(() => agent.call('check'), this.#options.signal)
    const file = join(this.#options.folder, 'check.log')
    await writeFile(file, log.replace(/\n?$/, '\n'))
    return { end, log: file }
  }

  shutDown(): Promise<unknown> {
    const stops = this.#followed.map((followed, validator) =>
      this.#order(`stop validator ${validator}`, async () => {
        await followed.refresh()
        followed.isClosed = true
        await followed.agent.call('shutDown', { forMs: DOWN_MS })
        await followed.refresh()
      }),
    )
    return Promise.all(stops)
  }

  listDeviations(): readonly string[] {
    const bypassed = this.#followed.flatMap(({ bypasses }, validator) =>
      bypasses.size === 0
        ? []
        : `Validator ${validator} had peers that the relay does not carry (${[...bypasses].slice(0, 3).join(', ')}), so faults missed them. Let it listen on 127.0.0.1 only`,
    )
    return [...this.#failures, ...bypassed]
  }

  countLogBytes(validator: number): number {
    return this.#find(validator).state.logBytes
  }

  /** Copies a log to its own offsets in a file, which has a hole for any part that was dropped. */
  async openLog(name: string): Promise<OpenedLog> {
    const { agent, state } = this.#find(Number(name))
    const file = join(this.#options.folder, 'validator.log')
    await using copy = await open(file, 'w')
    for (let from = 0; from < state.logBytes;) {
      const part = await agent.call('readLog', { from }).catch(() => null)
      if (!part?.base64) break
      const bytes = Buffer.from(part.base64, 'base64')
      await copy.write(bytes, 0, bytes.length, part.from)
      from = part.from + bytes.length
    }
    return { file, source: `validator ${name}’s ${state.runs.at(-1)?.log ?? 'log'}` }
  }

  #find(validator: number): FollowedAgent {
    return must(this.#followed[validator], 'a validator has an agent')
  }

  /** Has an agent do something. If it cannot, the run has departed from its plan. */
  #order(what: string, call: () => Promise<unknown>): Promise<unknown> {
    return callPatiently(call, this.#options.signal).catch((error: unknown) =>
      this.#failures.push(`The load could not ${what}: ${errorMessage(error)}`),
    )
  }

  async #poll(followed: FollowedAgent): Promise<void> {
    const everyMs = Math.max(POLL_MS.min, POLL_MS.perAgent * this.#followed.length)
    for (; !this.#isClosed; await delay(everyMs)) await followed.refresh().catch(() => undefined)
  }
}

/** Opens a local port for the RPC behind each agent, and returns their URLs. */
export function forwardRpcs(agents: readonly Agent[]): Promise<string[]> {
  return Promise.all(agents.map(async (each) => `http://127.0.0.1:${await each.forwardRpc()}`))
}
