import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { pino } from 'pino'
import { until } from '@shardnet/node/until'
import type { RpcNodeReport } from '@shardnet/rpc-node/description'
import { MANAGED_SELECTOR } from '../../src/client/cluster-session.ts'
import { HubRole } from '../../src/hub/hub-role.ts'
import type { OperatorMetrics } from '../../src/client/operator-metrics.ts'
import { RESOURCES } from '../../src/client/resource.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { createSession } from '../client/session-fixture.ts'

export const OWN = '/apis/shardnet.dev/v1alpha1/namespaces/default'
export const TESTNET = `${OWN}/testnets/demo`
export const MAPS = '/api/v1/namespaces/default/configmaps'
export const GENESIS = `${MAPS}/demo-g1-genesis-0`
export const BOOK = `${MAPS}/demo-g1-peers`
export const POLICY = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/demo-g1'
export const CLUSTERS = ['east', 'west'] as const

export interface HubServers {
  readonly hub: FakeApiServer
  readonly east: FakeApiServer
  readonly west: FakeApiServer
}

interface HubSettings {
  /** Of the Testnet, beside what all have. */
  readonly spec?: object
  /** Cluster of a testnet that is in one alone: its network has no address books. */
  readonly only?: keyof HubServers
  /** Its shards there, where these are not both. */
  readonly onlyShards?: readonly number[]
  readonly addressOf?: (pod: string) => string
  readonly otherChains?: boolean
  readonly ownProfiles?: boolean
  readonly programs?: boolean
  readonly metrics?: OperatorMetrics
  /** What is done before the hub begins. */
  readonly prepare?: (servers: HubServers) => void
}

/** A hub at work on a Testnet of two shards, one in each of two other clusters. */
export async function startHub(context: TestContext, settings: HubSettings = {}) {
  const [hub, east, west] = await Promise.all([0, 1, 2].map(() => FakeApiServer.start()))
  assert.ok(hub !== undefined && east !== undefined && west !== undefined)
  joinCluster(hub, 'east', east)
  joinCluster(hub, 'west', west)
  hub.put(TESTNET, testnet('one', settings.spec))
  settings.prepare?.({ hub, east, west })
  const cacheFolder = await mkdtemp(join(tmpdir(), 'shardnet-hub-'))
  const {
    session,
    sessionOptions: sessions,
    metrics,
    events,
  } = createSession(hub, settings.metrics)
  const shards = session.follow(RESOURCES.shards, { labelSelector: MANAGED_SELECTOR })
  const logger = pino({ level: 'silent' })
  const role = new HubRole(
    {
      session,
      metrics,
      events,
      logger,
      workers: 2,
      defaultImage: 'image',
      cacheFolder,
      sessions,
      addressOf: settings.addressOf,
      otherChains: settings.otherChains ?? false,
      programs: settings.programs ?? false,
      ownProfiles: settings.ownProfiles ?? false,
    },
    shards,
  )
  context.after(async () => {
    await role.stop()
    await session.stop()
    for (const server of [hub, east, west]) await server.stop()
    await rm(cacheFolder, { recursive: true })
  })
  session.start()
  await session.synced()
  role.begin()
  const servers = { hub, east, west }
  const isThere = (): boolean =>
    settings.only === undefined
      ? [east, west].every((server) => server.get(BOOK) !== undefined)
      : (settings.onlyShards ?? [0, 1]).every(
          (shard) =>
            servers[settings.only ?? 'east'].get(`${OWN}/shards/demo-g1-shard-${shard}`) !==
            undefined,
        )
  await until('the network', isThere)
  return servers
}

function testnet(uid: string, more: object = {}): KubernetesObject {
  const { apiVersion, kind } = RESOURCES.testnets
  const spec = {
    shards: 2,
    validatorsPerShard: 4,
    genesis: { seed: 'demo', accountsPerShard: 10 },
    placement: { clusters: CLUSTERS.map((name) => ({ name })) },
    ...more,
  }
  const creationTimestamp = new Date().toISOString()
  const metadata = { name: 'demo', namespace: 'default', uid, creationTimestamp, generation: 1 }
  return { apiVersion, kind, metadata, spec }
}

/** An HTTP server that gives a test's report in place of an RPC node; with null it fails. */
export async function playRpcNode(context: TestContext, report: RpcNodeReport | null) {
  const played = { report, addressOf: () => `127.0.0.1:${(server.address() as AddressInfo).port}` }
  const server = createServer((request, response) => {
    if (played.report === null || request.url !== '/api/report') request.socket.destroy()
    else response.end(JSON.stringify(played.report))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  server.unref()
  context.after(() => server.closeAllConnections())
  return played
}

/** Makes a server answer `/version`. */
function answerVersion(server: FakeApiServer): void {
  const body = { major: '1', minor: '36', gitVersion: 'v1.36.1' }
  server.interfere = (_method, path) => (path === '/version' ? { status: 200, body } : null)
}

/** A Cluster object, and the Secret with the way to it as that user. */
export function joinCluster(
  hub: FakeApiServer,
  name: string,
  member: FakeApiServer,
  user?: object,
): void {
  answerVersion(member)
  hub.put(`/api/v1/namespaces/default/secrets/${name}`, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: 'default', uid: name },
    data: { kubeconfig: Buffer.from(member.kubeconfig(user)).toString('base64') },
  })
  hub.put(`${OWN}/clusters/${name}`, {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name, namespace: 'default', uid: name, generation: 1 },
    spec: { kubeconfigSecret: { name } },
  })
}

/** What somebody else, such as a member, says of an object. */
export function setStatus(server: FakeApiServer, path: string, status: object): void {
  const object = server.get(path)
  assert.ok(object !== undefined, `${path} is there`)
  server.put(path, { ...object, status })
}

/** Conditions of a Shard whose validators have long been ready. */
export function trueConditions(...types: readonly string[]) {
  return types.map((type) => ({
    type,
    status: 'True',
    reason: 'AllValidatorsReady',
    message: '',
    observedGeneration: 1,
    lastTransitionTime: '2026-01-01T00:00:00Z',
  }))
}
