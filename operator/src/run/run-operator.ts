/**
 * The operator's process. It checks the API server's version and that Shards can be listed, and
 * creates the hub role, the member role or both. It fills its caches before it waits for the lease,
 * so a replica that stands by is ready to take over. Controllers begin only in the leader, and a
 * leader that loses the lease stops and does not try to get it back. `main.ts` and
 * `shardnet operator` come here through `start-operator.ts`, with the settings of
 * `operator-config.ts`, and `health-server.ts` serves the probes and metrics.
 */
import { randomUUID } from 'node:crypto'
import type { V1Pod } from '@kubernetes/client-node'
import { logWaits } from '@shardnet/node/waits'
import type { Logger } from 'pino'
import type { OperatorConfig } from './operator-config.ts'
import { errorMessage } from '../common/error-message.ts'
import { isApiError } from '../client/api-error.ts'
import type { ClusterAccess } from '../client/cluster-access.ts'
import { ClusterSession, MANAGED_SELECTOR, type SessionOptions } from '../client/cluster-session.ts'
import { EventRecorder } from '../client/event-recorder.ts'
import { HealthServer } from './health-server.ts'
import { HubRole } from '../hub/hub-role.ts'
import { Lease, leaseTiming } from '../client/lease.ts'
import { createMemberControllers } from '../member/member-role.ts'
import { OperatorMetrics } from '../client/operator-metrics.ts'
import { collectionPath, RESOURCES } from '../client/resource.ts'
import type { Role } from '../client/role.ts'
import { buildStatusRefusedEvent } from '../client/refusal-events.ts'
import { checkServerVersion } from '../client/server-version.ts'

export interface OperatorOptions {
  readonly config: OperatorConfig
  readonly access: ClusterAccess
  readonly logger: Logger
  /** Resolves, with the reason, when the operator should stop. */
  readonly stopped: Promise<string>
}

/**
 * The error for a cluster in which the operator cannot start. Its message is one sentence for the
 * user.
 */
class OperatorError extends Error {
  override readonly name = 'OperatorError'
}

/** The time without any watch event after which the liveness probe fails. */
const WATCH_AGE_MS_MAX = 900_000
const LAST_WRITES_MS = 5_000
/** The time for which a starting operator retries an API server with transient errors. */
const ANSWER_MS_MAX = 60_000
const ANSWER_PAUSE_MS = 250

/**
 * Runs an operator until it is stopped or loses its lease. Informers start before the election, so
 * that a standby replica can take over at once.
 * @throws {OperatorError} when the cluster is too old or lacks the CRDs.
 */
export async function runOperator(options: OperatorOptions): Promise<void> {
  const { config, access, logger, stopped } = options
  const metrics = new OperatorMetrics()
  const identity = `${config.identity}_${randomUUID()}`
  let isLeading = false
  const mayWrite = (): boolean => isLeading && lease.isHeld
  const sessionOptions: Omit<SessionOptions, 'access' | 'namespaces'> = {
    metrics,
    mayWrite,
    onError: (what, error) => logger.warn({ reason: error.reason }, `${what}: ${error.message}`),
  }
  const session = new ClusterSession({
    ...sessionOptions,
    access,
    namespaces: resolveNamespaces(config),
  })
  if (!(await waitForKinds(session, stopped, logger))) return
  const lease = new Lease({
    client: session.client,
    namespace: config.namespace ?? 'default',
    name: config.lease,
    identity,
    onError: (error) =>
      logger.warn(`the lease could not be read or written: ${errorMessage(error)}`),
    timing: leaseTiming(config.leaseSeconds),
  })
  const roles = createOperatorRoles({
    config: { ...config, image: config.image || (await fetchOwnImage(session, config)) },
    session,
    metrics,
    identity,
    logger,
    mayWrite,
    sessionOptions,
  })
  session.start()
  const server = await HealthServer.start(config.httpPort, {
    // An unreachable member is not checked here: a restart would not bring it back, and would stop
    // the work in other clusters.
    notLive: () =>
      session.oldestWatchMs > WATCH_AGE_MS_MAX
        ? 'the watches on the API server receive no events'
        : null,
    notReady: () => whyNotReady(session, lease),
    metrics: () => metrics.render(mayWrite()),
  })
  const namespaces = session.namespaces ?? 'all'
  logger.info({ identity, port: server.port, server: access.server, namespaces }, 'started')
  using _ = logWaits(logger, () => (isLeading ? null : whyNotLeading(session, lease)))
  const lost = new Promise<string>((resolve) => {
    const lead = async (): Promise<void> => {
      await session.synced()
      await lease.acquire(() => resolve('the lease was lost'))
      isLeading = true
      logger.info({ identity }, 'leading')
      for (const role of roles) role.begin()
    }
    void lead()
  })
  const reason = await Promise.race([stopped, lost])
  logger.info({ reason }, 'stopping')
  await Promise.race([
    Promise.all(roles.map((role) => role.stop())),
    new Promise((resolve) => setTimeout(resolve, LAST_WRITES_MS).unref()),
  ])
  isLeading = false
  await lease.release()
  await Promise.all([session.stop(), server.stop()])
}

