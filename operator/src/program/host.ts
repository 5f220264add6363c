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
 * `index.ts` starts this process for the CLI (`cli/src/backends/program.ts`) and for a benchmark,
 * which call its methods as it calls those of its agents (`calls.ts`). The agents run the program's
 * scripts, and `namespaces.ts` has the means to isolate and signal them.
 */
import { durationMs } from '@shardnet/load-generator/schema'
import { programFile } from '@shardnet/node/config'
import { conditionOf } from '@shardnet/node/links'
import { must } from '@shardnet/protocol/primitives'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { FaultPlan } from '../api/fault.ts'
import { portsOf, type Program } from '../api/program.ts'
import { oneWayMs, regionOf, type Regions } from '../api/regions.ts'
import { FaultScheduler } from '../local/fault-scheduler.ts'
import { LOCAL_HOST } from '../local/state/ports.ts'
import { type FaultStep, type LinkRuleShape, targetName } from '../plan/faults/fault-plan.ts'
import type { AgentMethods, Notice } from './agent.ts'
import { type BusySample, busyShareIn, type Span } from './busy-share.ts'
import { type Caller, callerOf, serve } from './calls.ts'
import { isolated, signalScript } from './namespaces.ts'
import { type Condition, Link } from './relay.ts'

/** A network of a program. */
export interface ProgramPlan {
  readonly program: Program
  readonly validators: number
  /** The folder in which the scripts run. */
  readonly folder: string
  /** The empty folder that gets a log file for each script. */
  readonly logs: string
  /** The empty folder that the scripts know as `$NET`. */
  readonly net: string
  /** Variables of the scripts, beside the program's own. */
  readonly env: Readonly<Record<string, string>>
  readonly isIsolated: boolean
  readonly regions: Regions | undefined
  /** The index of the load generator's region. */
  readonly loadRegion: number
}

/** The end of a script that nobody asked for. Times are Unix milliseconds. */
export interface Exit {
  readonly name: string
  readonly validator: number
  /** The exit code, or the signal. */
  readonly end: number | string
  readonly atMs: number
  readonly upgradedAtMs: number | null
  readonly log: string
}

const BUSY_SAMPLE_MS = 1_000
const NO_EFFECT = { isPartitioned: false, latencyMs: 0, jitterMs: 0, loss: 0, reorders: false }

const agents: Agent[] = []
const exits: Exit[] = []
const instances: Instance[] = []
const upgraded: { readonly index: number; readonly fromMs: number; untilMs: number | null }[] = []
const upgrading: Promise<unknown>[] = []
/** The partitions that cut a link which had carried bytes. */
const effective = new Set<string>()
const loadEnded = new AbortController()
const busy: BusySample[] = []
let plan: ProgramPlan

function sampleBusy(): void {
  busy.push({ atMs: Date.now(), activeMs: performance.eventLoopUtilization().active })
}

class Agent {
  readonly call: Caller<AgentMethods>
  readonly end: () => Promise<unknown>
  readonly onAccepted = new Map<number, (socket: Socket) => void>()
  /** The process group of its script, as its own namespace numbers it; null without a script. */
  group: number | null = null

  constructor(name: string, isIsolated: boolean) {
    const file = programFile('operator/src/program/agent.ts')
    const [command, words] = isIsolated
      ? isolated([process.execPath, file])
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
    this.call = callerOf(child, `the agent of ${name}`)
    this.end = () => (child.stdin?.destroy(), ended)
    agents.push(this)
  }
}

/** One running copy of a validator. */
class Instance {
  readonly validator: number
  readonly name: string
  readonly side: number
  readonly agent: Agent
  /** Its outgoing links. */
  readonly links = new Map<Instance, Link>()
  /** The steps of the faults that are in force, by their ids. */
  readonly steps = new Map<string, FaultStep>()
  #env: Program['env'] = {}
  #upgradedAtMs: number | null = null
  /** Null while it is stopped on purpose. One that has exited by itself is not started again. */
  #run: object | null = null
  #queue: Promise<unknown> = Promise.resolve()

  constructor(validator: number, side: number, name = String(validator)) {
    this.validator = validator
    this.side = side
    this.name = name
    this.agent = new Agent(`validator ${name}`, plan.isIsolated)
  }

