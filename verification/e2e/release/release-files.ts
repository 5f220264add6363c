/**
 * Gives suites the files of a release, built by the programs that the release workflow runs. If
 * `SHARDNET_RELEASE` names a folder, `releaseIn` copies that instead, so that the workflow can test
 * the very files that it publishes. `previous-release.ts` builds the release that an upgrade begins
 * with. `kubernetes-files.ts` writes the charts and manifests
 * alone, for suites that need no image archive or packages. `documented.ts` installs and upgrades a
 * release by running the commands of the documentation, which it finds by page and heading.
 */

import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensureTools } from '../cluster/build/build-tools.ts'
import { kubernetesTools } from '../cluster/build/tool-set.ts'
import { E2eError } from '../cluster/e2e-error.ts'
import { mustCapture } from '../cluster/process/capture.ts'
import { RELEASE_VARIABLE } from '../packages/packed-files.ts'

export const ROOT = join(import.meta.dirname, '..', '..', '..')
const { version: VERSION } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as {
  readonly version: string
}

/** This machine's, in the words of OCI. */
export const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch

/** The files of a release, outside of the clone. */
export interface Release {
  readonly folder: string
  readonly version: string
  /** Path of the image's archive. */
  readonly archive: string
  /** The name that a container runtime gives the image when it imports the archive. */
  readonly image: string
}

/** Runs a step of the release workflow as for a tag in the repository `Some-Team/shardnet`. */
export async function workflowStep(step: string, folder: string, settings: NodeJS.ProcessEnv = {}) {
  const workflow = { GITHUB_REPOSITORY: 'Some-Team/shardnet', TAG: `v${VERSION}` }
  const env = { ...(await withHelm()), ...workflow, ...settings }
  return mustCapture(join(ROOT, '.ci', 'release'), [step, folder], { env })
}

/** Builds a release for this machine's architecture, with these flags. */
export async function buildRelease(folder: string, ...flags: readonly string[]): Promise<Release> {
  const words = [join(ROOT, 'tools', 'release.ts'), `--out=${folder}`, ...flags]
  const env = await withHelm()
  await mustCapture(process.execPath, [...words, `--platform=linux/${ARCHITECTURE}`], { env })
  return readRelease(folder)
}

/** A copy of the given release in a folder; without one, what `build` writes there. */
export async function releaseIn(folder: string, build: () => Promise<unknown>): Promise<Release> {
  const given = process.env[RELEASE_VARIABLE]
  await (given === undefined ? build() : cp(given, folder, { recursive: true }))
  return readRelease(folder)
}

export async function readRelease(folder: string): Promise<Release> {
  const checksums = await readFile(join(folder, 'SHA256SUMS'), 'utf8')
  const [name, version] = /shardnet-image-(\S+)\.tar$/m.exec(checksums) ?? []
  if (name === undefined || version === undefined) throw new E2eError(`${folder} has no release`)
  const archive = join(folder, name)
  const index = await mustCapture('tar', ['-xOf', archive, 'index.json'])
  const [, image = ''] = /"io\.containerd\.image\.name":"([^"]+)"/.exec(index) ?? []
  return { folder, version, archive, image }
}

export async function withHelm(): Promise<NodeJS.ProcessEnv> {
  const tools = await ensureTools(kubernetesTools())
  return { ...process.env, PATH: `${tools}:${process.env['PATH'] ?? ''}` }
}
