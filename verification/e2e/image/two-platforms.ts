import { createHash, randomBytes } from 'node:crypto'
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { mustCapture } from '../cluster/process/capture.ts'

const OCI = 'application/vnd.oci.image'
const LAYER_BYTES = 100_000

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`
}

/** An OCI archive of the release's shape, for amd64 and arm64, with layers that nothing can run. */
export async function twoPlatformArchive(parent: string) {
  const folder = await mkdtemp(join(parent, 'image-'))
  await mkdir(join(folder, 'blobs', 'sha256'), { recursive: true })
  const add = async (type: string, value: object) => {
    const bytes = Buffer.isBuffer(value) ? value : Buffer.from(JSON.stringify(value))
    const digest = digestOf(bytes)
    await writeFile(join(folder, 'blobs', ...digest.split(':')), bytes)
    return { mediaType: `${OCI}.${type}`, digest, size: bytes.length }
  }
  const document = (type: string, fields: object) =>
    add(type, { schemaVersion: 2, mediaType: `${OCI}.${type}`, ...fields })
  const images = await Promise.all(
    ['amd64', 'arm64'].map(async (architecture) => {
      const platform = { os: 'linux', architecture }
      const content = randomBytes(LAYER_BYTES)
      const layer = await add('layer.v1.tar+gzip', gzipSync(content))
      const rootfs = { type: 'layers', diff_ids: [digestOf(content)] }
      const config = await add('config.v1+json', { ...platform, rootfs })
      const manifest = await document('manifest.v1+json', { config, layers: [layer] })
      return { layer: layer.digest, manifest: { ...manifest, platform } }
    }),
  )
  const root = await document('index.v1+json', { manifests: images.map((each) => each.manifest) })
  await writeFile(
    join(folder, 'index.json'),
    JSON.stringify({ schemaVersion: 2, manifests: [root] }),
  )
  const file = `${folder}.tar`
  await mustCapture('tar', ['-cf', file, '-C', folder, '.'])
  return {
    file,
    digest: root.digest,
    manifests: images.map(({ manifest }) => manifest.digest),
    layers: images.map(({ layer }) => layer),
  }
}