  get rules() {
    const shapes = [...this.steps.values()].flatMap((step): readonly LinkRuleShape[] =>
      step.kind === 'shape' ? step.rules : [],
    )
    const defaults = { ...NO_EFFECT, direction: 'both', bytesPerSecond: null, untilMs: 0 }
    return shapes.map((shape) => ({ ...defaults, ...shape })) as Parameters<typeof conditionOf>[0]
  }

  /** Starts, kills, pauses or resumes the script, as the faults in force want it. */
  settle(): Promise<unknown> {
    return this.#inTurn(async () => {
      const kinds = new Set(this.steps.values().map(({ kind }) => kind))
      if (kinds.has('kill')) return this.#stop('SIGKILL')
      if (this.#run === null) void this.#runScript()
      await this.agent.call('signal', kinds.has('pause') ? 'SIGSTOP' : 'SIGCONT')
    })
  }

  async upgrade(env: Program['env']): Promise<void> {
    await this.#inTurn(async () => {
      await this.#stop('SIGTERM')
      this.#env = { ...this.#env, ...env }
      this.#upgradedAtMs = Date.now()
    })
    await this.settle()
  }

  #inTurn(work: () => Promise<void>): Promise<unknown> {
    // The end of the agent is among the exits.
    return (this.#queue = this.#queue.then(work).catch(() => undefined))
  }

  #stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#run = null
    return this.agent.call('stop', signal)
  }

  async #runScript(): Promise<void> {
    const { name, validator } = this
    const own = { ...this.#env, INDEX: String(validator), DIR: join(plan.net, name) }
    const script = scriptOf(plan.program.start, name, own)
    const run = this.agent.call('run', script).catch((error: Error) => error.message)
    this.#run = run
    const end = await run
    if (this.#run !== run) return
    const times = { atMs: Date.now(), upgradedAtMs: this.#upgradedAtMs }
    exits.push({ name, validator, end, ...times, log: script.log })
  }
}

function scriptOf(text: string, name: string, own: object = {}) {
  const { program, folder, logs, net, validators } = plan
  const given = { HOME: net, NET: net, VALIDATORS: String(validators) }
  const env = { ...given, ...plan.env, ...program.env, ...own }
  return { text, folder, env, log: join(logs, `${name}.log`) }
}

const seatOf = ({ validator }: Instance) => ({ shard: 0, validator })
const isTwin = ({ validator }: Instance) => plan.program.twins?.includes(validator) === true
const regionIndexOf = (each: Instance) => (plan.regions ? regionOf(plan.regions, seatOf(each)) : 0)

/** The effect of the distance to an instance from a region, and of the rules on the way. */
function conditionTo(to: Instance, region: number, from?: Instance): Condition {
  const ends = from && [
    conditionOf(from.rules, 'outbound', seatOf(to)),
    conditionOf(to.rules, 'inbound', seatOf(from)),
  ]
  const all = ends?.filter((each) => each !== null) ?? []
  const distanceMs = plan.regions ? oneWayMs(plan.regions, region, regionIndexOf(to)) : 0
  return {
    isPartitioned: all.some((each) => each.isPartitioned),
    latencyMs: all.reduce((sum, each) => sum + each.latencyMs, distanceMs),
    jitterMs: all.reduce((sum, each) => sum + each.jitterMs, 0),
    bytesPerSecond: Math.min(...all.map((each) => each.bytesPerSecond ?? Infinity)),
  }
}

function linkOf(from: Instance, to: Instance): Link {
  const link = from.links.get(to) ?? new Link(conditionTo(to, regionIndexOf(from), from))
  from.links.set(to, link)
  return link
}

async function relay(socket: Socket, to: Instance, port: number, [there, back]: [Link, Link]) {
  socket.pause().on('error', () => undefined)
  const other = await to.agent.call('dial', port).catch(() => null)
  if (!other) return void socket.destroy()
  there.carry(socket, other)
  back.carry(other, socket)
}

/** Lets an instance reach its peers, and returns the port at which the load reaches it. */
async function connect(from: Instance): Promise<number> {
  const peers = instances.filter(
    (to) =>
      to.validator !== from.validator && (to.side === from.side || !(isTwin(to) || isTwin(from))),
  )
  for (const to of peers) {
    for (const port of portsOf(plan.program, to.validator).peers) {
      const links: [Link, Link] = [linkOf(from, to), linkOf(to, from)]
      from.agent.onAccepted.set(port, (socket) => void relay(socket, to, port, links))
      await from.agent.call('listen', port)
    }
  }
  const ofLoad = new Link(conditionTo(from, plan.loadRegion))
  const { rpc } = portsOf(plan.program, from.validator)
  const server = createServer((socket) => void relay(socket, from, rpc, [ofLoad, ofLoad]))
  await once(server.listen(0, LOCAL_HOST), 'listening')
  return (server.address() as AddressInfo).port
}

async function apply(id: string, step: FaultStep, isInForce: boolean): Promise<void> {
  const hit = must(instances[step.target.validator], 'a fault selects a validator')
  if (isInForce) hit.steps.set(id, step)
  else hit.steps.delete(id)
  for (const from of instances) {
    for (const [to, link] of from.links) {
      if (from !== hit && to !== hit) continue
      const condition = conditionTo(to, regionIndexOf(from), from)
      if (condition.isPartitioned && link.carried > 0) effective.add(id)
      link.change(condition)
    }
  }
  await hit.settle()
}

const scheduler = new FaultScheduler({
  observe: async () => [{ shard: 0, size: plan.validators, proposer: null }],
  nameOf: targetName,
  carryOut: (id, step) => apply(id, step, true),
  undo: (id, step) => apply(id, step, false),
})

const methods = {
  /** Runs the script `setup`, and returns its exit code or signal. */
  async setUp(given: ProgramPlan): Promise<number | string> {
    plan = given
    const agent = new Agent('the setup', false)
    return agent.call('run', scriptOf(plan.program.setup, 'setup')).finally(agent.end)
  },

  /** Starts the validators, and returns the port of each one's RPC. */
  async start(): Promise<readonly number[]> {
    const { program, net, validators } = plan
    const { twins = [] } = program
    const all = Array.from({ length: validators }, (_, validator) => validator)
    const honest = all.filter((validator) => !twins.includes(validator))
    instances.push(...all.map((each) => new Instance(each, Math.max(0, honest.indexOf(each)) % 2)))
    for (const validator of new Set(twins)) {
      const [name, original] = [`${validator}-twin`, join(net, String(validator))]
      if (existsSync(original)) cpSync(original, join(net, name), { recursive: true })
      instances.push(new Instance(validator, 1, name))
    }
    const ports = plan.isIsolated
      ? await Promise.all(instances.map(connect))
      : all.map((validator) => portsOf(program, validator).rpc)
    await Promise.all(instances.map((each) => each.settle()))
    return ports.slice(0, validators)
  },

  /** Schedules the faults, whose times count from now, and the upgrades. */
  async beginLoad(load: { readonly faults: readonly FaultPlan[]; readonly elapsedMs: number }) {
    sampleBusy()
    setInterval(sampleBusy, BUSY_SAMPLE_MS).unref()
    for (const [index, { validators, at, env }] of (plan.program.upgrades ?? []).entries()) {
      const upgrade = async (): Promise<void> => {
        const course = { index, fromMs: Date.now(), untilMs: null as number | null }
        upgraded.push(course)
        await Promise.all(validators.map(async (each) => instances[each]?.upgrade(env)))
        course.untilMs = Date.now()
      }
      const due = delay(Math.max(0, durationMs(at) - load.elapsedMs), undefined, loadEnded)
      upgrading.push(due.then(upgrade, () => undefined))
    }
    await scheduler.add(load.faults)
  },

  /**
   * Ends what is left of the faults, and returns what happened during the load.
   * @param measured the time that the load's figures describe, which in a search is one trial.
   */
  async endLoad(measured: Span) {
    sampleBusy()
    const busyShare = busyShareIn(busy, measured)
    const faults = scheduler.list()
    loadEnded.abort()
    await Promise.all([scheduler.clear(null), ...upgrading])
    const idlePartitions = faults.flatMap(({ id, fault, appliedAtMs }, index) =>
      fault.action === 'partition' && appliedAtMs !== null && !effective.has(id) ? index : [],
    )
    return { faults, idlePartitions, upgrades: upgraded, busyShare }
  },

  /** The exits so far, and each validator's process group and those from which it has got bytes. */
  state() {
    const heard = instances.map((to) =>
      instances.flatMap((from) => ((from.links.get(to)?.carried ?? 0) > 0 ? from.name : [])),
    )
    return { exits, heard, groups: instances.map(({ agent }) => agent.group) }
  },
}

/** The calls that the host takes. */
export type HostMethods = typeof methods

serve(methods, () => Promise.all(agents.map((agent) => agent.end())).finally(() => process.exit()))
