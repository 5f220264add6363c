import { RpcClient } from '@shardnet/client/rpc'
import { decodeResultLines } from '@shardnet/load-generator/pod'
import { AdminClient } from '@shardnet/node/client'
import { until } from '@shardnet/node/until'
import { hash, randomInt } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { TestContext } from 'node:test'
import { pino } from 'pino'
import { connectAgents } from '../../src/agent/agent-client.ts'
import { runAgent } from '../../src/agent/run-agent.ts'
import { runSetup } from '../../src/agent/setup.ts'
import type { AgentConfig } from '../../src/api/agent-config.ts'

export const KEY = { key: 'ab'.repeat(32), generation: 1 }
const TOKEN = 'token'
const START = `cat "$DIR/key"; exec ${process.execPath} ${join(import.meta.dirname, 'echo-node.ts')}`
const SETUP = `for i in 0 1; do mkdir "$NET/$i"; echo "key of $i" > "$NET/$i/key"; done
  echo 0a1b2c3d4e5f6a7b > "$NET/token"`

/** Two agents in this process. Each has a loopback address in place of a pod. */
export async function createAgentNetwork(context: TestContext, own: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-agents-'))
  const hosts = `127.${randomInt(1, 255)}.${randomInt(255)}.1`
  const mounts = { genesis: folder, keys: folder, peers: join(folder, 'peers') }
  const ports = { rpc: 7_000, peers: [7_001], step: 10 }
  const env = { HOSTS: hosts, RELEASE: 'old' }
  const program = { kind: 'driver.js', ports, env, script: START, ...own }
  const directory = { validators: 2, peerHost: `${hosts}{validator}`, bookFolder: mounts.peers }
  const config: AgentConfig = { format: 1, generation: 1, ...directory, diskBytes: 1e9, program }
  const write = (name: string, content: string | Buffer) =>
    writeFileSync(join(folder, name), content)
  const admin = hash('sha256', TOKEN)
  mkdirSync(mounts.peers)
  write('secret', KEY.key)
  write('token-hashes', JSON.stringify([{ admin }, { admin }]))
  write('activations', 'open')
  const lines: string[] = []
  const ofSetup = { ...config, program: { ...program, script: SETUP } }
  await runSetup({ ...mounts, data: join(folder, 'setup'), config: ofSetup }, (line) =>
    lines.push(line),
  )
  write('genesis-0', Buffer.from(JSON.parse(decodeResultLines(lines.join('\n')) ?? ''), 'base64'))
  const clients = await connectAgents({ ...KEY, ...directory })
  const ends: (() => Promise<unknown>)[] = []
  context.after(async () => {
    for (const client of clients) client.close()
    await Promise.allSettled(ends.map((end) => end()))
    rmSync(folder, { recursive: true })
  })
  /** Starts a validator's agent, with an edit of its variables. */
  const start = (validator: number, edit: object = {}) => {
    const host = `${hosts}${validator}`
    const data = join(folder, `data-${validator}`)
    const edited = { ...config, program: { ...program, env: { ...env, ...edit } } }
    const { promise: stopped, resolve } = Promise.withResolvers<'kill' | 'shutdown'>()
    let printed = ''
    const ended = runAgent(
      { ...mounts, config: edited, data, validator, host, loopback: host },
      {
        stopped,
        print: (bytes) => (printed += bytes.toString()),
        logger: pino({ enabled: false }),
      },
    )
    const end = (cause: 'kill' | 'shutdown' = 'kill') => (resolve(cause), ended)
    ends.push(end)
    const rpc = new RpcClient(`${host}:8080`)
    const client = clients[validator] ?? assertNever()
    const isReady = async () => (await rpc.get('/readyz').catch(() => null))?.ok === true
    return {
      data,
      host,
      ended,
      end,
      rpc,
      client,
      admin: new AdminClient(`${host}:9090`, TOKEN),
      printed: () => printed,
      ready: () => until(`validator ${validator}`, isReady),
      readLog: async () => atob((await client.call('readLog', { from: 0 })).base64),
      /** Sends a text through this validator's program to a peer's, and returns the echo. */
      echo: async (peer: number, words: string) =>
        text(connect(await client.forwardRpc(), '127.0.0.1').end(`${peer}${words}`)),
    }
  }
  return { start, write }
}

function assertNever(): never {
  throw new RangeError('the network has two validators')
}
