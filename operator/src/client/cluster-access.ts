import { type Cluster, KubeConfig, PortForward } from '@kubernetes/client-node'
import { existsSync, readFileSync } from 'node:fs'
import { Agent as HttpAgent, type OutgoingHttpHeaders } from 'node:http'
import { Agent, type AgentOptions, type RequestOptions } from 'node:https'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'yaml'
import { findKubeconfigViolation } from '../plan/kubernetes/kubeconfig-refusal.ts'
import { errorMessage } from '../common/error-message.ts'
import { loadKubeconfigs } from './kubeconfig-files.ts'

/** The HTTP options of one request to an API server, with the current certificates and tokens. */
export type AccessOptions = Omit<RequestOptions, 'headers'> & {
  readonly headers?: OutgoingHttpHeaders
}

/** The address of one API server, and a function that gives its current certificates and tokens. */
export interface ClusterAccess {
  readonly server: string
  readonly requestOptions: (pool?: ConnectionPool) => Promise<AccessOptions>
}

/**
 * The error for a kubeconfig that does not say how to reach an API server. Its message is one
 * sentence for users.
 */
class AccessError extends Error {
  override readonly name = 'AccessError'
}

/**
 * The most connections of each pool. A watch holds its connection for minutes, and each namespace
 * needs one for each kind, so under a limit they would wait for each other and starve all calls.
 */
const CONNECTIONS_MAX = { calls: 32, watches: Infinity } as const
type ConnectionPool = keyof typeof CONNECTIONS_MAX

/**
 * A counter that gives each loaded kubeconfig access a unique user name, by which the Kubernetes
 * client caches credentials.
 */
let accesses = 0

/**
 * Creates the access to an API server from the current context of an untrusted kubeconfig from a
 * Secret, which may neither run programs nor name files.
 * @throws {AccessError}
 */
export function parseKubeconfigAccess(text: string): ClusterAccess {
  const config = new KubeConfig()
  try {
    const parsed: unknown = parse(text)
    const refusal = findKubeconfigViolation(parsed)
    if (refusal !== null) throw new AccessError(refusal)
    // Loads the checked value, not the text, in which another YAML parser may find other fields.
    config.loadFromString(JSON.stringify(parsed))
  } catch (error) {
    if (error instanceof AccessError) throw error
    throw new AccessError(`The kubeconfig cannot be read: ${errorMessage(error)}`, { cause: error })
  }
  return createAccess(config)
}

/** A cluster and a namespace, chosen as kubectl's flags of these names choose them. */
export interface ClusterChoice {
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
  readonly namespace?: string | undefined
}

function loadOwnConfig({ kubeconfig, context }: ClusterChoice): KubeConfig {
  if (kubeconfig !== undefined && !existsSync(kubeconfig))
    throw new AccessError(`--kubeconfig: expected a file, got ${kubeconfig}`)
  const home = join(homedir(), '.kube', 'config')
  const files = kubeconfig ?? (process.env['KUBECONFIG'] || (existsSync(home) ? home : null))
  if (files === null && (context !== undefined || !isInCluster()))
    throw new AccessError(
      `No cluster is known: ${home} does not exist. Name a file by --kubeconfig or KUBECONFIG.`,
    )
  try {
    if (files !== null) return loadKubeconfigs(files)
    const config = new KubeConfig()
    config.loadFromCluster()
    return config
  } catch (error) {
    throw new AccessError(`No kubeconfig can be read: ${errorMessage(error)}`, { cause: error })
  }
}

/**
 * A context of the kubeconfig of this machine, with the settings that another program needs to
 * reach the same API server.
 */
export interface ContextAccess {
  readonly context: string
  /** The chosen namespace, else that of the context, else `default`. */
  readonly namespace: string
  readonly access: ClusterAccess
  /** The API server's CA certificate as PEM in base64; null where the kubeconfig names none. */
  readonly certificateAuthority: string | null
  readonly tlsServerName: string | null
  readonly portForward: PortForward
}

