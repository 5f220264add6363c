import { once } from 'node:events'
import { mkdtempDisposable } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { makeProject } from './pulumi-project.ts'
import { PulumiStack } from './pulumi-stack.ts'
import { RecordedClouds } from './recorded-clouds.ts'

/** The settings with which a shipped stack needs no registry and no internet. */
export const WITHOUT_REGISTRY = {
  image: 'registry.example/shardnet:1.0',
  apiAllowedCidrs: ['203.0.113.0/24'],
  skipChecks: ['placeholders', 'address', 'image'],
} as const

/**
 * A stack under the real engine in which every provider is a stand-in, for tests of what the engine
 * does to a cloud. Its clusters' API server is a port of this process that hangs up.
 * @param registries the hosts of the clusters' registries, in the order of `clusters`.
 */
export async function createRecordedStack(
  clusters: readonly string[],
  registries: readonly string[] = [],
) {
  await using started = new AsyncDisposableStack()
  const folder = started.use(await mkdtempDisposable(join(tmpdir(), 'shardnet-recorded-')))
  const server = started.use(createServer((socket) => socket.destroy()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  const project = await makeProject(folder.path, 'recorded')
  const clouds = new RecordedClouds(project.clouds)
  const access = { url, certificateAuthority: 'none', token: 'none' }
  await clouds.standIn(Object.fromEntries(clusters.map((name) => [name, access])), registries)
  const stack = await PulumiStack.init(project, 'mine')
  const kept = started.move()
  return { project, clouds, stack, [Symbol.asyncDispose]: () => kept.disposeAsync() }
}
