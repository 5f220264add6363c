import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** What `skopeo inspect --raw` prints of an image, without and with `--config`. */
export interface TestImage {
  readonly digest: string
  readonly manifest: string
  readonly config: string
}

/** A single manifest for one architecture, an index for several. */
export function testImage(architectures: readonly string[], build = 'first'): TestImage {
  const platforms = architectures.map((architecture) => {
    return { os: architecture === 'unknown' ? 'unknown' : 'linux', architecture }
  })
  const manifests = platforms.map((platform) => ({ platform }))
  const content = platforms.length === 1 ? { config: {} } : { manifests }
  const manifest = JSON.stringify({ ...content, annotations: { build, architectures } })
  const digest = `sha256:${createHash('sha256').update(manifest).digest('hex')}`
  return { digest, manifest, config: JSON.stringify(platforms[0]) }
}

/** Writes a file that the recorded skopeo reads as an archive, and returns its path. */
export function archiveFile(folder: string, image: TestImage): string {
  const file = join(folder, `${image.digest.slice(-12)}.tar`)
  writeFileSync(file, JSON.stringify(image))
  return file
}
