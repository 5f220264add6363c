import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm, symlink } from 'node:fs/promises'
import { machine } from 'node:os'
import { join } from 'node:path'
import { userCacheFolder } from '../../../tools/user-cache-folder.ts'
import { mustCapture } from '../cluster/process/capture.ts'
import { ARCHITECTURE, readRelease, type Release, ROOT, withHelm } from './release-files.ts'

/** The commit of the newest published release, 0.5.0. */
const COMMIT = '42678f3c7eaeac7a0c5df650ae44f0ba4bf8c823'

/** Writes the sources of the previous release into a folder, with the packages of this clone. */
export async function checkOutPreviousRelease(folder: string): Promise<void> {
  await mustCapture('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, folder])
  await mustCapture('git', ['checkout', '--quiet', COMMIT], { cwd: folder })
  for (const path of ['node_modules', 'infra/node_modules'])
    await symlink(join(ROOT, path), join(folder, path))
}

/**
 * The files of the previous release, as its own programs build them from its commit. They are built
 * once, into the user's cache. The clone needs its history for that.
 */
export async function ensurePreviousRelease(): Promise<Release> {
  const parent = join(userCacheFolder(), 'releases')
  const folder = join(parent, COMMIT)
  if (existsSync(folder)) return readRelease(folder)
  await mkdir(parent, { recursive: true })
  const clone = await mkdtemp(`${folder}.clone-`)
  try {
    await mustCapture('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, clone])
    await mustCapture('git', ['checkout', '--quiet', COMMIT], { cwd: clone })
    await mustCapture('npm', ['ci'], { cwd: clone })
    // That release runs on the Node that it installs, and copies libraries from where it finds
    // them.
    const node = join(clone, 'node_modules', '.bin', 'node')
    const env = { ...(await withHelm()), LD_LIBRARY_PATH: `/usr/lib/${machine()}-linux-gnu` }
    const words = ['tools/release.ts', `--platform=linux/${ARCHITECTURE}`]
    await mustCapture(node, words, { cwd: clone, env })
    await rename(join(clone, 'dist'), folder)
  } finally {
    await rm(clone, { recursive: true, force: true })
  }
  return readRelease(folder)
}
