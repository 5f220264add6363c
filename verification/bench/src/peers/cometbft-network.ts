import { findFreePorts, LOCAL_HOST } from '@shardnet/operator/local'
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once, setMaxListeners } from 'node:events'
import { rmSync } from 'node:fs'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { must } from '@shardnet/protocol/primitives'
import { until } from '@shardnet/node/until'
import { BenchError } from '../bench-error.ts'
import { benchHome } from '../bench-testnet.ts'
import { parseStatus } from './cometbft-answers.ts'
import {
  localSettingsOf,
  type NodeAddress,
  type Settings,
  withSettings,
} from './cometbft-settings.ts'
import { PINS_FOLDER, toolFolder } from './tools.ts'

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
 * Starts a local CometBFT network, runs `work` on it, and then kills its nodes and deletes their
 * files, also when this process exits meanwhile.
 * @throws {BenchError} when it makes no block within a minute, or a node exits.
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
    const version = await pinnedVersion()
    const prepared = await prepare(plan, folder)
    const startMs = performance.now()
    nodes.push(...prepared.map(({ home }) => startNode(program, home)))
    const rpcAddresses = prepared.map(({ rpcAddress }) => rpcAddress)
    const pids = nodes.flatMap(({ child }) => child.pid ?? [])
    const kill = (index: number) => void nodes[index]?.child.kill('SIGKILL')
    const either = AbortSignal.any([signal, over.signal])
    setMaxListeners(0, either) // Each node is waited for.
    const measured = Promise.all(rpcAddresses.map((each) => firstBlockAt(each, either))).then(
      (starts) => {
        const blockMs = Math.min(...starts.map((each) => each.blockMs))
        const upMs = Math.max(blockMs, ...starts.map((each) => each.answeredMs))
        const firstBlockSeconds = (upMs - startMs) / 1_000
        return work({ version, firstBlockSeconds, pids, rpcAddresses, kill }, either)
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
    const all = { ...localSettingsOf(node, nodes), ...settings }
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

async function failureOf({ child, closed }: RunningNode): Promise<never> {
  await closed
  if (child.killed) return new Promise(() => {})
  throw new BenchError(`A node of CometBFT ended. The end of its log:\n${await closed}`)
}

/** Waits until a node has a block; resolves with when it was seen to answer. */
async function firstBlockAt(address: string, signal: AbortSignal) {
  let answeredMs: number | null = null
  const poll = async () => {
    // It does not listen at first.
    const answer = await post(address, callOf('status'), signal).catch(() => null)
    const status = answer === null ? null : parseStatus(answer)
    if (status !== null) {
      const nowMs = performance.now()
      answeredMs ??= nowMs
      if (status.height > 0) return { answeredMs, blockMs: nowMs }
    }
    return null
  }
  return until('a block of CometBFT', poll, {
    withinMs: START_MS_MAX,
    everyMs: POLL_EVERY_MS,
    signal,
  })
}
