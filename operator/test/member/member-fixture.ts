import type { TestContext } from 'node:test'
import { pino } from 'pino'
import { Shard } from '../../src/api/index.ts'
import { exampleShardSpec } from '../../src/api/rules.ts'
import { MANAGED_SELECTOR } from '../../src/client/cluster-session.ts'
import { RESOURCES } from '../../src/client/resource.ts'
import { createMemberControllers } from '../../src/member/member-role.ts'
import { LABEL, MANAGED_BY, TESTNET_UID } from '../../src/objects/labels.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { createSession } from '../client/session-fixture.ts'

export const NAME = 'demo-g1-shard-0'
export const SHARD = `/apis/shardnet.dev/v1alpha1/namespaces/default/shards/${NAME}`
export const SECRET = `/api/v1/namespaces/default/secrets/${NAME}-keys`
export const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** A member at work on one Shard, whose keys are there. */
export async function startMember(context: TestContext, more: object = {}) {
  const server = await FakeApiServer.start()
  const spec = exampleShardSpec(more)
  const { apiVersion, kind } = RESOURCES.shards
  Shard.parse({ apiVersion, kind, metadata: { name: NAME }, spec })
  const labels = { 'app.kubernetes.io/managed-by': MANAGED_BY, [LABEL.testnet]: 'demo' }
  const creationTimestamp = new Date().toISOString()
  const metadata = { name: NAME, namespace: 'default', uid: 'one', labels, creationTimestamp }
  const ownerReferences = [{ apiVersion, kind: 'Testnet', name: 'demo', uid: 'demo' }]
  server.put(SHARD, {
    apiVersion,
    kind,
    metadata: {
      ...metadata,
      annotations: { [TESTNET_UID]: 'demo' },
      ownerReferences,
      generation: 1,
    },
    spec,
  })
  server.put(SECRET, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: `${NAME}-keys`, namespace: 'default', uid: 'keys' },
    data: { secret: base64('secret'), activations: base64('open') },
  })
  const { session, metrics, events } = createSession(server)
  const logger = pino({ level: 'silent' })
  const shards = session.follow(RESOURCES.shards, { labelSelector: MANAGED_SELECTOR })
  const shared = { session, metrics, events, logger, workers: 2, defaultImage: 'image' }
  const roles = createMemberControllers(shared, shards)
  context.after(async () => {
    await Promise.all(roles.map((role) => role.stop()))
    await session.stop()
    await server.stop()
  })
  session.start()
  await session.synced()
  for (const role of roles) role.begin()
  return server
}
