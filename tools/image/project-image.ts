/**
 * Builds the container image without a container engine or a base image, for `npm run image` and
 * `npm run release`. An image is only tar archives and JSON that names them by their hashes, so
 * `oci-image.ts` writes those itself. No step runs inside the image, so one machine with Debian
 * builds for each architecture of `platform.ts` without emulation. Entries are sorted and have a
 * fixed time and owner (`image-file.ts`, `tar.ts`), so the same files give the same archive.
 *
 * `image-contents.ts` lists the files of two layers. The first is what a base image would bring
 * (`runtime-files.ts`): Node from its npm package, the shared libraries (`shared-libraries.ts`),
 * and a few files in `/etc`. It seldom changes, so its compressed form is cached
 * (`compressed-once.ts`). The second is the application (`application-files.ts`), laid out as in a
 * clone: bundles of our programs that run in pods (`bundle.ts`), the files that these read, and the
 * packages that are not bundled. A new program is listed in `bundle.ts`, and a new file in
 * `application-files.ts`. `npm-package.ts` fetches and checks a package of another architecture.
 *
 * Scanners cannot see the packages inside a bundle, so `bill-of-materials.ts` lists them in
 * `/app/bom.cdx.json`.
 */

import { execFileSync } from 'node:child_process'
import { projectRoot } from '../run.ts'
import { compressedOnce } from './compressed-once.ts'
import { imageContents } from './image-contents.ts'
import type { ImageFile } from './image-file.ts'
import { imageOf, layerOf, type OciImage } from './oci-image.ts'
import type { Platform } from './platform.ts'
import { NODE_IN_IMAGE } from './runtime-files.ts'

/** The image of one platform, and what it is made of. */
export interface ProjectImage extends OciImage {
  readonly bill: ImageFile
}

/** The image of validator, load generator and operator, once for each platform. */
export async function projectImages(
  platforms: readonly Platform[],
  version: string,
): Promise<readonly ProjectImage[]> {
  const identity = {
    version,
    revision: revision(),
    command: [`/${NODE_IN_IMAGE}`],
    words: ['node/src/host/main.js'],
  }
  const images: ProjectImage[] = []
  for (const platform of platforms) {
    const { runtime, application, bill } = await imageContents(platform, version)
    const layers = [await layerOf(runtime, compressedOnce), await layerOf(application)]
    images.push({ ...imageOf(layers, { ...identity, platform }), bill })
  }
  return images
}

/** The commit, or nothing in a folder that is no clone: that is no reason to refuse an image. */
function revision(): string {
  try {
    const words = ['rev-parse', 'HEAD']
    return execFileSync('git', words, { cwd: projectRoot, encoding: 'utf8', stdio: 'pipe' }).trim()
  } catch {
    return ''
  }
}
