/**
 * The process that runs the validators of `spec.program`, and holds their links.
 *
 * In an isolated run each validator has a network namespace with only a loopback interface. Its
 * agent (`agent.ts`) listens there on the ports of its peers, and hands each connection to this
 * process. This process gets a connection to the real port from the target's agent, and carries the
 * bytes (`relay.ts`). So no IP traffic between validators avoids the relay, not even to an address
 * learned from a peer. In other runs the validators are plain processes with direct links.
 *
 * A twin is a second instance with a copy of the validator's folder. The validators without a twin
 * are split in two halves, each of which reaches one of the instances. Faults hit the original.
 *
 * `index.ts` starts this process for the CLI (`cli/src/backends/program-run.ts`) and for a
 * benchmark, which call its methods as it calls those of its agents (`calls.ts`). The agents run
 * the program's scripts, and `namespaces.ts` has the means to isolate and signal them.
 */
import { resolveProgramPath } from '@shardnet/node/config'
import { combineLinkRules } from '@shardnet/node/links'
import { must } from '@shardnet/protocol/primitives'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import type { FaultPlan } from '../api/fault.ts'
import { computeProgramPorts, type Program } from '../api/program.ts'
import { oneWayMs, regionOf, type Regions } from '../api/regions.ts'
import { FaultScheduler } from '../local/fault-scheduler.ts'
import { LOCAL_HOST } from '../local/state/ports.ts'
import { type FaultStep, type LinkRuleShape, targetName } from '../plan/faults/fault-plan.ts'
import type { AgentMethods, Notice } from './agent.ts'
import { type BusySample, computeBusyShare, type Span } from './busy-share.ts'
import { type Caller, createIpcCaller, serveIpcCalls } from './calls.ts'
import { listDescendants, mapChildProcesses, readCpuMs } from './executables.ts'
import { appendLogMark } from './log-mark.ts'
import { wrapInNetworkNamespace, signalScript } from './namespaces.ts'
import { type LinkCondition, Link } from './relay.ts'
import { type ScriptRun, ValidatorScript } from './validator-script.ts'

/**
 * The settings with which the host runs the validators of a `spec.program`: scripts, folders,
 * isolation and regions.
 */
export interface ProgramPlan {
  readonly program: Program
  readonly validators: number
  /** The working directory of the scripts of `spec.program`. */
  readonly folder: string
  /** The folder that gets a log file for each script of `spec.program`. */
  readonly logs: string
  /** The empty folder that the scripts know as `$NET`. */
  readonly net: string
  /** Environment variables for the scripts of `spec.program`, beside the program's own. */
  readonly env: Readonly<Record<string, string>>
  readonly isIsolated: boolean
  readonly regions: Regions | undefined
  /** The index of the load generator's region. */
  readonly loadRegion: number
}

const BUSY_SAMPLE_MS = 1_000
const EXECUTABLES_EVERY_MS = 1_000
const NO_EFFECT = { isPartitioned: false, latencyMs: 0, jitterMs: 0, loss: 0, reorders: false }

const agents: Agent[] = []
const runs: ScriptRun[] = []
const instances: Instance[] = []
/** The ids of the partition faults that cut a link which had carried bytes. */
const effective = new Set<string>()
const busy: BusySample[] = []
/** Samples of the total CPU time of the validators' processes. */
const used: BusySample[] = []
/** The CPU time of each validator's processes at the last sample. It falls when they are killed. */
const lastCpuMs = new Map<Instance, number>()
let plan: ProgramPlan

function sampleBusy(): void {
  busy.push({ atMs: Date.now(), activeMs: performance.eventLoopUtilization().active })
  const children = mapChildProcesses()
  let activeMs = used.at(-1)?.activeMs ?? 0
  for (const instance of instances) {
    const cpuMs = instance.agent
      .listProcesses(children)
      .reduce((sum, pid) => sum + readCpuMs(pid), 0)
    activeMs += Math.max(0, cpuMs - (lastCpuMs.get(instance) ?? 0))
    lastCpuMs.set(instance, cpuMs)
  }
  used.push({ atMs: Date.now(), activeMs })
}

class Agent {
  readonly call: Caller<AgentMethods>
  readonly end: () => Promise<unknown>
  readonly onAccepted = new Map<number, (socket: Socket) => void>()
  /**
   * The process group of the script that this agent process runs, as its own namespace numbers it;
   * null without a script.
   */
  group: number | null = null
  readonly #pid: number | undefined
  readonly #isIsolated: boolean

