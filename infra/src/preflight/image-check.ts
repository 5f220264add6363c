import { join, resolve } from 'node:path'
import manifest from '../../package.json' with { type: 'json' }
import { formatConfigKey, type Problem } from '../config/problem.ts'
import { isManagedCloud, type StackConfig } from '../config/stack-config.ts'
import { type ImageArchive, loadImageArchive } from '../image/archive.ts'
import { fetchArtifactRegistryLogin, fetchEcrLogin } from '../image/cloud-login.ts'
import type { Login } from '../image/docker-config.ts'
import { inspectImage } from '../image/inspect.ts'
import { isLoopback, parseImageReference, type Reference } from '../image/reference.ts'
import { queryKubectl } from './kubectl.ts'
import { isProgramInstalled } from './programs.ts'

/**
 * The platform (operating system and architecture) of every node pool that this program creates.
 */
const POOL_PLATFORM = 'linux/amd64'
const ROOT = join(import.meta.dirname, '..', '..', '..')
const RELEASE_ARCHIVE = join(ROOT, 'dist', `shardnet-image-${manifest.version}.tar`)
/** The image name from `npm run image`. No registry has it, so users load it into the nodes. */
const LOADED_IMAGE = `localhost/shardnet:${manifest.version}`
const GO_ON = 'add image to skipChecks'
const NO_SKOPEO =
  'needs skopeo, which is not on the PATH: install it with `apt install skopeo` or `brew install skopeo`'

/** The configuration keys that choose the pods' image. */
export type ImageConfig = Pick<
  StackConfig,
  'image' | 'imageArchive' | 'imageCredentials' | 'skipChecks'
> & {
  readonly clouds: readonly { readonly cloud: string; readonly project?: string | undefined }[]
}

/** The image that the pods run, after it has passed its check. */
export interface CheckedImage {
  readonly kind: 'image'
  /**
   * The image's name for the Testnet's `spec.image`. For an image archive it is only the digest, to
   * which each operator adds its registry.
   */
  readonly name: string
  /** The archive to push to each cluster's registry; null for a named image. */
  readonly archive: ImageArchive | null
}

type ImageCheck = CheckedImage | { readonly kind: 'problem'; readonly problem: Problem }

/** Checks the named image in its registry, or else the archive for the clouds' registries. */
export async function checkImage(config: ImageConfig): Promise<ImageCheck> {
  const { image, imageArchive, imageCredentials, clouds } = config
  if (image !== undefined && imageArchive !== undefined)
    return createRefusal('imageArchive', 'is not used while image is set: remove one of them')
  if (image !== undefined) return checkNamed(image, config)
  if (imageCredentials !== undefined)
    return createRefusal('imageCredentials', 'are for a named image: set image, or remove them')
  const existing = clouds.filter(({ cloud }) => cloud === 'existing').length
  if (existing > 0 && existing === clouds.length && imageArchive === undefined)
    return { kind: 'image', name: LOADED_IMAGE, archive: null }
  if (existing > 0)
    return createRefusal(
      'image',
      'an existing cluster gets no registry: name an image that it can pull',
    )
  return checkArchive(imageArchive === undefined ? RELEASE_ARCHIVE : resolve(imageArchive))
}

/**
 * Returns a warning for each existing cluster in which no node reports the locally built image.
 * This is not an error, because a node reports only its 50 largest images, and up to a minute late.
 */
export async function checkImageIsLoaded(
  { clouds }: StackConfig,
  { name }: CheckedImage,
): Promise<readonly string[]> {
  const warnings: string[] = []
  for (const cloud of name === LOADED_IMAGE ? clouds : []) {
    if (isManagedCloud(cloud)) continue
    const file = cloud.kubeconfigFile === undefined ? [] : [`--kubeconfig=${cloud.kubeconfigFile}`]
    const output = '--output=jsonpath={.items[*].status.images[*].names[*]}'
    const images = await queryKubectl(['get', 'nodes', output, ...file])
    if (!('text' in images && images.text.split(' ').includes(name)))
      warnings.push(
        `No node of ${cloud.name} reports the image ${name}, and the operator cannot start without it. Load it as “A local stack” in docs/how-to/clouds.md shows, or set image to one that the nodes can pull.`,
      )
  }
  return warnings
}

