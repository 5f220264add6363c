import { spawn } from 'node:child_process'
import { createReadStream, openSync, readFileSync } from 'node:fs'
import { mkdir, rename, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:https'
import { join } from 'node:path'
import type { Cluster } from '../../cluster/cluster.ts'
import { NAMESPACE } from '../../operator/install.ts'
import { processUse, type ProcessUse } from '../process-use.ts'
import { addressOfGenerator, ensurePodNetwork, HOST, PORTS, RPC_NODE } from './network.ts'

const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`
const SELECTOR = encodeURIComponent('app.kubernetes.io/component in (load,rpc)')

interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> }
  readonly spec: {
    readonly nodeName?: string
    readonly containers: readonly [
      {
        readonly name: string
        readonly image: string
        readonly args: readonly string[]
        readonly env: readonly { readonly name: string; readonly value: string }[]
        readonly readinessProbe: { readonly httpGet: { readonly path: string } }
      },
    ]
  }
}

/** The process of a pod. */
interface Running {
  readonly pod: Pod
  readonly address: string
  readonly pid: number
  readonly startedAt: string
  use: ProcessUse
  exitCode: number | null
  /** Its state as it was last reported. */
  reported: string
}

/**
 * Plays the kubelet for the pods of load generators and of the RPC node. It runs their programs as
 * the pods' specs say, probes them, reports their status, and serves their logs to the API server.
 */
export class Kubelet {
  readonly running = new Map<string, Running>()
  readonly #cluster: Cluster
  readonly #application: string
  readonly #server: Server

  /** @param application the folder with the files of the image. */
  constructor(cluster: Cluster, application: string) {
    this.#cluster = cluster
    this.#application = application
    const read = (file: string) => readFileSync(join(cluster.folder, 'certificates', file))
    const credentials = { key: read('apiserver.key'), cert: read('apiserver.crt') }
    this.#server = createServer(credentials, ({ url = '' }, response) => {
      const [, , , pod = ''] = url.split('/')
      createReadStream(cluster.processes.logOf(pod))
        .on('error', () => response.destroy())
        .pipe(response)
    }).listen(PORTS.kubelet, HOST)
  }

  get hasOnlyRpcNode(): boolean {
    return this.running
      .values()
      .every((each) => each.address === RPC_NODE || each.exitCode !== null)
  }

  /** Starts the pods that are new, and reports what has changed. Call it every second. */
  async sync(): Promise<void> {
    const pods = await this.#cluster.api.list<Pod>(
      `${PODS}?resourceVersion=0&labelSelector=${SELECTOR}`,
    )
    for (const pod of pods)
      if (pod.spec.nodeName !== undefined && !this.running.has(pod.metadata.name))
        await this.#start(pod)
    await Promise.all(this.running.values().map((each) => this.#report(each)))
  }

  close(): void {
    this.#server.close()
  }

  async #start(pod: Pod): Promise<void> {
    const { name, labels } = pod.metadata
    const [{ args, env }] = pod.spec.containers
    const index = labels['batch.kubernetes.io/job-completion-index']
    const address = index === undefined ? RPC_NODE : addressOfGenerator(Number(index))
    const folder = join(this.#cluster.folder, name)
    await mkdir(folder)
    const words = args.map((word) => word.replace(/^\/data\b/, folder))
    const inside = `--net=/run/netns/${await ensurePodNetwork(address)}`
    const log = openSync(this.#cluster.processes.logOf(name), 'a')
    const variables = Object.fromEntries(env.map((each) => [each.name, each.value]))
    const child = spawn('nsenter', [inside, process.execPath, ...words], {
      cwd: this.#application,
      env: { PATH: process.env['PATH'], ...variables, TMPDIR: folder, JOB_COMPLETION_INDEX: index },
      stdio: ['ignore', log, log],
    })
    const startedAt = new Date().toISOString()
    const { pid = 0 } = child
    const use = { cpuSeconds: 0, residentBytesMax: 0 }
    const running: Running = { pod, address, pid, startedAt, use, exitCode: null, reported: '' }
    child.once('exit', (code) => (running.exitCode = code ?? 128)).unref()
    this.running.set(name, running)
  }

  async #report(running: Running): Promise<void> {
    const { pod, address, startedAt, exitCode } = running
    const [{ name, image, readinessProbe }] = pod.spec.containers
    if (exitCode === null) running.use = measure(running)
    const url = `http://${address}:${PORTS.http}${readinessProbe.httpGet.path}`
    const ready = exitCode === null && (await answers(url))
    const phase = exitCode === null ? 'Running' : exitCode === 0 ? 'Succeeded' : 'Failed'
    if (running.reported === `${phase} ${ready}`) return
    running.reported = `${phase} ${ready}`
    const now = new Date().toISOString()
    const state =
      exitCode === null
        ? { running: { startedAt } }
        : { terminated: { exitCode, startedAt, finishedAt: now } }
    const conditions = [
      { type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: now },
    ]
    const containerStatuses = [{ name, image, ready, restartCount: 0, state }]
    await this.#cluster.api.must({
      method: 'PATCH',
      path: `${PODS}/${pod.metadata.name}/status`,
      contentType: 'application/merge-patch+json',
      body: { status: { phase, podIP: address, conditions, containerStatuses } },
    })
  }
}

/** A process that has just ended keeps its last figures. */
function measure({ pid, use }: Running): ProcessUse {
  try {
    const now = processUse(pid)
    return now.residentBytesMax > 0 ? now : use
  } catch {
    return use
  }
}

function answers(url: string): Promise<boolean> {
  return fetch(url, { signal: AbortSignal.timeout(10_000) }).then(
    async (response) => (await response.text()) !== undefined && response.ok,
    () => false,
  )
}

/** Writes a file at once, as a kubelet does with the key of a mounted ConfigMap. */
export async function mountFile(folder: string, name: string, content: Buffer | string) {
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, '.new'), content)
  await rename(join(folder, '.new'), join(folder, name))
}