/**
 * Loads this process's access to a cluster: from the chosen file, else `KUBECONFIG`, else
 * `~/.kube/config`, else the service account of its pod.
 * @throws {AccessError}
 */
export function loadKubeContextAccess(choice: ClusterChoice = {}): ContextAccess {
  const config = loadOwnConfig(choice)
  const names = config.getContexts().map(({ name }) => name)
  const { context = config.getCurrentContext() } = choice
  if (choice.context !== undefined && !names.includes(context)) {
    const there = names.length === 0 ? 'it has none' : `it has ${names.join(', ')}`
    throw new AccessError(`The kubeconfig has no context "${context}": ${there}.`)
  }
  config.setCurrentContext(context)
  const access = createAccess(config)
  const cluster = config.getCurrentCluster()
  return {
    context,
    namespace: choice.namespace || config.getContextObject(context)?.namespace || 'default',
    access,
    certificateAuthority: readAuthority(cluster),
    tlsServerName: cluster?.tlsServerName ?? null,
    portForward: new PortForward(config),
  }
}

function readAuthority(cluster: ReturnType<KubeConfig['getCurrentCluster']>): string | null {
  if (cluster?.caData !== undefined) return cluster.caData
  if (cluster?.caFile === undefined) return null
  return readFileSync(cluster.caFile).toString('base64')
}

/** Whether this process runs in a pod. */
export function isInCluster(): boolean {
  return process.env['KUBERNETES_SERVICE_HOST'] !== undefined
}

function createAccess(config: KubeConfig): ClusterAccess {
  const cluster = config.getCurrentCluster()
  const user = config.getCurrentUser()
  if (cluster === null || user === null) {
    throw new AccessError(
      `The kubeconfig has no usable context "${config.getCurrentContext()}": set current-context.`,
    )
  }
  accesses += 1
  config.users = [{ ...user, name: `${user.name}#${accesses}` }]
  config.contexts = config.contexts.map((context) =>
    context.name === config.getCurrentContext()
      ? { ...context, user: `${user.name}#${accesses}` }
      : context,
  )
  const agents = {
    calls: new AgentCache(cluster, CONNECTIONS_MAX.calls),
    watches: new AgentCache(cluster, CONNECTIONS_MAX.watches),
  }
  return {
    server: cluster.server.replace(/\/+$/, ''),
    async requestOptions(pool = 'calls') {
      const headers: OutgoingHttpHeaders = {}
      const options: RequestOptions = { headers }
      await config.applyToHTTPSOptions(options)
      return { ...options, headers, agent: agents[pool].agentFor(options) }
    },
  }
}

/** Reuses one keep-alive HTTP agent, and replaces it when the TLS credentials change. */
class AgentCache {
  readonly #isPlain: boolean
  readonly #isProxied: boolean
  readonly #maxSockets: number
  #agent: Agent | HttpAgent | null = null
  #madeFor = ''

  constructor({ server, proxyUrl }: Cluster, maxSockets: number) {
    this.#isPlain = server.startsWith('http:')
    this.#isProxied = proxyUrl !== undefined
    this.#maxSockets = maxSockets
  }

  agentFor(options: RequestOptions): RequestOptions['agent'] {
    if (this.#isProxied) return options.agent
    const { ca, cert, key, rejectUnauthorized, servername } = options
    const madeFor = JSON.stringify([ca, cert, key, rejectUnauthorized, servername])
    if (this.#agent === null || madeFor !== this.#madeFor) {
      const shared = { keepAlive: true, maxSockets: this.#maxSockets, scheduling: 'lifo' } as const
      this.#agent?.destroy()
      this.#agent = this.#isPlain
        ? new HttpAgent(shared)
        : new Agent({
            ...shared,
            ...pickTlsOptions({ ca, cert, key, rejectUnauthorized, servername }),
          })
      this.#madeFor = madeFor
    }
    return this.#agent
  }
}

function pickTlsOptions(options: Readonly<Record<string, unknown>>): AgentOptions {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined))
}