/** A rollout stops an old replica once a new one is ready, so that one must be able to lead. */
function whyNotReady({ isSynced }: ClusterSession, { holder }: Lease): string | null {
  if (!isSynced) return 'the initial lists of objects are not complete'
  if (holder === null) return 'the lease could not be read yet'
  return null
}

/** The reason why this replica is not the leader, as a clause for the log. */
function whyNotLeading({ unlistedKinds }: ClusterSession, { holder }: Lease): string {
  if (unlistedKinds.length > 0)
    return `the API server has yet to list every ${unlistedKinds.join(', ')}; that needs the CRDs and the chart’s roles`
  return holder
    ? `this replica stands by, and ${holder} has the lease`
    : 'the lease cannot be taken'
}

interface RolesContext {
  readonly config: OperatorConfig
  readonly session: ClusterSession
  readonly metrics: OperatorMetrics
  readonly identity: string
  readonly logger: Logger
  readonly mayWrite: () => boolean
  readonly sessionOptions: Omit<SessionOptions, 'access' | 'namespaces'>
}

/** Creates the hub role, the member role or both, as configured, on one session. */
export function createOperatorRoles(context: RolesContext): readonly Role[] {
  const { config, session, metrics, identity, logger, mayWrite } = context
  const shards = session.follow(RESOURCES.shards, { labelSelector: MANAGED_SELECTOR })
  const events = new EventRecorder({
    client: session.client,
    reporter: 'operator',
    instance: identity,
    mayWrite,
    logger,
    onError: (error) => logger.warn(`an event could not be written: ${errorMessage(error)}`),
  })
  session.onStatusRefused((object, error) =>
    events.report({ ...object }, buildStatusRefusedEvent(error)),
  )
  const shared = {
    session,
    metrics,
    events,
    logger,
    workers: config.workers,
    defaultImage: config.image,
    otherChains: config.otherChains,
    ownProfiles: config.ownProfiles,
    programs: config.ownPrograms,
  }
  const { cacheFolder, role } = config
  const sessions = context.sessionOptions
  const hub = role === 'member' ? [] : [new HubRole({ ...shared, cacheFolder, sessions }, shards)]
  const member = role === 'hub' ? [] : createMemberControllers(shared, shards, role === 'both')
  return [...hub, ...member]
}

/**
 * The image of the operator's own container, or none outside a pod. Tools that move an installation
 * to a mirror rewrite the images of containers, and would miss a copy in a variable.
 */
async function fetchOwnImage({ client }: ClusterSession, config: OperatorConfig): Promise<string> {
  const { pod: name, namespace = 'default' } = config
  if (name === undefined) return ''
  const pod = await client.find<V1Pod>(RESOURCES.pods, { namespace, name })
  return pod?.spec?.containers.find((each) => each.name === 'operator')?.image ?? ''
}

/** The namespaces to watch; null means all. */
function resolveNamespaces({ namespaces }: OperatorConfig): readonly string[] | null {
  return namespaces.length === 0 ? null : namespaces
}

/**
 * Waits until the API server serves shardnet's kinds. Transient errors are retried, and others are
 * thrown at once. Returns false if the operator was asked to stop meanwhile.
 * @throws {OperatorError} when the server is too old, the CRDs are not installed, or nothing
 * useful is answered for a minute.
 */
async function waitForKinds(
  session: ClusterSession,
  stopped: Promise<string>,
  logger: Logger,
): Promise<boolean> {
  const endMs = performance.now() + ANSWER_MS_MAX
  for (let pauseMs = ANSWER_PAUSE_MS; ; pauseMs *= 2) {
    try {
      await checkKinds(session)
      return true
    } catch (error) {
      const cause = error instanceof OperatorError ? error.cause : error
      const isTransient = isApiError(cause) && cause.isTransient && cause.status !== 401
      if (!isTransient || performance.now() + pauseMs > endMs) throw error
      logger.warn({ retryMs: pauseMs }, `waiting for the API server: ${errorMessage(error)}`)
      const waited = new Promise<null>((resolve) => setTimeout(resolve, pauseMs, null))
      if ((await Promise.race([stopped, waited])) !== null) return false
    }
  }
}

/**
 * Checks the API server's version, and that Shards can be listed.
 * @throws {OperatorError} when the server is too old or none, the CRDs are not installed, or
 * nothing answers.
 */
async function checkKinds(session: ClusterSession): Promise<void> {
  const [namespace = null] = session.namespaces ?? []
  try {
    const problem = await checkServerVersion(session.client)
    if (problem !== null) throw new OperatorError(problem)
    const path = collectionPath(RESOURCES.shards, namespace)
    await session.client.request({ verb: 'list', path, query: { limit: '1' } })
  } catch (error) {
    if (isApiError(error, 404)) {
      throw new OperatorError(
        'The cluster lacks the CRDs of shardnet.dev/v1alpha1: install the chart shardnet-crds first.',
        { cause: error },
      )
    }
    if (isApiError(error)) throw new OperatorError(sentence(error.message), { cause: error })
    throw error
  }
}

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`
}
