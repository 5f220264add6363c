/**
 * The npm package's main export, `launch()`, gives a user's test a testnet of its own. It runs in
 * the user's process, which should not pay for loading a testnet's code. So this file imports
 * nothing at run time but Node's modules, and has the launcher start `host.ts` in a child process,
 * which does the work. A request is one line of JSON on the child's standard input, and its answer
 * one on its standard output (`messages.ts`).
 *
 * A test may forget `stop`, or be killed, and must still leave no validators behind. A handler at
 * exit would not run after SIGKILL. Instead the host stops the testnet and removes its temporary
 * folder when its standard input closes, which the system does however the user's process ends. The
 * host has a process group of its own, so that it survives a signal to the user's group. Between
 * calls the child and its pipes are unreferenced, and so do not keep the user's process alive.
 */

/// <reference lib="esnext.disposable" preserve="true" />
import { spawn } from 'node:child_process'
import { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { FAULT_ACTIONS } from '@shardnet/node/fault-names'
import type { TransactionOutcome } from '@shardnet/rpc-node/outcome'
import type { HostReply, HostRequest } from './messages.ts'

/** The options of {@link launch}: `mode`, `evm`, and fields of the `spec` of a Testnet manifest. */
export interface LaunchOptions {
  /** The number of shards of the testnet to launch; 2 by default. */
  readonly shards?: number
  /** The number of validators in each shard; 4 by default, and at least that. */
  readonly validatorsPerShard?: number
  /**
   * The process mode: one process for each validator, or a `dense` one for all. By default the size
   * decides.
   */
  readonly mode?: 'processes' | 'dense'
  /**
   * Ethereum chains for contracts: `true` for four, or fields of `genesis.evm` such as
   * `{ chains: 1 }`. None by default.
   */
  readonly evm?: boolean | Readonly<Record<string, unknown>>
  /** The origins of web pages that may call the JSON-RPC, or `*` for all; none by default. */
  readonly corsOrigins?: readonly string[]
  /** The genesis settings of the testnet to launch, such as `{ accountsPerShard: 100 }`. */
  readonly genesis?: Readonly<Record<string, unknown>>
  /** Parameters of the protocol, such as `{ epochBlocks: 100 }`. */
  readonly protocol?: Readonly<Record<string, unknown>>
  /** The emulated regions of the validators, under `regions`. */
  readonly placement?: Readonly<Record<string, unknown>>
}

/** A fault, with the fields of the `spec` of a Fault manifest. Times are texts such as `30s`. */
export interface FaultOptions {
  readonly action: (typeof FAULT_ACTIONS)[number]
  /** Selects the validators that the fault hits, which have to match every given field. */
  readonly selector?: {
    readonly all?: boolean
    readonly shards?: readonly number[]
    /**
     * Instead of `shards`: selects the shards that now hold these Ethereum chains, given by index
     * or chain id.
     */
    readonly chains?: readonly number[]
    /** The indexes of the validators that a fault hits within each selected shard. */
    readonly validators?: readonly number[]
    readonly role?: 'Proposer' | 'FaultyMinority'
  }
  /** The delay before the fault begins; none by default. */
  readonly at?: string
  /** The fault's duration. Only a `kill` may have none: the validator then restarts at once. */
  readonly for?: string
  /** For `delay`: the added latency, such as `100ms`. */
  readonly latency?: string
  /** For `delay`: the maximum random latency that is added to `latency`. */
  readonly jitter?: string
  /** For `loss`: the share of messages that is dropped, such as `5%`. */
  readonly share?: string
  /** For a `bandwidth` fault: the limit of each link, such as `64Ki`. */
  readonly bytesPerSecond?: string
  /** For network faults: the direction of the affected messages; `Both` by default. */
  readonly direction?: 'Both' | 'Outbound' | 'Inbound'
}

/** A fault that was injected. It ends by itself after its duration. */
export interface InjectedFault {
  readonly id: string
  /**
   * The validators that a fault had hit when its injection returned, such as `0/1`; none if it
   * starts later.
   */
  readonly targets: readonly string[]
  /** Ends the fault early. */
  clear(): Promise<void>
}

/** The Ethereum chains of a testnet. Their URLs and ids last through faults and `scale`. */
export interface EvmChains {
  /**
   * A testnet's Ethereum chains, by index. Each URL takes Ethereum's JSON-RPC, by HTTP and
   * WebSocket.
   */
  readonly chains: readonly { readonly url: string; readonly chainId: number }[]
  /**
   * An account with ether on every Ethereum chain, whose key is public; null if the testnet's
   * initial accounts (`alloc`) leave it out.
   */
  readonly account: {
    readonly address: `0x${string}`
    readonly privateKey: `0x${string}`
    readonly mnemonic: string
  } | null
  /**
   * Resolves when a transaction is in a block or dropped, and its calls to other chains have been
   * delivered or have failed and been refunded. A failure is an outcome, with its reason. It
   * rejects if no chain knows the hash, or after `timeoutMs` (60,000 by default) with the step that
   * is pending.
   */
  outcome(hash: string, options?: { readonly timeoutMs?: number }): Promise<TransactionOutcome>
}

/** A testnet that runs until `stop` is called or this process ends, in whatever way. */
export interface RunningTestnet extends AsyncDisposable {
  /** The URL of the testnet's page and JSON-RPC. It stays the same through faults and `scale`. */
  readonly url: string
  /** The testnet's Ethereum chains; null unless it was launched with `evm`. */
  readonly evm: EvmChains | null
  /** Injects a fault. It rejects if the fault is invalid or selects no validator of the testnet. */
  fault(options: FaultOptions): Promise<InjectedFault>
  /**
   * Changes the number of shards and keeps the ledger. It resolves when the new shards commit, and
   * rejects with the reason if the resharding cannot go on.
   */
  scale(shards: number): Promise<void>
  /** Stops all processes and removes the testnet's files. Calling it again does no harm. */
  stop(): Promise<void>
}

/**
 * Starts a testnet in a temporary folder and on free ports, and resolves when every shard commits
 * and its URLs answer. It rejects with every problem of the options, or with the reason why the
 * testnet did not start. A running testnet does not keep this process alive.
 * @example
 * await using testnet = await launch({ shards: 2 })
 * const client = await connect(testnet.url)
 */
export async function launch(options: LaunchOptions = {}): Promise<RunningTestnet> {
  const host = new Host()
  const stop = () => host.stop()
  try {
    const { url, evm: facts } = await host.call<Launched>('launch', options)
    const outcome: EvmChains['outcome'] = (hash, limits) =>
      host.call('outcome', { ...limits, hash })
    const evm = facts && { ...facts, outcome }
    const fault = async (plan: FaultOptions): Promise<InjectedFault> => {
      const { id, targets } = await host.call<Omit<InjectedFault, 'clear'>>('fault', plan)
      return { id, targets, clear: () => host.call('clear', id) }
    }
    const scale = (shards: number) => host.call<undefined>('scale', shards)
    return { url, evm, fault, scale, stop, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}

interface Launched {
  readonly url: string
  readonly evm: Omit<EvmChains, 'outcome'> | null
}

const ERROR_CHARACTERS_MAX = 4_000

/** The child process that owns a testnet, and ends it when its standard input closes. */
class Host {
  // In a process group of its own, it survives a signal to ours and can clean up.
  readonly #child = spawn(
    process.execPath,
    [fileURLToPath(new URL('../../launch.cjs', import.meta.url)), 'library:host'],
    { detached: true },
  )
  readonly #pending = new Map<number, (reply: HostReply) => void>()
  /**
   * Resolves when the testnet's host process has ended, with the error for calls that it has not
   * answered.
   */
  readonly #ended: Promise<string>
  #lastId = 0
  #waiting = 0

  constructor() {
    const { stdin, stdout, stderr } = this.#child
    let errors = ''
    stderr.on('data', (text) => (errors = `${errors}${text}`.slice(-ERROR_CHARACTERS_MAX)))
    // A write fails when the process has ended, which `#ended` reports.
    stdin.on('error', () => undefined)
    createInterface({ input: stdout }).on('line', (line) => {
      if (!line.startsWith('{"id":')) return // A module in NODE_OPTIONS may print too.
      const reply: HostReply = JSON.parse(line)
      this.#pending.get(reply.id)?.(reply)
      this.#pending.delete(reply.id)
    })
    this.#ended = new Promise((resolve) => {
      this.#child.once('error', (error) => resolve(`shardnet cannot start: ${error.message}`))
      this.#child.once('close', (code) =>
        resolve(code === 0 ? 'The testnet was stopped.' : `shardnet exited.\n${errors}`.trim()),
      )
    })
  }

  async call<Result>(method: HostRequest['method'], argument: unknown): Promise<Result> {
    const request: HostRequest = { id: ++this.#lastId, method, argument }
    this.#child.stdin.write(`${JSON.stringify(request)}\n`)
    const answered = new Promise<HostReply>((resolve) => this.#pending.set(request.id, resolve))
    const ended = this.#ended.then((error): HostReply => ({ id: request.id, error }))
    const reply = await this.#keepAliveDuring(Promise.race([answered, ended]))
    if ('error' in reply) throw new Error(reply.error)
    return reply.result as Result
  }

  async stop(): Promise<void> {
    this.#child.stdin.end()
    await this.#keepAliveDuring(this.#ended)
  }

  /**
   * Keeps this process alive while `work` is pending. Between calls the child holds nothing open,
   * so a test that forgets `stop` still ends.
   */
  async #keepAliveDuring<Result>(work: Promise<Result>): Promise<Result> {
    const { stdin, stdout, stderr } = this.#child
    const pipes = [stdin, stdout, stderr].filter((pipe) => pipe instanceof Socket)
    const handles = [this.#child, ...pipes]
    if (this.#waiting++ === 0) for (const handle of handles) handle.ref()
    const result = await work
    if (--this.#waiting === 0) for (const handle of handles) handle.unref()
    return result
  }
}
