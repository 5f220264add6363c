/**
 * Plays a backup tool. It treats objects as Velero does, and copies the folders of their volumes.
 */
import { dirname, join } from 'node:path'
import { mustCapture } from '../../cluster/process/capture.ts'
import type { PodFixture } from '../pods/pod-fixture.ts'

interface KubernetesObject {
  readonly kind: string
  readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> }
  readonly [field: string]: unknown
}

/** Velero's order: some kinds of Kubernetes first, and the others by name. */
const KINDS =
  'pvc,secrets,configmaps,services,controllerrevisions,networkpolicies,pdb,shards,statefulsets,testnets'

/** Reads all objects of the testnet `demo` that a backup has. */
export async function backUp(fixture: PodFixture): Promise<readonly KubernetesObject[]> {
  const { items } = JSON.parse(
    await fixture.kubectl('get', KINDS, '-o=json', '--show-managed-fields'),
  ) as {
    readonly items: readonly KubernetesObject[]
  }
  return items
    .filter(
      ({ kind, metadata }) =>
        kind === 'Testnet' || metadata.labels?.['shardnet.dev/testnet'] === 'demo',
    )
    .filter(({ metadata }) => metadata.labels?.['velero.io/exclude-from-backup'] !== 'true')
}

/** Creates objects anew in a fixture's namespace, without their UIDs, owners and status. */
export async function restore(to: PodFixture, objects: readonly KubernetesObject[]): Promise<void> {
  const items = []
  for (const object of objects) {
    const copy = anew(object)
    const spec = object['spec'] as Readonly<Record<string, unknown>>
    if (object.kind === 'PersistentVolumeClaim') {
      const volume = await copyVolume(to, String(spec['volumeName']))
      const { annotations: _binding, ...metadata } = copy.metadata
      items.push(volume, { ...copy, metadata, spec: { ...spec, volumeName: volume.metadata.name } })
    } else if (object.kind === 'Service' && spec['clusterIP'] !== 'None') {
      items.push({ ...copy, spec: { ...spec, clusterIP: undefined, clusterIPs: undefined } })
    } else items.push(copy)
  }
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
  await to.cluster.mustRun('kubectl', ['-n', to.namespace, 'create', '-f', '-'], list)
}

function anew({ status: _status, metadata, ...rest }: KubernetesObject) {
  const dropped = new Set([
    'uid',
    'resourceVersion',
    'generation',
    'creationTimestamp',
    'ownerReferences',
    'namespace',
  ])
  const kept = Object.entries(metadata).filter(([field]) => !dropped.has(field))
  return { ...rest, metadata: Object.fromEntries(kept) as Record<string, unknown> }
}

async function copyVolume(fixture: PodFixture, original: string) {
  const { spec } = JSON.parse(await fixture.kubectl('get', 'pv', original, '-o=json')) as {
    readonly spec: {
      readonly local: { readonly path: string }
      readonly claimRef: { readonly name: string }
    }
  }
  const name = `copy-of-${original}`
  const path = join(dirname(spec.local.path), name)
  await mustCapture('cp', ['-a', spec.local.path, path])
  const claimRef = { name: spec.claimRef.name, namespace: fixture.namespace }
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: { ...spec, local: { path }, claimRef },
  }
}
