import { z } from 'zod'
import { checkDriverFile } from '../config/driver-file.ts'
import type { Problem } from '../config/problem.ts'
import { StackConfig } from '../config/stack-config.ts'
import { checkOwnAddressIsAllowed } from './address-check.ts'
import { type CheckedImage, checkImage } from './image-check.ts'
import { findPlaceholders } from './placeholders.ts'
import { checkCloudPrograms } from './programs.ts'

// Each check reads only its own keys, so that a mistake in another key does not hide its problems.
const { shape } = StackConfig
const Common = z.object({
  estimateOnly: shape.estimateOnly.catch(false),
  skipChecks: shape.skipChecks.catch([]),
  clouds: z.array(z.object({ cloud: z.string(), project: z.string().optional() })).catch([]),
})
const ImageKeys = z.object({
  image: shape.image,
  imageArchive: shape.imageArchive,
  imageCredentials: shape.imageCredentials,
})
const AddressKeys = z.object({ apiAllowedCidrs: shape.apiAllowedCidrs })

/**
 * The result of checking a launch's prerequisites on this machine, and the container image. For a
 * valid configuration without problems, the image and the allowed CIDR blocks are set.
 */
export interface LaunchCheck {
  readonly problems: readonly Problem[]
  readonly image: CheckedImage | null
  /**
   * The CIDR blocks of `apiAllowedCidrs`, with `my-address` replaced by this machine's public
   * address.
   */
  readonly blocks: readonly string[]
}

/**
 * Checks a launch's prerequisites other than the clouds: no placeholder values, the required
 * programs, the image, and an address from which the clusters can be reached. An estimate needs
 * none of that.
 */
export async function checkLaunchPrerequisites(
  raw: Readonly<Record<string, unknown>>,
): Promise<LaunchCheck> {
  const { estimateOnly, skipChecks, clouds } = Common.parse(raw)
  if (estimateOnly) return { problems: [], image: null, blocks: [] }
  const placeholders = skipChecks.includes('placeholders') ? [] : findPlaceholders(raw)
  const isOwn = (name: string): boolean =>
    !placeholders.some(({ key }) => key.split('[')[0] === `shardnet:${name}`)
  const ofImage = isOwn('image') ? ImageKeys.safeParse(raw).data : undefined
  const hasApis = clouds.some(({ cloud }) => cloud !== 'existing')
  const ofAddress =
    hasApis && isOwn('apiAllowedCidrs') ? AddressKeys.safeParse(raw).data : undefined
  const [image, address] = await Promise.all([
    ofImage && checkImage({ ...ofImage, skipChecks, clouds }),
    ofAddress &&
      checkOwnAddressIsAllowed(ofAddress.apiAllowedCidrs, skipChecks.includes('address')),
  ])
  return {
    problems: [
      ...placeholders,
      ...(image?.kind === 'problem' ? [image.problem] : []),
      ...(address?.problems ?? []),
      ...checkCloudPrograms(clouds),
      ...checkDriverFile(raw),
    ],
    image: image?.kind === 'image' ? image : null,
    blocks: address?.blocks ?? [],
  }
}
