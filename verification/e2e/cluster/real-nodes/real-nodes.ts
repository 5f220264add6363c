/**
 * Runs real Kubernetes nodes on this machine, for the suites whose pods have to run. It needs root,
 * but no virtual machine and no registry. Each node is a containerd, a kubelet and a kube-proxy
 * (`node-files.ts`) in a network namespace of its own, with its own control group for pods
 * (`control-groups.ts`). `load` imports images from archives.
 *
 * A further namespace connects the nodes (`network.ts`, `cni.ts`). The host's devices and routes
 * are left alone, so several clusters can use the same addresses (`addresses.ts`). The control
 * plane stays outside, and Unix sockets cross the border: `relay.ts` carries connections to the API
 * server, and `connect-proxy.ts` carries those that the API server opens to nodes and pods. So
 * `prepare` must run before the API server starts, and `join` after it. `startCluster` calls both.
 *
 * Small programs provide what a cluster gets from add-ons: `dns.ts` starts CoreDNS, `volumes.ts`
 * provides folders as volumes, and `policies.ts` enforces NetworkPolicies with the rules of
 * `policy-rules.ts`. `internet.ts` connects several clusters by public addresses, as if they were
 * in different clouds.
 *
 * Pods, mounts, control groups and namespaces outlive the processes that made them. `take-down.ts`
 * removes them by what the cluster's folder records, so it also works after a run that was killed.
 */

import { randomBytes } from 'node:crypto'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { until } from '@shardnet/node/until'
import { kubeconfigText } from '../api/kubeconfig.ts'
import { storageClassPath } from '../api/paths.ts'
import { isReady, type WithConditions } from '../api/readiness.ts'
import type { ControlPlane } from '../control-plane/control-plane.ts'
import { mustCapture } from '../process/capture.ts'
import type { Processes } from '../process/processes.ts'
import { LAN_ADDRESS, lanNames, type RealNode, realNodesOf } from './addresses.ts'
import { cniConfiguration } from './cni.ts'
import { killControlGroup, makeControlGroup } from './control-groups.ts'
import { dnsService, startDns } from './dns.ts'
import { apiAddressOf, guardMachine, machineAddressOf, type Site } from './internet.ts'
import { layNetwork } from './network.ts'
import {
  containerdConfiguration,
  containerdSocket,
  kubeletConfiguration,
  kubeProxyConfiguration,
} from './node-files.ts'
import { rememberKernelSettings } from './take-down.ts'
import { folderStorageClass } from './volume-plan.ts'

const FRONT_PORT = 6443
const START_MAX_MS = 180_000
/** The last line of containerd's CRI plugin before it answers; the socket may be open earlier. */
const RUNTIME_READY = 'Start streaming server'

export class RealNodes {
  readonly nodes: readonly RealNode[]
  /** Lines for the token file of the API server. */
  readonly users: readonly string[]
  /** File for the API server: by which way it reaches nodes. */
  readonly egress: string
  readonly prefix: string
  readonly #processes: Processes
  readonly #proxyToken: string
  readonly #site: Site | null

  /** @param site null for nodes that nobody reaches from another cluster. */
  constructor(count: number, processes: Processes, site: Site | null) {
    const secret = (): string => randomBytes(16).toString('hex')
    this.prefix = `sn${randomBytes(3).toString('hex')}`
    const tokens = Array.from({ length: count }, secret)
    this.nodes = realNodesOf(this.prefix, processes.folder, tokens)
    this.#processes = processes
    this.#proxyToken = secret()
    this.#site = site
    this.egress = join(processes.folder, 'egress.yaml')
    this.users = [
      ...this.nodes.map(({ token, name }) => `${token},system:node:${name},${name},system:nodes`),
      `${this.#proxyToken},system:kube-proxy,kube-proxy`,
    ]
  }

