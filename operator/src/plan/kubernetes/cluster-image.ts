const DIGEST = /^sha256:[0-9a-f]{64}$/

/**
 * The image that a `spec.image` stands for in one cluster. A digest alone is pulled from the
 * repository of the operator's default image there, so each cluster can have a registry of its own.
 */
export function resolveClusterImage(image: string, operatorImage: string): string {
  if (!DIGEST.test(image) || operatorImage === '') return image
  return `${operatorImage.replace(/(?::[^:/@]+)?(?:@.*)?$/, '')}@${image}`
}

/** Whether two images have the same digest or tag, in whichever cluster's registry. */
export function isSameRelease(one: string, other: string): boolean {
  return one.split(':').at(-1) === other.split(':').at(-1)
}
