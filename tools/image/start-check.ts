import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { userCacheFolder } from '../user-cache-folder.ts'
import { ImageError } from './image-error.ts'
import { writeTree } from './image-file.ts'
import type { Platform } from './platform.ts'
import { type Library, listLibraries } from './shared-libraries.ts'

/**
 * Starts Node with the image's loader and libraries. Outside a container that loader would also
 * find this machine's libraries, so each one that Node or an add-on takes must be the image's.
 * @param platform this machine's, since the programs of another cannot run here.
 * @throws {ImageError} when Node would not start in the image, or an add-on would not load.
 */
export function checkStart(
  platform: Platform,
  libraries: readonly Library[],
  programs: { readonly node: string; readonly addOns: readonly string[] },
): void {
  // Not among the temporary files, which some machines do not allow to run.
  mkdirSync(userCacheFolder(), { recursive: true })
  const root = mkdtempSync(join(userCacheFolder(), 'start-check-'))
  try {
    const files = libraries.map(({ file }) => file)
    writeTree(files, root)
    const libc = files.find(({ path }) => basename(path) === 'libc.so.6')?.path ?? ''
    const loader = join(root, platform.loader)
    const options = ['--inhibit-cache', '--library-path', join(root, dirname(libc))]
    for (const program of [programs.node, ...programs.addOns]) {
      const taken = listLibraries([loader, ...options], program)
      const foreign = taken.find((path) => !path.startsWith(root))
      if (foreign === undefined) continue
      throw new ImageError(
        `The image lacks ${basename(foreign)}, which ${basename(program)} needs.`,
      )
    }
    const words = [...options, programs.node, '--eval', '']
    const { status, stderr } = spawnSync(loader, words, { encoding: 'utf8', env: {} })
    if (status !== 0) throw new ImageError(`Node does not start in the image: ${stderr}`)
  } finally {
    rmSync(root, { recursive: true })
  }
}