  /** Lays the network and opens the API server's way into it. */
  async prepare(): Promise<void> {
    const { folder } = this.#processes
    const socket = join(folder, 'connect.sock')
    await rememberKernelSettings(folder)
    await layNetwork(this.prefix, folder, this.nodes)
    if (this.#site !== null) await this.#connect(this.#site)
    await writeFile(this.egress, egressConfiguration(socket))
    // As on EKS, the API server calls pods from the address that it advertises.
    const from = this.#site === null ? [] : [apiAddressOf(this.#site)]
    this.#processes.start('connect-proxy', nodeProgram('connect-proxy.ts', socket, ...from), {
      networkNamespace: lanNames(this.prefix).namespace,
    })
  }

  /** Opens a second public entrance to the API server, by which it learns who calls: its URL. */
  openFront({ ports }: ControlPlane, site: Site): string {
    const words = [apiAddressOf(site), String(FRONT_PORT), String(ports.api)]
    const front = nodeProgram(
      'api-front.ts',
      join(this.#processes.folder, 'certificates'),
      ...words,
    )
    this.#processes.start('api-front', front, { networkNamespace: lanNames(this.prefix).namespace })
    return `https://${apiAddressOf(site)}:${FRONT_PORT}`
  }

  async #connect(site: Site): Promise<void> {
    await site.internet.connect(lanNames(this.prefix).namespace, apiAddressOf(site))
    for (const [index, { namespace }] of this.nodes.entries()) {
      await site.internet.connect(namespace, machineAddressOf(site, index))
      await guardMachine(namespace, site)
    }
  }

  /**
   * Starts the nodes and waits until all are ready. `pause` is the archive of the image that every
   * pod needs.
   */
  async join(tools: string, controlPlane: ControlPlane, pause: string): Promise<void> {
    const lan = { networkNamespace: lanNames(this.prefix).namespace }
    const { folder } = this.#processes
    const port = controlPlane.ports.api
    const socket = join(folder, 'api.sock')
    this.#processes.start('api-relay', nodeProgram('relay.ts', socket, `127.0.0.1:${port}`))
    const entrance = nodeProgram('relay.ts', `${LAN_ADDRESS}:${port}`, socket)
    this.#processes.start('api-entrance', entrance, lan)
    if (this.#site !== null) {
      const outside = nodeProgram('relay.ts', `${apiAddressOf(this.#site)}:${port}`, socket)
      this.#processes.start('api-outside', outside, lan)
    }
    await startDns(tools, this.#processes, this.#kubeconfig(controlPlane, 'dns'), lan)
    // Elsewhere the cloud says what disks there are.
    if (this.#site === null)
      await controlPlane.api.apply(storageClassPath(folderStorageClass), folderStorageClass)
    const volumes = nodeProgram('volumes.ts', controlPlane.kubeconfig, join(folder, 'volumes'))
    this.#processes.start('volumes', volumes)
    const policed = this.nodes.map(({ name, namespace }) => `${name}=${namespace}`)
    this.#processes.start(
      'policies',
      nodeProgram('policies.ts', controlPlane.kubeconfig, ...policed),
    )
    for (const object of dnsService) await controlPlane.api.apply(object.path, object.body)
    await Promise.all(this.nodes.map((node) => this.#start(node, tools, controlPlane)))
    await this.load(pause)
    for (const { name } of this.nodes) await this.#ready(name, controlPlane)
  }

  /** Puts an image into every node's containerd, under its own name and others. */
  async load(archive: string, names: Readonly<Record<string, string>> = {}): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.#loadInto(node, archive, names)))
  }

  /** As a loss of power: the node's pods are killed, and its kubelet tells nobody. */
  async crash(name: string): Promise<void> {
    this.#processes.signal(`kubelet-${name}`, 'SIGSTOP')
    for (const node of this.nodes) if (node.name === name) await killControlGroup(node.controlGroup)
  }

  /** After `crash`: the kubelet reports again, and restarts the pods. */
  resume(name: string): void {
    this.#processes.signal(`kubelet-${name}`, 'SIGCONT')
  }

  async #loadInto(
    node: RealNode,
    archive: string,
    names: Readonly<Record<string, string>>,
  ): Promise<void> {
    const images = ['--address', containerdSocket(node), '--namespace', 'k8s.io', 'images']
    await mustCapture('ctr', [...images, 'import', archive])
    for (const [alias, name] of Object.entries(names))
      await mustCapture('ctr', [...images, 'tag', name, alias])
  }

  async #start(node: RealNode, tools: string, controlPlane: ControlPlane): Promise<void> {
    const { folder, namespace: networkNamespace } = node
    const file = (name: string): string => join(folder, name)
    await mkdir(file('cni'), { recursive: true })
    await makeControlGroup(node.controlGroup)
    await writeFile(file('resolv.conf'), '')
    await writeFile(file('cni/pods.conflist'), JSON.stringify(cniConfiguration(node)))
    await writeFile(file('containerd.toml'), containerdConfiguration(node))
    await writeFile(file('kubelet.yaml'), kubeletConfiguration(node))
    const kubeconfig = this.#kubeconfig(controlPlane, node.name, node.token)
    await writeFile(file('kubelet.kubeconfig'), kubeconfig, { mode: 0o600 })
    const proxyAccess = this.#kubeconfig(controlPlane, 'kube-proxy', this.#proxyToken)
    await writeFile(file('kube-proxy.kubeconfig'), proxyAccess, { mode: 0o600 })
    const proxy = kubeProxyConfiguration(node, file('kube-proxy.kubeconfig'))
    await writeFile(file('kube-proxy.yaml'), proxy)

    const inside = { networkNamespace }
    const start = (name: string, command: readonly string[]): void =>
      void this.#processes.start(`${name}-${node.name}`, command, inside)
    start('containerd', ['containerd', '--config', file('containerd.toml')])
    // A kubelet that finds no runtime ends at once, and nothing here would start it again.
    await until(
      `containerd of ${node.name}`,
      async () => {
        await this.#processes.mustRun(`containerd-${node.name}`)
        const log = await readFile(this.#processes.logOf(`containerd-${node.name}`), 'utf8')
        return log.includes(RUNTIME_READY) && isAnswering(containerdSocket(node))
      },
      { withinMs: START_MAX_MS },
    )
    start('kubelet', [
      join(tools, 'kubelet'),
      `--config=${file('kubelet.yaml')}`,
      `--kubeconfig=${file('kubelet.kubeconfig')}`,
      `--hostname-override=${node.name}`,
      `--node-ip=${node.address}`,
      `--root-dir=${file('kubelet')}`,
      `--cert-dir=${file('certificates')}`,
      // Its cloud says what it is called outside, and when pods may come.
      ...(this.#site === null ? [] : ['--cloud-provider=external']),
    ])
    start('kube-proxy', [join(tools, 'kube-proxy'), `--config=${file('kube-proxy.yaml')}`])
  }

  async #ready(name: string, { api }: ControlPlane): Promise<void> {
    await until(
      `node ${name}`,
      async () => {
        await this.#processes.mustRun(`kubelet-${name}`)
        await this.#processes.mustRun(`kube-proxy-${name}`)
        await this.#processes.mustRun('policies')
        const { status, body } = await api.ask({ path: `/api/v1/nodes/${name}` })
        return status === 200 && isReady(body as WithConditions)
      },
      { withinMs: START_MAX_MS },
    )
  }

  /**
   * For programs inside the network of the nodes. The server's certificate is for its address
   * outside.
   */
  #kubeconfig({ access, ports }: ControlPlane, user: string, token = access.token): string {
    const inside = { ...access, url: `https://${LAN_ADDRESS}:${ports.api}`, token }
    return kubeconfigText(user, inside, '127.0.0.1')
  }
}

function nodeProgram(name: string, ...words: readonly string[]): readonly string[] {
  return [process.execPath, join(import.meta.dirname, name), ...words]
}

async function isAnswering(socket: string): Promise<boolean> {
  try {
    await mustCapture('ctr', ['--address', socket, 'version'])
    return true
  } catch {
    return false // It has not opened its socket yet; whether it still runs is asked elsewhere.
  }
}

function egressConfiguration(socket: string): string {
  return [
    'apiVersion: apiserver.k8s.io/v1beta1',
    'kind: EgressSelectorConfiguration',
    'egressSelections:',
    '  - name: cluster',
    '    connection:',
    '      proxyProtocol: HTTPConnect',
    '      transport:',
    '        uds:',
    `          udsName: ${socket}`,
    '',
  ].join('\n')
}
