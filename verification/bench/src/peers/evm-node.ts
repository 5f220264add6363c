import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { evmAddressOf } from '@shardnet/load-generator/bench'
import { until } from '@shardnet/node/until'
import { BenchError } from '../bench-error.ts'
import { toolFolder } from './tools.ts'

const LISTENING =
  /(?:Listening on |HTTP server started +endpoint=|server at http:\/\/)(127\.0\.0\.1:\d+)[\s/]/
const FLAGS = {
  anvil: '--port 0',
  geth: '--dev --http --http.addr 127.0.0.1 --http.port 0 --http.api eth,net,web3,miner --ipcdisable --cache 128',
  hardhat: 'node_modules/hardhat/dist/src/cli.js node --hostname 127.0.0.1 --port 0',
}
const POLL_EVERY_MS = 100

/** The path of the pinned anvil or geth, which is installed or built first if need be. */
export async function evmProgram(name: 'anvil' | 'geth', signal: AbortSignal): Promise<string> {
  const platform = `${process.platform}-${process.arch.replace('x64', 'amd64')}`
  const inside = name === 'geth' ? '' : `node_modules/@foundry-rs/anvil-${platform}/bin`
  return join(await toolFolder(name, signal), inside, name)
}

/** A running anvil, geth or Hardhat node on a free loopback port. Disposing kills it. */
export class EvmNode implements Disposable {
  url = ''
  readonly child: ChildProcess
  /** A temporary home folder for the node, because anvil writes old states below its home. */
  readonly #home = mkdtempSync(join(tmpdir(), 'shardnet-evm-'))

  /** @param modules the `node_modules` of Hardhat, which runs only in a project of its own. */
  private constructor(program: string, flags: string, modules?: string) {
    if (modules !== undefined) {
      symlinkSync(modules, join(this.#home, 'node_modules'))
      writeFileSync(join(this.#home, 'package.json'), '{ "type": "module" }')
      writeFileSync(join(this.#home, 'hardhat.config.js'), 'export default {}')
    }
    const env = { HOME: this.#home, TMPDIR: this.#home }
    this.child = spawn(program, flags.trim().split(' '), { env, cwd: this.#home, detached: true })
    process.once('exit', this[Symbol.dispose])
  }

  /**
   * Starts a node and waits until it listens.
   * @throws {BenchError} when it exits before that.
   */
  static async start(
    name: keyof typeof FLAGS,
    flags: string,
    signal: AbortSignal,
  ): Promise<EvmNode> {
    const all = `${FLAGS[name]} ${flags}`
    const node =
      name === 'hardhat'
        ? new EvmNode(process.execPath, all, join(await toolFolder(name, signal), 'node_modules'))
        : new EvmNode(await evmProgram(name, signal), all)
    const { promise, resolve } = Promise.withResolvers<void>()
    let log = ''
    for (const stream of [node.child.stdout, node.child.stderr])
      stream?.on('data', (chunk) => {
        if (node.url === '' && LISTENING.test((log += chunk))) resolve()
      })
    await Promise.race([promise, once(node.child, 'close')])
    const address = LISTENING.exec(log)?.[1]
    if (address === undefined) throw new BenchError(`${name} ended:\n${log}`)
    node.url = `http://${address}`
    return node
  }

  /** One JSON-RPC call; the form of its result is not checked. */
  async call<Result = string>(method: string, ...params: unknown[]): Promise<Result> {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(this.url, { method: 'POST', headers, body })
    const { result, error } = (await response.json()) as { result: Result; error?: Error }
    if (error !== undefined) throw new BenchError(`${method}: ${error.message}`)
    return result
  }

  /** Creates an account, funds it with `wei` from the node's own, and returns its key. */
  async newFunder(wei = 5_000n * 10n ** 18n): Promise<{ key: string; address: string }> {
    const key = randomBytes(32).toString('hex')
    const [from] = await this.call<string[]>('eth_accounts')
    const address = await evmAddressOf(key)
    // See verification/findings/anvil-berlin-default-fees.sh.
    const gasPrice = await this.call('eth_gasPrice')
    await this.call('eth_sendTransaction', {
      from,
      to: address,
      gasPrice,
      value: `0x${wei.toString(16)}`,
    })
    const balance = () => this.call('eth_getBalance', address, 'latest')
    await until('funds', balance, { holds: (seen) => seen !== '0x0', everyMs: POLL_EVERY_MS })
    return { key, address }
  }

  readonly [Symbol.dispose] = (): void => {
    process.off('exit', this[Symbol.dispose])
    this.child.kill('SIGKILL')
    rmSync(this.#home, { recursive: true, force: true, maxRetries: 5 })
  }
}
