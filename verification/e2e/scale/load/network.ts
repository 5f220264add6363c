/**
 * The network of a scale run with loads. The run has namespaces of its own, whose network leads
 * nowhere and whose `/etc`, `/run` and processes end with it. All validators' addresses are local
 * there, so that one process can answer for them. A pod that really runs has one more network
 * namespace, since it listens on the same ports. The addresses are those that RFC 2544 reserves for
 * benchmarks.
 */
import { spawn } from 'node:child_process'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { readlinkSync } from 'node:fs'
import { mkdir, mkdtempDisposable, rm, writeFile } from 'node:fs/promises'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { E2eError } from '../../cluster/e2e-error.ts'
import { mustCapture } from '../../cluster/process/capture.ts'

export const PORTS = { http: 8_080, admin: 9_090, operator: 8_081, kubelet: 10_250 } as const
/** The address of the nodes, the name server and the operator's pod. */
export const HOST = '198.19.0.1'
export const RPC_NODE = '198.19.1.1'
export const addressOfGenerator = (index: number): string => `198.19.2.${index + 1}`
export const addressOfValidator = (number: number): string =>
  `198.18.${number >> 8}.${number & 0xff}`

/** The index among all validators of the one with this address. */
export function numberOfAddress(address: string): number {
  const [, , high = 0, low = 0] = address.split('.').map(Number)
  return 256 * high + low
}

/** Names the network namespace that a run was started from. */
const OUTSIDE = 'SHARDNET_E2E_OUTSIDE'
const readNamespace = (): string => readlinkSync('/proc/self/ns/net')

export function isIsolated(): boolean {
  return ![undefined, readNamespace()].includes(process.env[OUTSIDE])
}

/** @throws {E2eError} in a process that `runIsolated` has not started. */
export function requireIsolation(): void {
  if (!isIsolated()) throw new E2eError('This runs only in the network of a scale run.')
}

/**
 * Runs this program again in new namespaces, and returns its exit code. Needs Linux and root.
 * @param prepare fills the folder that is its temporary one, while the network can be reached.
 */
export async function runIsolated(prepare: (folder: string) => Promise<unknown>): Promise<number> {
  if (process.getuid?.() !== 0) throw new E2eError('--load makes namespaces, which needs root.')
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'shardnet-scale-'))
  const folder = scratch.path
  await prepare(folder)
  const flags = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']
  const env = { ...process.env, TMPDIR: folder, [OUTSIDE]: readNamespace() }
  const child = spawn('unshare', [...flags, ...process.argv], { stdio: 'inherit', env })
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => child.kill('SIGKILL'))
  const [code] = (await once(child, 'exit')) as readonly (number | null)[]
  // Killed programs may still be writing.
  await rm(folder, { recursive: true, force: true, maxRetries: 10 })
  return code ?? 130
}

const ip = (line: string) => mustCapture('ip', line.split(' '))

/**
 * Sets up the new namespaces, and starts their name server.
 * @param resolve gives the address of a name, or null.
 */
export async function prepareNetwork(resolve: (name: string) => string | null): Promise<Socket> {
  if (process.pid !== 1 || Object.keys(networkInterfaces()).length > 0)
    throw new E2eError('The namespaces of a scale run have to be new.')
  const upper = join(tmpdir(), 'etc-upper')
  const work = join(tmpdir(), 'etc-work')
  await Promise.all([mkdir(upper), mkdir(work)])
  const layers = `lowerdir=/etc,upperdir=${upper},workdir=${work}`
  await mustCapture('mount', ['-t', 'overlay', '-o', layers, 'overlay', '/etc'])
  await mustCapture('mount', ['-t', 'tmpfs', 'tmpfs', '/run'])
  await rm('/etc/resolv.conf', { force: true })
  await writeFile('/etc/resolv.conf', `nameserver ${HOST}\n`)
  await ip('link set lo up')
  await ip(`address add ${HOST}/32 dev lo`)
  await ip('route add local 198.18.0.0/16 dev lo')
  await writeFile('/proc/sys/net/ipv4/ip_forward', '1')
  const server = createSocket('udp4').bind(53, HOST)
  return server.on('message', (query, { port, address }) =>
    server.send(answerQuery(query, resolve), port, address),
  )
}

/** Answers a DNS query (RFC 1035, section 4.1) with an A record, or with none. */
function answerQuery(query: Buffer, resolve: (name: string) => string | null): Buffer {
  const labels: string[] = []
  let at = 12
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0)
    labels.push(query.toString('latin1', at + 1, (at += length + 1)))
  const address = query.readUInt16BE(at + 1) === 1 ? resolve(labels.join('.')) : null
  const header = [0x81, 0x80, 0, 1, 0, Number(address !== null), 0, 0, 0, 0]
  const record = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 30, 0, 4]
  const answer = Buffer.from(address === null ? [] : [...record, ...address.split('.').map(Number)])
  return Buffer.concat([
    query.subarray(0, 2),
    Buffer.from(header),
    query.subarray(12, at + 5),
    answer,
  ])
}

const namespaces = new Set<string>()

/** Returns the name of the network namespace of a pod with this address, which it makes if new. */
export async function ensurePodNetwork(address: string): Promise<string> {
  const name = address.replaceAll('.', '-')
  if (namespaces.has(name)) return name
  namespaces.add(name)
  await ip(`netns add ${name}`)
  await ip(`link add ${name} up type veth peer name eth0 netns ${name}`)
  await ip(`route add ${address}/32 dev ${name} src ${HOST}`)
  await ip(`-n ${name} link set lo up`)
  await ip(`-n ${name} link set eth0 up`)
  await ip(`-n ${name} address add ${address}/32 dev eth0`)
  await ip(`-n ${name} route add default via ${HOST} dev eth0 onlink`)
  return name
}
