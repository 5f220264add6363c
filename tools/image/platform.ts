import { ImageError } from './image-error.ts'

/** What an image runs on, in the words of those who have to know: container runtimes and Node. */
export interface Platform {
  /** As `--platform` takes it. */
  readonly name: string
  /** Of OCI. */
  readonly architecture: string
  readonly variant?: string
  /** Of Node and of npm. */
  readonly nodeArchitecture: 'x64' | 'arm64'
  /** Where Debian has its shared libraries, without a leading slash. */
  readonly libraryFolder: string
  /** The path that its programs name as their loader, likewise. */
  readonly loader: string
}

const AMD64: Platform = {
  name: 'linux/amd64',
  architecture: 'amd64',
  nodeArchitecture: 'x64',
  libraryFolder: 'usr/lib/x86_64-linux-gnu',
  loader: 'lib64/ld-linux-x86-64.so.2',
}

const ARM64: Platform = {
  name: 'linux/arm64',
  architecture: 'arm64',
  variant: 'v8',
  nodeArchitecture: 'arm64',
  libraryFolder: 'usr/lib/aarch64-linux-gnu',
  loader: 'lib/ld-linux-aarch64.so.1',
}

/** Every platform that the lock has add-ons for. */
export const PLATFORMS: readonly Platform[] = [AMD64, ARM64]

/** The one that a container engine on this machine would run. */
export function platformOfMachine(): Platform {
  return process.arch === ARM64.nodeArchitecture ? ARM64 : AMD64
}

/** @throws {ImageError} when it is none of ours. */
export function parsePlatform(text: string): Platform {
  const platform = PLATFORMS.find(({ name }) => name === text)
  if (platform !== undefined) return platform
  const names = PLATFORMS.map(({ name }) => name).join(' or ')
  throw new ImageError(`--platform: expected ${names}, got '${text}'`)
}

/**
 * A list with commas, in the order of `PLATFORMS`.
 * @throws {ImageError} when one is none of ours.
 */
export function parsePlatforms(text: string): readonly Platform[] {
  const named = new Set(text.split(',').map(parsePlatform))
  return PLATFORMS.filter((platform) => named.has(platform))
}
