/**
 * A fake API server with an operator, where the test plays Kubernetes' controllers and a backup
 * tool.
 */
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { isOwnedBy, type KubernetesObject } from '../../src/api/kubernetes-object.ts'
import type { TestnetStatus } from '../../src/api/testnet-status.ts'
import { readClaimTemplates } from '../../src/objects/disk-claims.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { setStatus, TESTNET } from '../hub/hub-fixture.ts'
import { startRole } from './role-fixture.ts'

export const CORE = '/api/v1/namespaces/default'
const CLAIMS = `${CORE}/persistentvolumeclaims`
export const SETS = '/apis/apps/v1/namespaces/default/statefulsets'

/** A server, and a function that replaces its operator by one of that role and image. */
export async function startCluster(context: TestContext) {
  const server = await FakeApiServer.start()
  let stop: (() => Promise<void>) | undefined
  context.after(async () => {
    await stop?.()
    await server.stop()
  })
  const halt = async (): Promise<void> => {
    await stop?.()
    stop = undefined
  }
  const operate = async (role: string, image: string): Promise<void> => {
    await halt()
    stop = await startRole(server, role, image)
  }
  return { server, operate, halt }
}

export async function found(server: FakeApiServer, path: string): Promise<KubernetesObject> {
  await until(path, () => server.get(path) !== undefined, { explain: () => statusText(server) })
  return server.get(path) ?? assert.fail()
}

export function statusOf(server: FakeApiServer): TestnetStatus {
  return server.get(TESTNET)?.['status'] ?? {}
}

export function statusText(server: FakeApiServer): string {
  return JSON.stringify(statusOf(server))
}

/** The addresses of the objects of one kind. */
export function pathsOf(server: FakeApiServer, kind: string): readonly string[] {
  return [...server.objects]
    .flatMap(([path, object]) => (object.kind === kind ? [path] : []))
    .sort()
}

/** Gives a StatefulSet its claims and says that its pods are ready. */
export async function runSet(server: FakeApiServer, name: string): Promise<void> {
  const set = await found(server, `${SETS}/${name}`)
  const { replicas, selector } = set['spec'] as {
    readonly replicas: number
    readonly selector: { readonly matchLabels: Readonly<Record<string, string>> }
  }
  for (let ordinal = 0; ordinal < replicas; ordinal++) {
    const claim = `${readClaimTemplates(set)[0]?.metadata.name}-${name}-${ordinal}`
    server.put(`${CLAIMS}/${claim}`, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: claim, namespace: 'default', labels: selector.matchLabels },
      spec: { volumeName: claim, resources: { requests: { storage: '10Gi' } } },
    })
  }
  const counts = { replicas, updatedReplicas: replicas, readyReplicas: replicas }
  setStatus(server, `${SETS}/${name}`, counts)
}

/** Deletes an object and all that it owns. */
export function deleteWithDependents(server: FakeApiServer, path: string): void {
  const object = server.get(path)
  server.remove(path)
  if (object !== undefined) collectDependents(server, object)
}

/** Deletes what an object owned, as the garbage collector does. */
export function collectDependents(server: FakeApiServer, owner: KubernetesObject): void {
  for (const [path, object] of server.objects) {
    if (isOwnedBy(object, owner.metadata)) deleteWithDependents(server, path)
  }
}

/** Creates objects anew as Velero does: without their UIDs, owners and status, the Testnet last. */
export function restoreObjects(objects: ReadonlyMap<string, KubernetesObject>, to: FakeApiServer) {
  const sorted = [...objects].sort(
    ([one], [other]) => Number(one === TESTNET) - Number(other === TESTNET),
  )
  for (const [path, { status: _status, metadata, ...rest }] of sorted) {
    if (rest.kind === 'Event') continue
    const { uid, ownerReferences: _owners, ...kept } = metadata
    const fresh = { uid: `copy-of-${uid}`, creationTimestamp: new Date().toISOString() }
    to.put(path, { ...rest, metadata: { ...kept, ...fresh } })
  }
}
