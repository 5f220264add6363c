import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer as createHttp, request as httpRequest } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import type { TestContext } from 'node:test'
import { createServer as createTls } from 'node:tls'
import { statusOf, type TestnetStatus } from '@shardnet/operator/local'
import { until } from '@shardnet/node/until'
import { localPlace } from '../src/place.ts'
import { runHere } from './run-here.ts'
import { type Running, textOf, Workplace } from './shardnet.ts'

/** A user's commands on one small testnet, whose accounts have 5000 each. */
export class Session {
  readonly place: Workplace
  readonly status: TestnetStatus
  readonly #context: TestContext

  private constructor(context: TestContext, place: Workplace, status: TestnetStatus) {
    this.#context = context
    this.place = place
    this.status = status
  }

  /** The manifest is `NAME.json`. Commands of this process then mean that workplace. */
  static async up(context: TestContext, name: string, spec: object): Promise<Session> {
    const place = await Workplace.create(context)
    const genesis = { accountsPerShard: 200, balance: '5000' }
    place.writeTestnet(name, { ...spec, genesis })
    assert.match(textOf(await place.run(['up', `${name}.json`, '--detach'])), /^0 /)
    process.env['SHARDNET_HOME'] = join(place.home, 'testnets')
    process.env['INIT_CWD'] = place.home
    return new Session(context, place, await statusOf(localPlace(), name))
  }

  /** In this process, so only one at a time. */
  async run(line: string): Promise<string> {
    return textOf(await runHere(this.#context, line.split(' ')))
  }

  /** In a process of its own. */
  start(line: string, input?: Uint8Array): Running {
    const running = this.place.start(line.split(' '), input)
    this.#context.after(() => running.child.kill('SIGKILL'))
    return running
  }

  async expect(command: string | Running, expected: RegExp): Promise<string> {
    const text = typeof command === 'string' ? await this.run(command) : textOf(await command.ended)
    assert.match(text, expected, `${typeof command === 'string' ? command : ''}: ${text}`)
    return text
  }

  /** Repeats a command until it matches. */
  until(line: string, expected: RegExp): Promise<string> {
    return until(`${line} prints ${expected}`, () => this.run(line), {
      holds: (text) => expected.test(text),
      everyMs: 200,
    })
  }

  /** The balances of accounts, in their order. */
  async mustHave(balances: Readonly<Record<string, number>>): Promise<void> {
    const rows = Object.entries(balances).map(([name, sum]) => `${name} +\\w{64} +\\d+ +${sum}\n`)
    const line = `balance ${Object.keys(balances).join(' ')}`
    await this.expect(line, new RegExp(`^0 ACCOUNT.*\n${rows.join('')}`))
  }

  /**
   * Serves a validator below `/rpc/`, by HTTP and by HTTPS. Processes that start afterwards trust
   * the certificate.
   */
  async proxy(address: string) {
    const [key, cert] = [join(this.place.home, 'tls.key'), join(this.place.home, 'tls.crt')]
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=proxy'
    const rest = ['-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', cert]
    execFileSync('openssl', [...request.split(' '), ...rest], { stdio: 'ignore' })
    process.env['NODE_EXTRA_CA_CERTS'] = cert
    const paths = new Set<string>()
    const plain = reverseProxy(address, paths)
    const secure = createTls({ key: readFileSync(key), cert: readFileSync(cert) }, (socket) =>
      plain.emit('connection', socket),
    )
    const [http, https] = await Promise.all(
      [plain, secure].map(async (server) => {
        await once(server.listen(0, '127.0.0.1').unref(), 'listening')
        return `127.0.0.1:${(server.address() as AddressInfo).port}/rpc`
      }),
    )
    this.#context.after(() => plain.closeAllConnections())
    return { http: `http://${http}`, https: `https://${https}/`, paths }
  }
}

function reverseProxy(address: string, paths: Set<string>) {
  const [host, port] = address.split(':')
  const innerOf = (url = ''): string => {
    paths.add(url)
    return /^\/rpc(?:\/|$)/.test(url) ? `/${url.slice('/rpc/'.length)}` : '/not-proxied'
  }
  return createHttp((incoming, outgoing) => {
    const { method, headers } = incoming
    const inner = httpRequest(
      { host, port, method, headers, path: innerOf(incoming.url) },
      (answer) => answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
    incoming.pipe(inner.on('error', () => outgoing.destroy()))
  }).on('upgrade', ({ url, headers }, outer: Socket) => {
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`)
    const inner = connect(Number(port), host)
    inner.write(`GET ${innerOf(url)} HTTP/1.1\r\n${lines.join('')}\r\n`)
    pipeline(outer, inner, outer, () => undefined)
  })
}
