import { PROJECT_ROOT, readRunDocuments } from '@shardnet/cli'
import { until } from '@shardnet/node/until'
import { computeProgramPorts } from '@shardnet/operator/api'
import { LOCAL_HOST } from '@shardnet/operator/local'
import { isPortFree } from '@shardnet/operator/ports'
import { type ProgramHost, startProgramHost } from '@shardnet/operator/program'
import { must } from '@shardnet/protocol/primitives'
import { setMaxListeners } from 'node:events'
import { readFileSync, rmSync } from 'node:fs'
import { mkdtemp, readFile } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { BenchError } from '../bench-error.ts'
import { benchHome } from '../bench-testnet.ts'
import { parseStatus } from './cometbft-answers.ts'
import { COMMON_SETTINGS, type Settings } from './cometbft-settings.ts'
import { PINS_FOLDER, toolFolder } from './tools.ts'

const START_MS_MAX = 60_000
const POLL_EVERY_MS = 100
const EXITS_EVERY_MS = 500
const LOG_CHARACTERS_KEPT = 2_000

/** What to start. */
export interface CometbftPlan {
  readonly program: string
  readonly validators: number
  readonly settings: Settings
  readonly signal: AbortSignal
  /** Gives each node a loopback address of its own, with a relay, and names the way to its RPC. */
  readonly relayed?: {
    readonly hostOf: (validator: string) => string
    readonly rpcPorts: readonly number[]
  }
}

/** Validators of CometBFT on loopback that have committed a block. */
export interface CometbftNetwork {
  readonly version: string
  /** From the start of the processes until all answer and one has a block. */
  readonly firstBlockSeconds: number
  readonly pids: readonly number[]
  readonly rpcAddresses: readonly string[]
  /** Kills the node with this index. */
  readonly kill: (index: number) => void
}

/**
 * Builds the pinned CometBFT if needed, and returns its path.
 * @throws as {@link toolFolder}.
 */
export async function buildCometbft(signal: AbortSignal): Promise<string> {
  return join(await toolFolder('CometBFT', signal), 'cometbft')
}

/** By its module, since a node may report an earlier version than it is. */
async function pinnedVersion(): Promise<string> {
  const pins = await readFile(join(PINS_FOLDER, 'cometbft', 'go.mod'), 'utf8')
  return must(/cometbft\/cometbft v(\S+)/.exec(pins)?.[1], 'the module pins CometBFT')
}

/**
 * Starts `examples/cometbft.yaml` with direct links, so that no relay is in a figure, runs `work`
 * on it, and then kills its nodes and deletes their files.
 * @throws {BenchError} when it makes no block within a minute, or a node exits.
 */
export async function withCometbft<Result>(
  plan: CometbftPlan,
  work: (network: CometbftNetwork, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const folder = await mkdtemp(join((await benchHome()).place.home, 'bench-cometbft-'))
  const host = startProgramHost()
  const over = new AbortController()
  const killed = new Set<number>()
  const signal = AbortSignal.any([plan.signal, over.signal])
  setMaxListeners(0, signal) // Each node is waited for.
  const measure = async (): Promise<Result> => {
    const version = await pinnedVersion()
    await setUp(host, plan, folder)
    const ports = await host.call('start')
    const rpcAddresses = (plan.relayed?.rpcPorts ?? ports).map((port) => `${LOCAL_HOST}:${port}`)
    const startMs = performance.now()
    const starts = await Promise.all(rpcAddresses.map((each) => firstBlockAt(each, signal)))
    const blockMs = Math.min(...starts.map((each) => each.blockMs))
    const upMs = Math.max(blockMs, ...starts.map((each) => each.answeredMs))
    const pids = (await host.call('state')).groups.flatMap((group) => group ?? [])
    const kill = (index: number): void => {
      killed.add(index)
      process.kill(must(pids[index], 'it is a node'), 'SIGKILL')
    }
    const firstBlockSeconds = (upMs - startMs) / 1_000
    return work({ version, firstBlockSeconds, pids, rpcAddresses, kill }, signal)
  }
  const failure = async (): Promise<never> => {
    for (;;) {
      await delay(EXITS_EVERY_MS, undefined, { signal })
      const { runs } = await host.call('state')
      const ended = runs.find(({ validator, exit }) => exit !== null && !killed.has(validator))
      if (ended !== undefined) throw failureOf('A node', ended.log)
    }
  }
  try {
    return await Promise.race([measure(), failure()])
  } catch (error) {
    plan.signal.throwIfAborted()
    throw error
  } finally {
    over.abort()
    await host.stop()
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** Posts JSON-RPC to a node and parses the answer. `fetch` would cost the generator more. */
export function post(address: string, body: string, signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, signal }
    request(`http://${address}/`, options, (response) => resolve(json(response)))
      .on('error', (cause) =>
        reject(new BenchError(`CometBFT does not answer: ${cause.message}`, { cause })),
      )
      .end(body)
  })
}

