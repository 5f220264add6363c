import type { LoadResult } from '@shardnet/load-generator'
import { resolveArrivals, durationMs, scheduleMs } from '@shardnet/load-generator/schema'
import type { FaultPlan, LoadTest, Program, Testnet } from '@shardnet/operator/api'
import {
  createWithGeneratedName,
  createLoadTest,
  createPackedLoadTest,
  ClusterError,
  deleteFault,
  deleteLoadTest,
  dumpCluster,
  type DumpTarget,
  editTestnet,
  findStoredLoadResult,
  findTestnet,
  listFaults,
  listResults,
  listOtherClusters,
  listShards,
  createPodLogReader,
  profileValidatorPod,
  readTestnet,
  removeResult,
  requireRights,
  RUN_RIGHTS,
  type ServedFault,
  listTestnetNames,
  listValidatorPods,
  deleteTestnet,
  followLoadTest,
  keepTestnetSuspended,
  readResult,
  UserCluster,
} from '@shardnet/operator/user'
import { PACKED_LOAD_KEY } from '@shardnet/load-generator/schema'
import { matchesGlob } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { packDriver } from '../arguments/chain-input.ts'
import {
  pickClusterFlags,
  formatClusterFlags,
  type ClusterFlags,
} from '../arguments/cluster-flags.ts'
import { buildFaultDocument } from '../arguments/fault-flags.ts'
import {
  checkFaultTargets,
  checkLoadFeasibility,
  readLoadInput,
  deriveLoadLimits,
  packLoadInput,
} from '../arguments/load-input.ts'
import { writeJson } from '../arguments/output.ts'
import { resolveTestnetName } from '../arguments/testnet-name.ts'
import { parseValidatorName } from '../arguments/typed-validator.ts'
import { NoResultError } from '../process/error-report.ts'
import { exitCode } from '../process/exit-code.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { isInterruption } from '../process/interrupt.ts'
import { resolveLocalPaths } from '../process/place.ts'
import { formatTestnetSize } from '../view/resharding-text.ts'
import { wrapSentences } from '../view/wrap.ts'
import type { FaultRow, PersistentBackend, Launch, Load, Logs, Run, RunContext } from './backend.ts'
import type { ChangeOptions } from './change-testnet.ts'
import { reportHubStatus, reportMemberStatus } from '../testnet/status-report.ts'

/** The time that a Testnet's `ttl` allows beyond its load, for its start and its safety check. */
const TTL_MARGIN_MS = 60 * 60_000
/** The number of trials that a Testnet's `ttl` allows for a search, whose length is unknown. */
const TRIALS_ALLOWED = 100
/** The time for new machines, images and the setup of a program, beside its `catchUp`. */
const PROGRAM_START_MS = 15 * 60_000
const POLL_EVERY_MS = 1_000

/** One namespace of a Kubernetes cluster, whose operator runs the Testnets and LoadTests. */
export class ClusterBackend implements PersistentBackend {
  readonly kind = 'cluster'
  readonly hasPods = true
  readonly flagsText: string
  readonly reportsPlace: string
  readonly #cluster: UserCluster
  /** The Testnets that were created for a single load. Their LoadTests are deleted after it. */
  readonly #singleLoadTestnets = new Map<string, Launch>()
  /** Those of them whose safety check failed, and whose volumes are the evidence. */
  readonly #unsafeTestnets = new Set<string>()

  /**
   * Opens the cluster and namespace that the flags choose.
   * @throws {AccessError} without a usable kubeconfig.
   */
  constructor(flags: ClusterFlags) {
    this.#cluster = new UserCluster(pickClusterFlags(flags))
    this.flagsText = ['', '--cluster', ...formatClusterFlags(flags)].join(' ')
    this.reportsPlace = this.#cluster.place
  }

  place(): string {
    return `in ${this.#cluster.place}`
  }

  check({ testnet, load, manifestFolder }: Run): void {
    packDriver(load.loadTest, testnet.spec.program, manifestFolder)
    this.#requireSameNamespace(testnet)
    throwIfProblems(checkNotSuspended(testnet, 'a load'))
    throwIfProblems(
      checkFaultTargets(load.loadTest.spec.faults, testnet.spec, testnet.spec.placement),
    )
    packLoadInput(load.loadTest, testnet.spec.shards)
  }

