import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { constants, setPriority } from 'node:os'
import { join } from 'node:path'
import { E2eError } from '../e2e-error.ts'
import { capture } from '../process/capture.ts'
import type { CompiledTools } from './tool-set.ts'

const BUILD_FLAGS = ['-trimpath', '-buildvcs=false']
/** No symbol tables, which halves size and memory of the link. */
const LINK_FLAGS = ['-s', '-w']

/**
 * All that decides what `compile` makes: the compiler, the flags, and every byte of the module.
 * @throws {E2eError} when Go is missing.
 */
export async function compilerInputs(set: CompiledTools): Promise<unknown> {
  const { code, text: compiler } = await capture('go', ['env', 'GOVERSION', 'GOOS', 'GOARCH'])
  if (code !== 0)
    throw new E2eError(`${set.name} is compiled with Go 1.27 or newer: see https://go.dev/dl.`)
  const names = (await readdir(set.module, { recursive: true })).sort()
  const sources = names
    .filter((name) => /\.(?:go|mod|sum)$/.test(name))
    .map(async (name) => [name, await readFile(join(set.module, name), 'utf8')])
  return [compiler, BUILD_FLAGS, LINK_FLAGS, { ...set, module: await Promise.all(sources) }]
}

/** Compiles the programs of a set into a folder. @throws {E2eError} with Go's output. */
export async function compile(set: CompiledTools, folder: string): Promise<void> {
  const tags = set.tags.length === 0 ? [] : [`-tags=${set.tags.join(',')}`]
  const versions =
    set.versionOf === null ? [] : versionFlags(await moduleField(set, set.versionOf, 'Version'))
  const link = `-ldflags=${[...LINK_FLAGS, ...(set.linkFlags ?? []), ...versions].join(' ')}`
  await go(set, ['build', ...BUILD_FLAGS, ...tags, link, '-o', `${folder}/`, ...set.packages])
  for (const [link, program] of Object.entries(set.links))
    await symlink(program, join(folder, link))
  for (const [name, { module, path }] of Object.entries(set.data))
    await copyFolder(join(await moduleField(set, module, 'Dir'), path), join(folder, name))
}

/**
 * What the linker writes into programs of Kubernetes 1.X: charts and clients decide by the version
 * that a server gives.
 */
function versionFlags(version: string): readonly string[] {
  const [major = '', minor = ''] = version.replace(/^v/, '').split('.')
  const place = 'k8s.io/component-base/version'
  return [
    `-X ${place}.gitVersion=${version}`,
    `-X ${place}.gitMajor=${major}`,
    `-X ${place}.gitMinor=${minor}`,
    `-X ${place}.gitTreeState=clean`,
  ]
}

/** Go's folders of modules are read-only; a copy of that kind could not be removed again. */
async function copyFolder(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true })
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const source = join(from, entry.name)
    const target = join(to, entry.name)
    if (entry.isDirectory()) await copyFolder(source, target)
    else await writeFile(target, await readFile(source))
  }
}

async function moduleField(
  set: CompiledTools,
  module: string,
  field: 'Version' | 'Dir',
): Promise<string> {
  return (await go(set, ['list', '-m', '-f', `{{.${field}}}`, module])).trim()
}

async function go(set: CompiledTools, words: readonly string[]): Promise<string> {
  const { code, text } = await capture('go', words, {
    cwd: set.module,
    // A flag of the user's own, say -mod=mod, must not change what is pinned.
    env: { ...process.env, GOFLAGS: '-mod=readonly', CGO_ENABLED: '0' },
    onStart: (pid) => setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL),
  })
  if (code !== 0) throw new E2eError(`go ${words[0]} of ${set.name} failed:\n${text.slice(-4_000)}`)
  return text
}