  constructor(name: string, isIsolated: boolean) {
    const file = resolveProgramPath('operator/src/program/agent.ts')
    const [command, words] = isIsolated
      ? wrapInNetworkNamespace([process.execPath, file])
      : [process.execPath, [file]]
    const child = spawn(command, words, { stdio: ['pipe', 'inherit', 'inherit', 'ipc'] })
    child.on('message', (notice: Notice, socket: Socket | undefined) => {
      if (notice.group !== undefined) this.group = notice.group
      if (notice.accepted !== undefined && socket) this.onAccepted.get(notice.accepted)?.(socket)
    })
    const ended = once(child, 'exit').finally(() => {
      // An agent that was killed leaves its script, unless a namespace ends with it.
      if (!isIsolated && this.group !== null) signalScript(this.group, 'SIGKILL')
    })
    this.#pid = child.pid
    this.#isIsolated = isIsolated
    this.call = createIpcCaller(child, `the agent of ${name}`)
    this.end = () => (child.stdin?.destroy(), ended)
    agents.push(this)
  }

  /** Lists the pids of the script's processes, as the host's namespace numbers them. */
  listProcesses(children: ReturnType<typeof mapChildProcesses>): readonly number[] {
    // `unshare` has the agent as its only child.
    return listDescendants(children, this.#pid ?? -1).slice(this.#isIsolated ? 1 : 0)
  }
}

/**
 * One running copy of a validator of `spec.program`, with its links and active faults. A twin is a
 * second copy.
 */
class Instance {
  readonly validator: number
  readonly name: string
  readonly side: number
  readonly agent: Agent
  /** The emulated network links from this running validator, by their destination. */
  readonly links = new Map<Instance, Link>()
  /**
   * The fault steps, such as a kill or a pause, that are in force on this validator, by their ids.
   */
  readonly steps = new Map<string, FaultStep>()
  /** Whether this validator's links to its peers are cut, whatever the faults. */
  isCut = false
  readonly script: ValidatorScript

  constructor(validator: number, side: number, name = String(validator)) {
    this.validator = validator
    this.side = side
    this.name = name
    this.agent = new Agent(`validator ${name}`, plan.isIsolated)
    const { agent } = this
    const own = { INDEX: String(validator), DIR: join(plan.net, name) }
    const build = (env = {}) =>
      buildScript(plan.program.start, `validator-${name}`, { ...env, ...own })
    const { log } = build()
    this.script = new ValidatorScript(
      { name, validator, log, runs, isHashed: hasUpgrade(this) },
      {
        run: (env) => agent.call('run', build(env)),
        signal: (signal) => agent.call('signal', signal),
        stop: (signal) => agent.call('stop', signal),
        mark: (text) => appendLogMark(log, text),
        listProcesses: (children) => agent.listProcesses(children),
        want: () => {
          const kinds = new Set(this.steps.values().map(({ kind }) => kind))
          if (kinds.has('kill')) return 'kill'
          return kinds.has('pause') ? 'pause' : 'run'
        },
      },
    )
  }

