/** Disk size of each machine in GiB, for images and the validators' logs. */
export const diskGib = { aws: 100, gcp: 100, azure: 128 } as const
