import { copyFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { E2eError } from '../e2e-error.ts'
import { capture } from '../process/capture.ts'
import type { NpmTools } from './tool-set.ts'

const FILES = ['package.json', 'package-lock.json', '.npmrc']

/** What decides which packages a set installs. */
export function npmInputs({ module }: NpmTools): Promise<readonly string[]> {
  return Promise.all(FILES.map((name) => readFile(join(module, name), 'utf8')))
}

/**
 * Installs the locked packages of a set into `node_modules` of a folder.
 * @throws {E2eError} with npm's output.
 */
export async function installNpmPackages(set: NpmTools, folder: string): Promise<void> {
  for (const name of FILES) await copyFile(join(set.module, name), join(folder, name))
  const { code, text } = await capture('npm', ['ci', '--prefix', folder], { cwd: folder })
  if (code !== 0) throw new E2eError(`npm did not install ${set.name}:\n${text.slice(-4_000)}`)
}