  get rules() {
    const shapes = [...this.steps.values()].flatMap((step): readonly LinkRuleShape[] =>
      step.kind === 'shape' ? step.rules : [],
    )
    const defaults = { ...NO_EFFECT, direction: 'both', bytesPerSecond: null, untilMs: 0 }
    return shapes.map((shape) => ({ ...defaults, ...shape })) as Parameters<
      typeof combineLinkRules
    >[0]
  }
}

function buildScript(text: string, name: string, own: object = {}) {
  const { program, folder, logs, net, validators } = plan
  const given = { HOME: net, NET: net, VALIDATORS: String(validators) }
  const env = { ...given, ...plan.env, ...program.env, ...own }
  return { text, folder, env, log: join(logs, `${name}.log`) }
}

/**
 * Runs a program's `setup` or `check` script outside the network namespaces, and returns its exit
 * code or signal.
 */
function runOnce(text: string, name: string, env?: object): Promise<number | string> {
  const agent = new Agent(`the ${name}`, false)
  const script = buildScript(text, name, env)
  appendLogMark(script.log, `the ${name} starts`)
  return agent.call('run', script).finally(agent.end)
}

const hasUpgrade = ({ validator }: Instance) =>
  plan.program.upgrades?.some(({ validators }) => validators.includes(validator)) === true
const seatOf = ({ validator }: Instance) => ({ shard: 0, validator })
const isTwin = ({ validator }: Instance) => plan.program.twins?.includes(validator) === true
const findRegionIndex = (each: Instance) =>
  plan.regions ? regionOf(plan.regions, seatOf(each)) : 0

/**
 * Computes the condition of a link to an instance, from the distance between the regions and the
 * link rules at both ends.
 */
function computeLinkCondition(to: Instance, region: number, from?: Instance): LinkCondition {
  const ends = from && [
    combineLinkRules(from.rules, 'outbound', seatOf(to)),
    combineLinkRules(to.rules, 'inbound', seatOf(from)),
  ]
  const all = ends?.filter((each) => each !== null) ?? []
  const isCut = from !== undefined && (from.isCut || to.isCut)
  const distanceMs = plan.regions ? oneWayMs(plan.regions, region, findRegionIndex(to)) : 0
  return {
    isPartitioned: isCut || all.some((each) => each.isPartitioned),
    latencyMs: all.reduce((sum, each) => sum + each.latencyMs, distanceMs),
    jitterMs: all.reduce((sum, each) => sum + each.jitterMs, 0),
    bytesPerSecond: Math.min(...all.map((each) => each.bytesPerSecond ?? Infinity)),
  }
}

function ensureLink(from: Instance, to: Instance): Link {
  return from.links.getOrInsertComputed(
    to,
    () => new Link(computeLinkCondition(to, findRegionIndex(from), from)),
  )
}

async function relay(socket: Socket, to: Instance, port: number, [there, back]: [Link, Link]) {
  socket.pause().on('error', () => undefined)
  const other = await to.agent.call('dial', port).catch(() => null)
  if (!other) return void socket.destroy()
  there.carry(socket, other)
  back.carry(other, socket)
}

/**
 * Sets up the emulated links from a running validator to its peers, and returns the port at which
 * the load reaches it.
 */
async function connect(from: Instance): Promise<number> {
  const peers = instances.filter(
    (to) =>
      to.validator !== from.validator && (to.side === from.side || !(isTwin(to) || isTwin(from))),
  )
  for (const to of peers) {
    for (const port of computeProgramPorts(plan.program, to.validator).peers) {
      const links: [Link, Link] = [ensureLink(from, to), ensureLink(to, from)]
      from.agent.onAccepted.set(port, (socket) => void relay(socket, to, port, links))
      await from.agent.call('listen', port)
    }
  }
  const ofLoad = new Link(computeLinkCondition(from, plan.loadRegion))
  const { rpc } = computeProgramPorts(plan.program, from.validator)
  const server = createServer((socket) => void relay(socket, from, rpc, [ofLoad, ofLoad]))
  await once(server.listen(0, LOCAL_HOST), 'listening')
  return (server.address() as AddressInfo).port
}

async function apply(id: string, step: FaultStep, isInForce: boolean): Promise<void> {
  const hit = must(instances[step.target.validator], 'a fault selects a validator')
  if (isInForce) hit.steps.set(id, step)
  else hit.steps.delete(id)
  const links = updateLinks(hit)
  if (links.some(({ link, isPartitioned }) => isPartitioned && link.carried > 0)) effective.add(id)
  await hit.script.settle()
}

/**
 * Updates the partition, latency and bandwidth of the emulated links to and from a validator, and
 * lists those links.
 */
function updateLinks(changed: Instance) {
  return instances.flatMap((from) =>
    [...from.links].flatMap(([to, link]) => {
      if (from !== changed && to !== changed) return []
      const condition = computeLinkCondition(to, findRegionIndex(from), from)
      link.change(condition)
      return { link, isPartitioned: condition.isPartitioned }
    }),
  )
}

const scheduler = new FaultScheduler({
  observe: async () => [{ shard: 0, size: plan.validators, proposer: null, hasOwnQuorum: true }],
  nameOf: targetName,
  carryOut: (id, step) => apply(id, step, true),
  undo: (id, step) => apply(id, step, false),
})

const methods = {
  /** Runs the `setup` script of `spec.program`, and returns its exit code or signal. */
  setUp(given: ProgramPlan): Promise<number | string> {
    plan = given
    return runOnce(plan.program.setup, 'setup')
  },

  /**
   * Runs the program's `check` script with the validators' URLs, and returns its exit code or
   * signal.
   */
  check(endpoints: readonly string[]): Promise<number | string> {
    const script = must(plan.program.check, 'the program has a check')
    return runOnce(script, 'check', { ENDPOINTS: endpoints.join(' ') })
  },

  /** Starts the validators of `spec.program`, and returns the port of each one's RPC. */
  async start(): Promise<readonly number[]> {
    const { program, net, validators } = plan
    const { twins = [] } = program
    const all = Array.from({ length: validators }, (_, validator) => validator)
    const honest = all.filter((validator) => !twins.includes(validator))
    instances.push(...all.map((each) => new Instance(each, Math.max(0, honest.indexOf(each)) % 2)))
    for (const validator of new Set(twins)) {
      const name = `${validator}-twin`
      const original = join(net, String(validator))
      if (existsSync(original)) cpSync(original, join(net, name), { recursive: true })
      instances.push(new Instance(validator, 1, name))
    }
    const ports = plan.isIsolated
      ? await Promise.all(instances.map(connect))
      : all.map((validator) => computeProgramPorts(program, validator).rpc)
    await Promise.all(instances.map((each) => each.script.settle()))
    const noteExecutables = (children = mapChildProcesses()) => {
      for (const each of instances) void each.script.noteExecutables(children)
    }
    if (instances.some(hasUpgrade)) setInterval(noteExecutables, EXECUTABLES_EVERY_MS).unref()
    return ports.slice(0, validators)
  },

  /** Starts sampling CPU use for a load, and schedules its faults, whose times count from now. */
  async beginLoad(faults: readonly FaultPlan[]): Promise<void> {
    sampleBusy()
    setInterval(sampleBusy, BUSY_SAMPLE_MS).unref()
    await scheduler.add(faults)
  },

  /**
   * Stops a validator of `spec.program`, if it still runs, and starts it with further environment
   * variables.
   */
  upgrade({ validator, env }: { readonly validator: number; readonly env: Program['env'] }) {
    return must(instances[validator], 'an upgrade names a validator').script.upgrade(env)
  },

  /** Cuts the links between a validator and its peers, or restores them. */
  cut({ validator, isCut }: { readonly validator: number; readonly isCut: boolean }): void {
    const instance = must(instances[validator], 'an upgrade names a validator')
    instance.isCut = isCut
    updateLinks(instance)
  },

  /** Asks all validators of `spec.program` to stop, and waits until they have exited. */
  async shutDown(): Promise<void> {
    await Promise.all(instances.map((each) => each.script.stop('shutdown')))
  },

  /**
   * Ends the faults that remain after a load on `spec.program`, and returns that load's faults and
   * CPU use. `cores` is the number that the validators used, or 0 where that cannot be read.
   * @param measured the time that the load's figures describe, which in a search is one trial.
   */
  async endLoad(measured: Span) {
    sampleBusy()
    const busyShare = computeBusyShare(busy, measured)
    const faults = scheduler
      .list()
      .map((fault) =>
        fault.state === 'active' && fault.endsAtMs > Date.now() + 1_000
          ? { ...fault, notes: [...fault.notes, 'it ended with the load'] }
          : fault,
      )
    await scheduler.clear(null)
    const idlePartitions = faults.flatMap(({ id, fault, appliedAtMs }, index) =>
      fault.action === 'partition' && appliedAtMs !== null && !effective.has(id) ? index : [],
    )
    return { faults, idlePartitions, busyShare, cores: computeBusyShare(used, measured) }
  },

  /**
   * Returns the script runs so far, and for each validator its process group and the peers from
   * which it has received bytes.
   */
  state() {
    const heard = instances.map((to) =>
      instances.flatMap((from) => ((from.links.get(to)?.carried ?? 0) > 0 ? from.name : [])),
    )
    return { runs, heard, groups: instances.map(({ agent }) => agent.group) }
  },
}

/**
 * The IPC methods that the CLI and the benchmarks can call on the process that runs the validators
 * of `spec.program`.
 */
export type HostMethods = typeof methods

serveIpcCalls(methods, () =>
  Promise.all(agents.map((agent) => agent.end())).finally(() => process.exit()),
)
