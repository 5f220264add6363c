import { once } from 'node:events'
import { mkdtempDisposableSync, readdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'
import type { Asked } from './mock-run.ts'
import type { MockRunner } from './mock-runner.ts'
import { stackOf } from './stack-file.ts'
import { archiveFile, testImage } from './test-image.ts'

/** The names of the stacks that have a file in this project, and make resources. */
export function listShippedStacks(): readonly string[] {
  return readdirSync(join(import.meta.dirname, '..'))
    .flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? [])
    .filter((stack) => stackOf(stack)['estimateOnly'] !== true)
    .toSorted()
}

/**
 * Lists the URNs by which Pulumi's state knows the resources of a stack. Pulumi replaces a
 * resource whose URN changes, unless it has the old one as an alias.
 */
export async function listStackUrns(
  runner: MockRunner,
  stack: string,
  settings: Record<string, unknown>,
): Promise<Record<'urns' | 'aliases', readonly string[]>> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-urns-'))
  await using server = createServer((_, response) => response.end('{"major":"1","minor":"36"}'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const config = completeConfig(settings, folder.path, server.address() as AddressInfo)
  const { asked } = await runner.launch(config, { stack })
  const byPlace = new Map(asked.map((each) => [`${each.type}::${each.name}`, each]))
  // The mocks put only the nearest parent's type into a URN, and the engine those of all.
  const qualifyType = ({ type, parent }: Asked): string => {
    const above = byPlace.get(parent ?? '')
    if (above === undefined || above.type === 'pulumi:pulumi:Stack') return type
    return `${qualifyType(above)}$${type}`
  }
  const urns = asked
    .map((each) => `urn:pulumi:${stack}::shardnet::${qualifyType(each)}::${each.name}`)
    .toSorted()
  return { urns, aliases: asked.flatMap(({ aliases }) => aliases) }
}

/** Adds what a user brings: the archive of an image, or the kubeconfig of an existing cluster. */
function completeConfig(given: Record<string, unknown>, folder: string, { port }: AddressInfo) {
  const clouds = z.array(z.looseObject({ cloud: z.string() })).parse(given['clouds'])
  if (clouds.every(({ cloud }) => cloud !== 'existing')) {
    const imageArchive = archiveFile(folder, testImage(['amd64', 'arm64']))
    return { ...given, imageArchive, skipChecks: ['placeholders'] }
  }
  const kubeconfigFile = join(folder, 'kubeconfig')
  const kubeconfig = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server: `http://127.0.0.1:${port}` } }],
    users: [{ name: 'u', user: { token: 'token' } }],
  }
  writeFileSync(kubeconfigFile, JSON.stringify(kubeconfig))
  return { ...given, clouds: clouds.map((cloud) => ({ ...cloud, kubeconfigFile })) }
}
