import { findFreePorts, LOCAL_HOST } from '@shardnet/operator/local'
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process'
import { once, setMaxListeners } from 'node:events'
import { rmSync } from 'node:fs'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { json, text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { InputError, PROJECT_ROOT } from '@shardnet/cli'
import { BenchError } from '../bench-error.ts'
import { benchHome } from '../bench-testnet.ts'
import { parseStatus } from './cometbft-answers.ts'
import {
  localSettingsOf,
  type NodeAddress,
  type Settings,
  withSettings,
} from './cometbft-settings.ts'

const START_MS_MAX = 60_000
const POLL_EVERY_MS = 100
const LOG_CHARACTERS_KEPT = 2_000

/** What to start. */
export interface CometbftPlan {
  readonly program: string
  readonly validators: number
  readonly settings: Settings
  readonly signal: AbortSignal
}

/** Validators of CometBFT on loopback that have committed a block. */
export interface CometbftNetwork {
  readonly version: string
  /** From the start of the processes until all answer and one has a block. */
  readonly firstBlockSeconds: number
  readonly pids: readonly number[]
  readonly rpcAddresses: readonly string[]
}

/**
 * The path of the program, built from its pinned module by the builder of the suites where this
 * user has not built it yet.
 * @throws {InputError} without Go; {BenchError} when the build fails.
 */
export async function buildCometbft(signal: AbortSignal): Promise<string> {
  if (spawnSync('go', ['version']).status !== 0)
    throw new InputError([
      'CometBFT: expected Go 1.26 or newer on the PATH, to build it (https://go.dev/dl)',
    ])
  const builder = join(PROJECT_ROOT, 'verification', 'e2e', 'cluster', 'build', 'main.ts')
  // In a process group of its own, so that the compilers can be ended with it.
  const child = spawn(process.execPath, [builder, 'cometbft'], {
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const end = (): void => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL')
  }
  signal.addEventListener('abort', end)
  const [folder] = await Promise.all([text(child.stdout), once(child, 'exit')])
  signal.removeEventListener('abort', end)
  signal.throwIfAborted()
  if (child.exitCode !== 0) throw new BenchError('CometBFT could not be built; see above')
  return join(folder.trim(), 'cometbft')
}

/**
 * Brings a network up on the disk of the testnets, hands it to `work`, and ends it; nothing is left
 * of it, also when this process exits meanwhile.
 * @throws {BenchError} when it makes no block within a minute, or a node ends.
 */
export async function withCometbft<Result>(
  plan: CometbftPlan,
  work: (network: CometbftNetwork, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const { program, signal } = plan
  const folder = await mkdtemp(join((await benchHome()).place.home, 'bench-cometbft-'))
  const nodes: RunningNode[] = []
  const over = new AbortController()
  const remove = (): void => {
    for (const { child } of nodes) child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
  process.once('exit', remove)
  try {
    const prepared = await prepare(plan, folder)
    const startMs = performance.now()
    nodes.push(...prepared.map(({ home }) => startNode(program, home)))
    const rpcAddresses = prepared.map(({ rpcAddress }) => rpcAddress)
    const pids = nodes.flatMap(({ child }) => child.pid ?? [])
    const either = AbortSignal.any([signal, over.signal])
    setMaxListeners(0, either) // Each node is waited for.
    const measured = Promise.all(rpcAddresses.map((each) => firstBlockAt(each, either))).then(
      (starts) => {
        const blockMs = Math.min(...starts.map((each) => each.blockMs))
        const upMs = Math.max(blockMs, ...starts.map((each) => each.answeredMs))
        const firstBlockSeconds = (upMs - startMs) / 1_000
        const version = starts[0]?.version ?? ''
        return work({ version, firstBlockSeconds, pids, rpcAddresses }, either)
      },
    )
    return await Promise.race([measured, ...nodes.map(failureOf)])
  } catch (error) {
    signal.throwIfAborted()
    throw error
  } finally {
    over.abort()
    for (const { child } of nodes) child.kill('SIGKILL')
    await Promise.allSettled(nodes.map(({ closed }) => closed))
    process.off('exit', remove)
    remove()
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

/** Writes keys, genesis and configuration of the nodes below a folder. */
async function prepare({ program, validators, settings }: CometbftPlan, folder: string) {
  // Every command also writes a configuration into its home, so that is never the user's.
  const run = async (home: string, ...words: string[]): Promise<string> =>
    (await promisify(execFile)(program, [...words, '--home', home], { env: {} })).stdout.trim()
  await run(folder, 'testnet', '--v', String(validators), '--o', folder)
  const ports = await findFreePorts(2 * validators, folder, new Set())
  const nodes: (NodeAddress & { readonly home: string })[] = []
  for (let index = 0; index < validators; index++) {
    const home = join(folder, `node${index}`)
    nodes.push({
      home,
      id: await run(home, 'show-node-id'),
      peerAddress: `${LOCAL_HOST}:${ports[2 * index]}`,
      rpcAddress: `${LOCAL_HOST}:${ports[2 * index + 1]}`,
    })
  }
  for (const node of nodes) {
    const file = join(node.home, 'config', 'config.toml')
    const all = { ...settings, ...localSettingsOf(node, nodes) }
    await writeFile(file, withSettings(await readFile(file, 'utf8'), all))
  }
  return nodes
}

interface RunningNode {
  readonly child: ChildProcess
  /** Resolves with the end of its log when it has ended. */
  readonly closed: Promise<string>
}

function startNode(program: string, home: string): RunningNode {
  // Without variables, because those named CMT_… would override the file. Ctrl-C is for us alone.
  const child = spawn(program, ['node', '--home', home], { env: {}, detached: true })
  let log = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (log = `${log}${chunk}`.slice(-LOG_CHARACTERS_KEPT)))
  return { child, closed: once(child, 'close').then(() => log) }
}

async function failureOf({ closed }: RunningNode): Promise<never> {
  throw new BenchError(`A node of CometBFT ended. The end of its log:\n${await closed}`)
}

/** Waits until a node has a block; resolves with its version, and when it was seen to answer. */
async function firstBlockAt(address: string, signal: AbortSignal) {
  const deadlineMs = performance.now() + START_MS_MAX
  let answeredMs: number | null = null
  while (performance.now() < deadlineMs) {
    // It does not listen at first.
    const answer = await post(address, callOf('status'), signal).catch(() => null)
    const status = answer === null ? null : parseStatus(answer)
    if (status !== null) {
      const nowMs = performance.now()
      answeredMs ??= nowMs
      if (status.height > 0) return { version: status.version, answeredMs, blockMs: nowMs }
    }
    await delay(POLL_EVERY_MS, undefined, { signal })
  }
  throw new BenchError(`CometBFT made no block within ${START_MS_MAX / 1_000} s`)
}