async function checkArchive(file: string): Promise<ImageCheck> {
  if (!isProgramInstalled('skopeo')) return createRefusal('imageArchive', `pushing it ${NO_SKOPEO}`)
  const read = await loadImageArchive(file)
  const built = file === RELEASE_ARCHIVE ? 'it' : `${RELEASE_ARCHIVE}, the default`
  const cure = `on Linux, \`npm run release -- --platform ${POOL_PLATFORM}\` in ${ROOT} builds ${built}. For other systems, see "The image" in docs/reference/stacks.md`
  if (read.kind === 'missing') return createRefusal('imageArchive', `there is no ${file}: ${cure}`)
  if (read.kind === 'unusable')
    return createRefusal(
      'imageArchive',
      `${file} is not a usable OCI archive (${read.reason}): ${cure}`,
    )
  const { archive } = read
  return archive.platforms.includes(POOL_PLATFORM)
    ? { kind: 'image', name: archive.digest, archive }
    : createRefusal(
        'imageArchive',
        `${file} ${describePlatformMismatch(archive.platforms)}: ${cure}`,
      )
}

async function checkNamed(name: string, config: ImageConfig): Promise<ImageCheck> {
  const reference = parseImageReference(name)
  const hasPools = config.clouds.some(({ cloud }) => cloud !== 'existing')
  if (hasPools && isLoopback(reference.host))
    return createRefusal(
      'image',
      'clusters in a cloud cannot pull from this machine: remove the key',
    )
  if (config.skipChecks.includes('image')) return { kind: 'image', name, archive: null }
  if (!isProgramInstalled('skopeo'))
    return createRefusal('image', `checking it ${NO_SKOPEO}, or ${GO_ON}`)
  const found = await findPullLogin(reference, config).then(
    (login) => inspectImage(name, login),
    ({ message }: Error) => ({ kind: 'failed', reason: message.split('\n')[0] }) as const,
  )
  const OR_REMOVE = hasPools ? ', or remove the key to have the release’s image pushed' : ''
  switch (found.kind) {
    case 'failed':
      return createRefusal(
        'image',
        `could not be looked up: ${found.reason}. To go on anyway, ${GO_ON}`,
      )
    case 'missing':
      return createRefusal('image', `${name} does not exist: ${found.reason}. Push it${OR_REMOVE}`)
    case 'denied':
      return config.imageCredentials === undefined
        ? createRefusal(
            'image',
            `${name} is private or does not exist: ${found.reason}. Set imageCredentials${OR_REMOVE}. If the machines have access of their own, ${GO_ON}`,
          )
        : createRefusal(
            'imageCredentials',
            `may not pull ${name}: ${found.reason}. Set credentials that may`,
          )
    case 'image':
      // A tag may move while the clusters pull.
      return !hasPools || found.platforms.includes(POOL_PLATFORM)
        ? { kind: 'image', name: `${name.split('@')[0]}@${found.digest}`, archive: null }
        : createRefusal(
            'image',
            `${name} ${describePlatformMismatch(found.platforms)}: build it with \`--platform ${POOL_PLATFORM}\`${OR_REMOVE}`,
          )
  }
}

/**
 * Finds the login with which the machines would pull an image, or null for an anonymous pull. They
 * may read the registries of their own AWS account or GCP project, for which the user's login
 * stands in.
 */
async function findPullLogin(
  { host, path }: Reference,
  config: ImageConfig,
): Promise<Login | null> {
  const { imageCredentials, clouds } = config
  if (imageCredentials !== undefined) return imageCredentials
  const region = /^\d{12}\.dkr\.ecr\.([-a-z0-9]+)\.amazonaws\.com$/.exec(host)?.[1]
  if (region !== undefined && clouds.every(({ cloud }) => cloud === 'aws'))
    return fetchEcrLogin(region)
  const isOfProject = clouds.every(({ project }) => project === path.split('/')[0])
  const isGoogle = /(?:-docker\.pkg\.dev|(?:^|\.)gcr\.io)$/.test(host)
  return isGoogle && isOfProject ? fetchArtifactRegistryLogin() : null
}

function describePlatformMismatch(platforms: readonly string[]): string {
  return `is for ${platforms.join(', ') || 'no platform'}, and the pools are ${POOL_PLATFORM}`
}

function createRefusal(key: keyof ImageConfig, text: string): ImageCheck {
  return { kind: 'problem', problem: { key: formatConfigKey([key]), text } }
}
