import { ImageError } from './image-error.ts'
import type { ImageFile } from './image-file.ts'
import { fetchNode, NODE_VERSION } from './node-package.ts'
import { type Platform, platformOfMachine } from './platform.ts'
import { debianLibraries, isDebian, type Library, machineLibraries } from './shared-libraries.ts'
import { checkStart } from './start-check.ts'

/** The user that every container runs as; the number that distroless images give to `nonroot`. */
export const IMAGE_USER = 65_532
/** Where Node is in the image. */
export const NODE_IN_IMAGE = 'usr/local/bin/node'

/** What runs the application. */
export interface Runtime {
  readonly node: { readonly file: ImageFile & { readonly kind: 'file' }; readonly version: string }
  readonly libraries: readonly Library[]
}

/** @throws {ImageError} when this machine cannot provide the shared libraries of a platform. */
export function checkLibrariesFor(platform: Platform): void {
  if (process.platform !== 'linux')
    throw new ImageError(
      'The image takes its shared libraries from Linux: use the Dockerfile here.',
    )
  const own = platformOfMachine()
  if (platform !== own && !isDebian())
    throw new ImageError(
      `The shared libraries for ${platform.name} come from Debian's apt, and this machine is no Debian: use --platform ${own.name}, or a container of Debian.`,
    )
}

/**
 * Node with the shared libraries that it and the add-ons need, such as glibc and the C++ library.
 * @param addOns shared objects that Node loads at run time.
 * @throws {ImageError} on a machine that cannot provide them, or if Node does not start on them.
 */
export function gatherRuntime(platform: Platform, addOns: readonly string[]): Runtime {
  checkLibrariesFor(platform)
  const node = fetchNode(platform)
  const libraries = isDebian()
    ? debianLibraries(platform)
    : machineLibraries(platform, [node, ...addOns])
  if (platform === platformOfMachine()) checkStart(platform, libraries, { node, addOns })
  const file = { kind: 'file', path: NODE_IN_IMAGE, mode: 0o755, content: { from: node } } as const
  return { node: { file, version: NODE_VERSION }, libraries }
}

/**
 * What a base image would bring: the runtime, names for users, and a folder for temporary files. No
 * shell, no package manager.
 */
export function runtimeFiles({ node, libraries }: Runtime): readonly ImageFile[] {
  return [
    node.file,
    ...libraries.map(({ file }) => file),
    text('etc/passwd', [
      'root:x:0:0:root:/root:/sbin/nologin',
      `nonroot:x:${IMAGE_USER}:${IMAGE_USER}:nonroot:/:/sbin/nologin`,
    ]),
    text('etc/group', ['root:x:0:', `nonroot:x:${IMAGE_USER}:`]),
    text('etc/nsswitch.conf', ['passwd: files', 'group: files', 'hosts: files dns']),
    { kind: 'folder', path: 'tmp', mode: 0o1777 },
  ]
}

function text(path: string, lines: readonly string[]): ImageFile {
  const bytes = Buffer.from(`${lines.join('\n')}\n`)
  return { kind: 'file', path, mode: 0o644, content: { bytes } }
}
