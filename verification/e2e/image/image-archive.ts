/**
 * Builds images for suites to load into real nodes. It uses the program behind `npm run image`, so
 * they test what ships, and the build needs no Docker. `application-tree.ts` gives the same
 * files as a folder, for tests that run the bundled operator as a process. `image-checks.ts`
 * asserts that the native add-ons and the validator load in an image. `two-platforms.ts` makes a
 * small archive of the release's shape, for tests that push an image and do not run it.
 */

import { join } from 'node:path'
import { mustCapture } from '../cluster/process/capture.ts'

const ROOT = join(import.meta.dirname, '..', '..', '..')
/** What the suites call the image; no registry has it. */
export const SHARDNET_IMAGE = 'localhost/shardnet:e2e'

/** The project's image as a file in a folder, built as `npm run image` does. */
export function shardnetImage(folder: string): Promise<string> {
  const file = join(folder, 'shardnet.tar')
  return build(['--name', SHARDNET_IMAGE, '--out', file], file)
}

/** An image of a folder's files, or of one static program that starts with these arguments. */
export function buildProgramImage(
  name: string,
  [program, ...words]: readonly [program: string, ...words: string[]],
  file: string,
): Promise<string> {
  return build(['--name', name, '--out', file, '--program', program, '--', ...words], file)
}

async function build(words: readonly string[], file: string): Promise<string> {
  const program = join(ROOT, 'tools', 'image.ts')
  await mustCapture(process.execPath, [program, ...words])
  return file
}