/** The text of one call. */
export function callOf(method: string, params: object = {}): string {
  return JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
}

/** Runs the example's setup. CometBFT takes each setting from a variable named `CMT_…`. */
async function setUp(host: ProgramHost, plan: CometbftPlan, folder: string): Promise<void> {
  const { spec } = readRunDocuments(join(PROJECT_ROOT, 'examples', 'cometbft.yaml'), {}).testnet
  const example = must(spec.program, 'it is a program')
  const { validators } = plan
  const settings = Object.entries({ ...COMMON_SETTINGS, ...plan.settings })
  const env: Record<string, string> = { PROGRAM: plan.program }
  for (const [key, value] of settings)
    env[`CMT_${key.replace('.', '_').toUpperCase()}`] = `${value}`
  for (let validator = 0; validator < validators; validator++) {
    for (const port of Object.values(computeProgramPorts(example, validator)).flat())
      if (!(await isPortFree(port)))
        throw new BenchError(`CometBFT needs port ${port}, which is in use`)
  }
  const own = plan.relayed?.hostOf('$INDEX') ?? LOCAL_HOST
  const start = example.start
    .replaceAll(LOCAL_HOST, own)
    .replace('$(cat ', `$(sed s/${LOCAL_HOST}/${own}/g `)
  const end = await host.call('setUp', {
    program: { ...example, env, start },
    validators,
    folder,
    logs: folder,
    net: folder,
    env: { PATH: process.env['PATH'] ?? '' },
    isIsolated: false,
    regions: undefined,
    loadRegion: 0,
  })
  if (end !== 0) throw failureOf('The setup', join(folder, 'setup.log'))
  // It ignores the variable of a key that its file lacks.
  const toml = await readFile(join(folder, '0', 'config', 'config.toml'), 'utf8')
  const [unknown] = settings.find(([key]) => !toml.includes(`\n${key.split('.').at(-1)} = `)) ?? []
  if (unknown !== undefined) throw new BenchError(`CometBFT has no setting ${unknown}`)
}

function failureOf(what: string, log: string): BenchError {
  const end = readFileSync(log, 'utf8').slice(-LOG_CHARACTERS_KEPT)
  return new BenchError(`${what} of CometBFT ended. The end of its log:\n${end}`)
}

/**
 * Waits until a node has a block and takes transactions, which it refuses during its block sync.
 * Resolves with when it was first seen to answer, and to have a block.
 */
async function firstBlockAt(address: string, signal: AbortSignal) {
  let answeredMs: number | null = null
  let blockMs: number | null = null
  const poll = async () => {
    // It does not listen at first.
    const answer = await post(address, callOf('status'), signal).catch(() => null)
    const status = answer === null ? null : parseStatus(answer)
    if (status !== null) {
      const nowMs = performance.now()
      answeredMs ??= nowMs
      if (status.height > 0) blockMs ??= nowMs
      if (blockMs !== null && !status.isCatchingUp) return { answeredMs, blockMs }
    }
    return null
  }
  return until('a block of CometBFT', poll, {
    withinMs: START_MS_MAX,
    everyMs: POLL_EVERY_MS,
    signal,
  })
}
