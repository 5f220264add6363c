export const CLAIMS = '/api/v1/persistentvolumeclaims'
export const VOLUMES = '/api/v1/persistentvolumes'
export const CLASSES = '/apis/storage.k8s.io/v1/storageclasses'
/**
 * The default class of clusters with real nodes. A volume is made where the first pod that wants it
 * is to run.
 */
export const folderStorageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: {
    name: 'folders',
    annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
  },
  provisioner: 'shardnet.dev/folders',
  volumeBindingMode: 'WaitForFirstConsumer',
}
/** Whose disks folders stand in for: ours, and those of the clouds' drivers. */
const PROVISIONERS: ReadonlySet<string> = new Set([
  folderStorageClass.provisioner,
  'ebs.csi.aws.com',
  'pd.csi.storage.gke.io',
  'disk.csi.azure.com',
])
const SELECTED_NODE = 'volume.kubernetes.io/selected-node'

export interface Claim {
  readonly metadata: {
    readonly name: string
    readonly namespace: string
    readonly uid: string
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly spec: {
    readonly storageClassName?: string
    readonly volumeName?: string
    readonly accessModes: readonly string[]
    readonly resources: { readonly requests: Readonly<Record<string, string>> }
  }
}

export interface StorageClass {
  readonly metadata: { readonly name: string }
  readonly provisioner: string
}

export interface Volume {
  readonly metadata: { readonly name: string }
  readonly spec: {
    readonly storageClassName?: string
    readonly persistentVolumeReclaimPolicy?: string
  }
  readonly status?: { readonly phase?: string }
}

export interface VolumeAction {
  readonly name: string
  readonly path: string
  readonly body?: unknown
}

/** What is there of one cluster. */
export interface DisksFound {
  readonly classes: readonly StorageClass[]
  readonly claims: readonly Claim[]
  readonly volumes: readonly Volume[]
}

/** Volumes to make: one for each claim of our classes that has been given a node and no volume. */
export function claimPlan(found: DisksFound, folder: string): readonly VolumeAction[] {
  const made = new Set(found.volumes.map(({ metadata }) => metadata.name))
  return found.claims
    .filter(({ spec }) => isOurs(spec, found) && spec.volumeName === undefined)
    .flatMap((claim) => {
      const node = claim.metadata.annotations?.[SELECTED_NODE]
      const name = `claim-${claim.metadata.uid}`
      if (node === undefined || made.has(name)) return []
      return [{ name, path: `${VOLUMES}/${name}`, body: volumeObject(name, claim, node, folder) }]
    })
}

/** Volumes to remove: those whose claim is gone, unless they are to be retained. */
export function volumePlan(found: DisksFound): readonly VolumeAction[] {
  return found.volumes
    .filter(({ spec, status }) => isOurs(spec, found) && status?.phase === 'Released')
    .filter(({ spec }) => spec.persistentVolumeReclaimPolicy !== 'Retain')
    .map(({ metadata: { name } }) => ({ name, path: `${VOLUMES}/${name}` }))
}

function isOurs(
  { storageClassName }: { readonly storageClassName?: string },
  { classes }: DisksFound,
): boolean {
  const found = classes.find(({ metadata }) => metadata.name === storageClassName)
  return found !== undefined && PROVISIONERS.has(found.provisioner)
}

function volumeObject(name: string, claim: Claim, node: string, folder: string): unknown {
  const { metadata, spec } = claim
  const values = [node]
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      accessModes: spec.accessModes,
      capacity: spec.resources.requests,
      persistentVolumeReclaimPolicy: 'Delete',
      storageClassName: spec.storageClassName,
      local: { path: `${folder}/${name}` },
      claimRef: {
        ...reference,
        name: metadata.name,
        namespace: metadata.namespace,
        uid: metadata.uid,
      },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values }] },
          ],
        },
      },
    },
  }
}

const reference = { apiVersion: 'v1', kind: 'PersistentVolumeClaim' }