  async dryRun(run: Run): Promise<void> {
    for (const document of [withTtl(run), run.load.loadTest])
      await createWithGeneratedName(this.#cluster, document, { isDryRun: true })
    await requireRights(this.#cluster, RUN_RIGHTS)
  }

  async create(launch: Launch, { view }: RunContext) {
    const name = await createWithGeneratedName(this.#cluster, withTtl(launch))
    if (launch.load !== undefined) this.#singleLoadTestnets.set(name, launch)
    view.say(`Testnet ${name} was created.`)
    return { name }
  }

  /**
   * Runs a LoadTest in a cluster, under a new name. The local files of its workload go into a
   * ConfigMap.
   */
  async load({ loadTest }: Load, context: RunContext): Promise<LoadResult> {
    const cluster = this.#cluster
    this.#requireSameNamespace(loadTest)
    const { workload, testnet, chain } = loadTest.spec
    const launch = this.#singleLoadTestnets.get(testnet)
    const found = chain || launch ? null : await this.#findSeenTestnet(testnet)
    if (found !== null) requireFeasibleLoad(loadTest, found)
    const target = workload.accountPlacement ? await readTestnet(cluster, testnet) : null
    const packed = packLoadInput(loadTest, target?.document.spec.shards)
    const program = (launch?.testnet ?? found?.document)?.spec.program
    const driver = packDriver(loadTest, program, launch?.manifestFolder)
    const files = packed ? { [PACKED_LOAD_KEY]: packed } : driver
    const name = await (files === null
      ? createLoadTest(cluster, loadTest)
      : createPackedLoadTest(cluster, loadTest, files))
    context.steps.say(`LoadTest ${name} was created.`)
    const onWait = launch && program && this.#watchProgramStart(testnet, program)
    let isKept = launch === undefined
    try {
      const result = await this.#awaitResult(name, context, onWait)
      const hasForked = (result.chain?.agreement.findings.length ?? 0) > 0
      if (!isKept && (result.safety.kind === 'failed' || hasForked))
        this.#unsafeTestnets.add(testnet)
      return result
    } catch (error) {
      if (isInterruption(error, context.signal)) {
        isKept = false
        context.steps.say(`Deleting LoadTest ${name}, which ends its load and undoes its faults.`)
      }
      throw error
    } finally {
      if (!isKept) await deleteLoadTest(cluster, name)
    }
  }

  async stop(name: string, { view, signal }: RunContext) {
    if (this.#unsafeTestnets.delete(name)) {
      await keepTestnetSuspended(this.#cluster, name)
      view.say(
        `Testnet ${name} failed its safety or agreement check. It is suspended, and keeps its volumes until you delete it.`,
      )
      return null
    }
    view.flash(`Deleting Testnet ${name}`)
    if (!(await deleteTestnet(this.#cluster, name, signal)))
      view.say(`Testnet ${name} is deleted, but its pods have not ended yet.`)
    return null
  }

  async resolveName(...typed: readonly (string | undefined)[]): Promise<string> {
    if (typed.some((each) => each !== undefined))
      return resolveTestnetName(resolveLocalPaths(), ...typed)
    const [only, ...others] = await listTestnetNames(this.#cluster)
    if (only !== undefined && others.length === 0) return only
    const there = only === undefined ? 'none' : [only, ...others].join(', ')
    const expected = `a Testnet: ${this.#cluster.place} has ${there}`
    throw new InputError([formatFlagProblem('--name', expected, 'nothing')])
  }

  async network(name: string) {
    const { network, status } = await readTestnet(this.#cluster, name)
    const { chains = [] } = status
    const [first] = chains
    return { ...network, ...(first && { evm: { chains: chains.length, chainId: first.chainId } }) }
  }

  async status(name: string) {
    const testnet = await findTestnet(this.#cluster, name)
    if (testnet !== null) return reportHubStatus(name, testnet)
    // A cluster that is only a member has Shards, and no Testnet.
    const parts = await listShards(this.#cluster, name)
    if (parts.length > 0) return reportMemberStatus(name, parts)
    return reportHubStatus(name, await readTestnet(this.#cluster, name))
  }

  async *logs(name: string, generation?: number): AsyncIterable<Logs> {
    const cluster = this.#cluster
    const prefix = generation === undefined ? '' : `${name}-g${generation}-`
    const elsewhere = await this.#describeOtherLogs(name)
    for (; ; await delay(POLL_EVERY_MS)) {
      const sources = (await listValidatorPods(cluster, name))
        .filter((pod) => pod.name.startsWith(prefix))
        .map((pod) => ({
          name: pod.name,
          open: (lines: number) => createPodLogReader(cluster, pod.name, lines),
        }))
      yield { network: (await findTestnet(cluster, name))?.network ?? null, sources, elsewhere }
    }
  }

  /**
   * Builds a hint that names the other clusters with validators of a testnet; undefined if there
   * are none. In a member, which does not know them, the hint names no cluster.
   */
  async #describeOtherLogs(name: string): Promise<string | undefined> {
    const advice = 'read their logs with --context.'
    const testnet = await findTestnet(this.#cluster, name)
    if (testnet === null) return `Testnet ${name} may have validators in other clusters: ${advice}`
    const others = await listOtherClusters(this.#cluster, name, testnet.status)
    if (others.length === 0) return undefined
    return `Testnet ${name} also has validators in ${others.join(', ')}: ${advice}`
  }

  /**
   * Finds the Service or pod that serves a testnet's RPC in this cluster, as kubectl names it. Only
   * the hub has the RPC node.
   */
  async findRpcObject(name: string): Promise<string> {
    const found = await findTestnet(this.#cluster, name)
    if (found !== null) throwIfProblems(checkNotSuspended(found.document, 'a port forward'))
    if (found?.status.endpoints) return `service/${name}`
    const pods = await listValidatorPods(this.#cluster, name)
    return `pod/${(pods.find(({ isReady }) => isReady) ?? pods[0])?.name}`
  }

  dump(name: string, target: DumpTarget): Promise<void> {
    return dumpCluster(this.#cluster, name, target)
  }

  async profilers(name: string) {
    return (await listValidatorPods(this.#cluster, name)).flatMap((pod) => {
      const named = parseValidatorName(pod.name)
      if (named === null) return []
      const holder = { ...named, name: pod.name }
      const record = (forMs: number) => profileValidatorPod(this.#cluster, holder, forMs)
      return { ...holder, record }
    })
  }

  async document(name: string): Promise<Testnet | null> {
    return (await findTestnet(this.#cluster, name))?.document ?? null
  }

  /**
   * Edits the Testnet and waits for the operator, which goes on even if this process ends. Returns
   * why the change failed, or null.
   */
  async change(testnet: Testnet, { json, signal, ...change }: ChangeOptions) {
    const { name } = testnet.metadata
    const say = (text: string) => change.say(wrapSentences(text))
    const before = await readTestnet(this.#cluster, name)
    if (formatTestnetSize(before.network) !== formatTestnetSize(testnet.spec))
      throwIfProblems(checkNotSuspended(testnet, 'a resharding'))
    await editTestnet(this.#cluster, before.document, testnet)
    say(
      `Testnet ${name} now asks for ${formatTestnetSize(testnet.spec)}. Waiting for the operator.`,
    )
    for (let said = ''; ; await delay(POLL_EVERY_MS, undefined, { signal })) {
      const { status, network, isSeen } = await readTestnet(this.#cluster, name)
      if (!isSeen) continue
      const { state = '', message = '', conditions = [] } = status
      const is = (type: string) => conditions.find((each) => each.type === type)?.status
      const hasEnded = is('Stalled') === 'True' || is('Progressing') === 'False'
      if (state !== said || hasEnded) say(`${state}. ${message}`)
      said = state
      if (!hasEnded) continue
      say(`Testnet ${name} has ${formatTestnetSize(network)}.`)
      if (json !== undefined) writeJson(json, await this.status(name))
      const isDone =
        is('Stalled') !== 'True' && formatTestnetSize(network) === formatTestnetSize(testnet.spec)
      return isDone ? null : `${state}. ${message}`
    }
  }

  async inject(testnet: string, faults: readonly FaultPlan[]) {
    const { document } = await readTestnet(this.#cluster, testnet)
    throwIfProblems(checkNotSuspended(document, 'a fault'))
    const names = new Set<string>()
    for (const plan of faults)
      names.add(
        await createWithGeneratedName(this.#cluster, buildFaultDocument({ testnet, ...plan })),
      )
    return (await this.faults(testnet)).filter(({ id }) => names.has(id))
  }

  async faults(name: string): Promise<readonly FaultRow[]> {
    const faults = await listFaults(this.#cluster, name)
    // Faults outlast their testnet, but a wrong name must not pass for a testnet without any.
    if (faults.length === 0) await readTestnet(this.#cluster, name)
    return faults.map(buildFaultRow)
  }

  async clearFaults(name: string, id: string | null): Promise<readonly FaultRow[]> {
    const all = await this.faults(name)
    if (id !== null && !all.some((each) => each.id === id))
      throwIfProblems([
        formatFlagProblem('FAULT', `the ID of a fault of ${name}`, JSON.stringify(id)),
      ])
    const open = all.filter(
      (each) => each.id === (id ?? each.id) && !['over', 'failed'].includes(each.state),
    )
    for (const each of open) await deleteFault(this.#cluster, each.id)
    return all.map((each) => (open.includes(each) ? { ...each, state: 'cleared' } : each))
  }

  async reports(names: readonly string[] = []) {
    const reports = []
    for (const { name, bytes } of await this.#storedResults(names)) {
      try {
        reports.push({ name, bytes, result: await readResult(this.#cluster, name) })
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error
        reports.push({ name, bytes, result: null, problem: error.message })
      }
    }
    return reports
  }

  async report(typed?: string) {
    const found = await findStoredLoadResult(this.#cluster, typed)
    if ('name' in found) return { result: await readResult(this.#cluster, found.name), page: null }
    if (found.isKnown) throw new NoResultError(found.problem, exitCode.platformFailed)
    throw new InputError([formatFlagProblem('REPORT', 'a LoadTest or a result', found.problem)])
  }

  async matchReports(label: string, typed: string, problems: string[]) {
    const all = await listResults(this.#cluster)
    const names = all.map(({ name }) => name).filter((name) => matchesGlob(name, typed))
    const isName = names.length === 0 && /^[a-z\d][-a-z\d.]*$/.test(typed)
    const found = isName ? await findStoredLoadResult(this.#cluster, typed) : null
    if (found !== null && 'name' in found) names.push(found.name)
    if (names.length === 0) {
      const got = found !== null && 'problem' in found ? found.problem : JSON.stringify(typed)
      problems.push(formatFlagProblem(label, 'a LoadTest, a result or a pattern of results', got))
      return []
    }
    const reports = await this.reports(names)
    problems.push(...reports.flatMap(({ problem }) => (problem ? `${label}: ${problem}` : [])))
    return reports.flatMap(({ name, result }) => (result === null ? [] : { name, result }))
  }

  async *removeReports(names: readonly string[]) {
    for (const each of await this.#storedResults(names)) {
      await removeResult(this.#cluster, each)
      yield `Removed ${each.name}.\n`
    }
  }

  /**
   * Lists a cluster's stored load results with the given names, or all if none is given. Other
   * ConfigMaps never match.
   */
  async #storedResults(names: readonly string[]) {
    const stored = await listResults(this.#cluster)
    const unknown = names.filter((name) => !stored.some((each) => each.name === name))
    const expected = `a result in ${this.#cluster.place}, as report ls names it`
    throwIfProblems(unknown.map((name) => formatFlagProblem('REPORT', expected, name)))
    return stored.filter(({ name }) => names.length === 0 || names.includes(name))
  }

  /**
   * Returns a check that throws when the new Testnet of a program will not become ready, so that
   * the command ends as it does on one machine.
   */
  #watchProgramStart(name: string, { catchUp = '0s' }: Program): () => Promise<void> {
    const untilMs = performance.now() + PROGRAM_START_MS + durationMs(catchUp)
    return async () => {
      const found = await findTestnet(this.#cluster, name).catch(() => null)
      const { conditions = [], state, message } = found?.status ?? {}
      const isStalled = conditions.some((each) => each.type === 'Stalled' && each.status === 'True')
      if (!isStalled && (found === null || performance.now() < untilMs)) return
      const expected = 'validators that become ready'
      throwIfProblems([formatFlagProblem('spec.program', expected, `${state}. ${message}`)])
    }
  }

  async #awaitResult(name: string, { view, signal }: RunContext, onWait?: () => Promise<void>) {
    const ended = await followLoadTest(this.#cluster, name, {
      signal,
      onWait,
      onState: (text) => view.phase(text),
      onEvent: (text) => view.say(text),
    })
    if ('problem' in ended) throw new NoResultError(ended.problem, exitCode.platformFailed)
    if (ended.result !== undefined) return readResult(this.#cluster, ended.result)
    // A result may be too large to be stored.
    throw new NoResultError(
      `LoadTest ${name} left no result. ${ended.verdict}: ${ended.message}`,
      ended.verdict === 'Failed' ? exitCode.failed : exitCode.platformFailed,
    )
  }

  /**
   * Finds a Testnet that an operator has seen. A LoadTest waits for any other, or says why it
   * cannot.
   */
  #findSeenTestnet(name: string) {
    return findTestnet(this.#cluster, name).catch((error: unknown) => {
      if (error instanceof ClusterError) return null
      throw error
    })
  }

  #requireSameNamespace({ metadata: { namespace } }: Testnet | LoadTest): void {
    const here = this.#cluster.namespace
    if (namespace !== undefined && namespace !== here)
      throwIfProblems([
        formatFlagProblem('--namespace', `${namespace}, the namespace in the file`, here),
      ])
  }
}

/** Refuses a load that a Testnet cannot take. The generators and the operator check the rest. */
function requireFeasibleLoad(
  loadTest: LoadTest,
  { document, network }: Awaited<ReturnType<typeof readTestnet>>,
): void {
  throwIfProblems(checkNotSuspended(document, 'a load'))
  // During a resharding, either network may get the load.
  if (formatTestnetSize(network) !== formatTestnetSize(document.spec)) return
  throwIfProblems(checkFaultTargets(loadTest.spec.faults, document.spec, document.spec.placement))
  if (loadTest.spec.workloadConfigMap !== undefined || document.spec.program) return
  const place = deriveLoadLimits(document)
  if (network.generation === 1)
    return throwIfProblems(checkLoadFeasibility(loadTest, place, Infinity))
  // A successor may have inherited other accounts than its document describes.
  const { replay, module } = readLoadInput(loadTest).workload
  if (replay === undefined && module === undefined)
    throwIfProblems(checkLoadFeasibility(loadTest, { ...place, balance: Infinity }, Infinity))
}

function checkNotSuspended({ spec }: Testnet, work: string): readonly string[] {
  const expected = `false for ${work}, since a suspension removes the validators`
  return spec.suspend === true ? [formatFlagProblem('spec.suspend', expected, 'true')] : []
}

/** Maps the state of a Fault that has begun to the state in its row. */
const FAULT_STATES: Readonly<Record<string, FaultRow['state']>> = {
  Active: 'active',
  Undone: 'over',
  Failed: 'failed',
  Unknown: 'unknown',
}

function buildFaultRow({ name, plan, createdMs, status }: ServedFault): FaultRow {
  const { state = '', targets = [], count, startTime, conditions = [] } = status
  const startsAtMs = startTime ? Date.parse(startTime) : createdMs + durationMs(plan.at ?? '0s')
  const notes = conditions
    .filter((each) => each.type === 'Succeeded' && (each.status === 'False' || state === 'Unknown'))
    .map(({ message }) => message)
  const endsAtMs = startsAtMs + durationMs(plan.for ?? '0s')
  const row = { id: name, fault: plan, targets, hit: count, startsAtMs, endsAtMs, notes }
  return { ...row, state: FAULT_STATES[state] ?? 'scheduled' }
}

/**
 * Gives a Testnet that is created for a single load a time to live (`ttl`), which removes it if
 * this command is killed.
 */
function withTtl({ testnet, load }: Launch): Testnet {
  if (load === undefined) return testnet
  const { search, arrivals } = load.loadTest.spec
  const loadMs = search
    ? TRIALS_ALLOWED * durationMs(search.trial)
    : scheduleMs(resolveArrivals(arrivals))
  const { ttl = `${Math.ceil((loadMs + TTL_MARGIN_MS) / 60_000)}m` } = testnet.spec
  return { ...testnet, spec: { ...testnet.spec, ttl } }
}
