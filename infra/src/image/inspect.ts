import { createHash } from 'node:crypto'
import { z } from 'zod'
import type { Login } from './docker-config.ts'
import { parseImageReference } from './reference.ts'
import { runSkopeo, SkopeoError, withRegistryFlags } from './skopeo.ts'

/** The digest of an image's index or only manifest, and its platforms, such as `linux/amd64`. */
export interface ImageFacts {
  readonly digest: string
  readonly platforms: readonly string[]
}

/**
 * The result of looking up an image in a registry. `failed` means that the lookup itself failed.
 */
export type Inspection =
  | ({ readonly kind: 'image' } & ImageFacts)
  | { readonly kind: SkopeoError['kind']; readonly reason: string }

const Platform = z.object({ os: z.string(), architecture: z.string() })
const Manifest = z.union([
  z.object({ manifests: z.array(z.object({ platform: Platform.optional() })) }),
  z.object({ config: z.object({}) }),
])

/**
 * Looks up an image's digest and platforms in its registry, as a pull would; anonymously without a
 * login.
 */
export async function inspectImage(image: string, login: Login | null): Promise<Inspection> {
  // skopeo refuses a name with both tag and digest
  // (verification/findings/skopeo-tag-and-digest.sh).
  const { host, path, version } = parseImageReference(image)
  const source = `docker://${host}/${path}${version.includes(':') ? '@' : ':'}${version}`
  try {
    const read = (flags: readonly string[]) => readImageFacts(source, flags)
    return { kind: 'image', ...(await withRegistryFlags('inspect', { image, login }, read)) }
  } catch (error) {
    if (!(error instanceof SkopeoError)) throw error
    return { kind: error.kind, reason: error.message }
  }
}

/**
 * Reads the digest and platforms of an image.
 * @param source is the image in skopeo's notation, such as `dir:PATH`.
 * @throws {SkopeoError} when there is no such image.
 */
export async function readImageFacts(
  source: string,
  flags: readonly string[] = [],
): Promise<ImageFacts> {
  const read = (...more: string[]) => runSkopeo('inspect', ['--raw', ...more, ...flags, source])
  const bytes = await read()
  const manifest = Manifest.safeParse(parseJson(bytes)).data
  if (manifest === undefined) throw new SkopeoError('the answer is not a manifest')
  // An index lists its platforms, and a single image has its platform in its configuration.
  const platforms =
    'manifests' in manifest
      ? manifest.manifests.map(({ platform }) => platform)
      : [Platform.safeParse(parseJson(await read('--config'))).data]
  return {
    digest: `sha256:${createHash('sha256').update(bytes).digest('hex')}`,
    // Build attestations are listed as images of the platform unknown/unknown.
    platforms: platforms.flatMap((each) =>
      each === undefined || each.os === 'unknown' ? [] : [`${each.os}/${each.architecture}`],
    ),
  }
}

function parseJson(bytes: Buffer): unknown {
  try {
    return JSON.parse(String(bytes))
  } catch {
    return undefined
  }
}
