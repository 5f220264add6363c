import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { until } from '@shardnet/node/until'
import { z } from 'zod'

/** The root of this clone. */
export const CLONE = resolve(import.meta.dirname, '..', '..', '..')

/** The exit codes of a command that ends with any verdict. */
export const VERDICT_CODES = [0, 1, 3]

const Fields = z.record(z.string(), z.unknown())
const Status = z.object({ url: z.string(), networkId: z.string() })
const RpcAnswer = z.object({ result: z.unknown().optional(), error: z.unknown().optional() })

/**
 * An empty folder in which a user types commands, with its testnets in `home`. Its disposal stops
 * the testnets that were started with `up`, and removes it.
 */
export class Workplace {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'shardnet-corpus-')))
  /** The clone whose command is run. */
  readonly clone: string
  readonly #started = new Set<string>()

  constructor(clone = CLONE) {
    this.clone = clone
  }

  /** Runs a command, whose words are separated by spaces, and checks its exit code. */
  async run(command: string, exitCodes: readonly number[] = [0]) {
    const { folder } = this
    const env = { ...process.env, SHARDNET_HOME: join(folder, 'home'), INIT_CWD: folder }
    const words = [join(this.clone, 'cli', 'launch.cjs'), ...command.split(' ')]
    const child = spawn(process.execPath, words, { cwd: folder, env })
    const closed = once(child, 'close')
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), closed])
    const exitCode = child.exitCode ?? -1
    const failure = `shardnet ${command}: exit code ${exitCode}\n${stderr}${stdout}`
    assert.ok(exitCodes.includes(exitCode), failure)
    return { exitCode, stdout }
  }

  /** Runs a command with `--json -`, and returns the fields of its output. */
  async ask(command: string, exitCodes?: readonly number[]) {
    const { exitCode, stdout } = await this.run(`${command} --json -`, exitCodes)
    return { exitCode, fields: Fields.parse(JSON.parse(stdout)) }
  }

  /** Starts or resumes a testnet on a free port, and returns its URL and network id. */
  async up(name: string, flags: readonly string[] = []) {
    this.#started.add(name)
    const listen = `127.0.0.1:${await findFreePort()}`
    await this.run(['up', '--name', name, ...flags, '--listen', listen, '--detach'].join(' '))
    return this.readStatus(name)
  }

  async readStatus(name: string) {
    return Status.parse((await this.ask(`status --name ${name}`)).fields)
  }

  /** Stops a testnet, whose files have to pass the audit. */
  async down(name: string): Promise<void> {
    await this.run(`down ${name} --check`)
    this.#started.delete(name)
  }

  async readBalances(name: string, accounts: readonly string[]): Promise<Record<string, string>> {
    const { stdout } = await this.run(`balance ${accounts.join(' ')} --name ${name} --json -`)
    const rows = z.array(z.object({ balance: z.string() })).parse(JSON.parse(stdout))
    return Object.fromEntries(rows.map(({ balance }, row) => [accounts[row], balance]))
  }

  read(path: string): string {
    return readFileSync(join(this.folder, path), 'utf8')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of this.#started) await this.run(`down ${name}`, [0, 1, 2, 3])
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** Calls a JSON-RPC method, which has to succeed. */
export async function callRpc(url: string, method: string, params: unknown): Promise<unknown> {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
  const headers = { 'content-type': 'application/json', connection: 'close' }
  const response = await fetch(url, { method: 'POST', headers, body })
  const { result, error } = RpcAnswer.parse(await response.json())
  assert.equal(error, undefined, `${method}: ${JSON.stringify(error)}`)
  return result
}

/** Sends a signed Ethereum transaction, which has to succeed, and returns its receipt. */
export async function sendEthereumTransaction(url: string, raw: string) {
  const hash = await callRpc(url, 'eth_sendRawTransaction', [raw])
  const receipt = await until('the receipt', () =>
    callRpc(url, 'eth_getTransactionReceipt', [hash]),
  )
  const fields = { transactionHash: z.string(), blockNumber: z.string() }
  return z
    .object({ ...fields, status: z.literal('0x1'), contractAddress: z.string().nullable() })
    .parse(receipt)
}

/** Reads the height that a shard has executed. */
export async function readHeight(url: string, shard: number): Promise<number> {
  const status = await callRpc(`${url}/?shard=${shard}`, 'shardnet_status', {})
  return z.object({ executedHeight: z.int() }).parse(status).executedHeight
}

async function findFreePort(): Promise<number> {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}
