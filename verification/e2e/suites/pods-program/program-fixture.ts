import { must } from '@shardnet/protocol/primitives'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { loadTeamImages, TEAM_IMAGE } from '../../image/team-image.ts'
import { NAMESPACE, PodFixture } from '../pods/pod-fixture.ts'

const EXAMPLES = join(import.meta.dirname, '..', '..', '..', '..', 'examples')

/** Starts a cluster that admits programs under Pod Security `restricted`, and has their images. */
export async function createProgramFixture(name: string, signal: AbortSignal): Promise<PodFixture> {
  const fixture = await PodFixture.create(name, {
    programs: true,
    ownProfiles: true,
    otherChains: true,
  })
  try {
    const label = 'pod-security.kubernetes.io/enforce=restricted'
    await fixture.kubectl('label', '--overwrite', 'namespace', NAMESPACE, label)
    await loadTeamImages([fixture.cluster], fixture.folder, signal)
    return fixture
  } catch (error) {
    await fixture.stop()
    throw error
  }
}

/** The spec of the Testnet in `examples/NAME/chain.yaml`, with an image and these fields added. */
export function readExampleSpec(name: 'abci' | 'etcd', program: object = {}) {
  const [testnet] = parseAllDocuments(readFileSync(join(EXAMPLES, name, 'chain.yaml'), 'utf8'))
  const { spec } = must(testnet, 'the example has a Testnet').toJS() as {
    spec: { program: { env?: object; start: string } }
  }
  return { ...spec, program: { ...spec.program, image: TEAM_IMAGE, ...program } }
}

/** The fields of the ABCI example's program with which CometBFT serves its metrics. */
export function withOwnMetrics() {
  const { env, start } = readExampleSpec('abci').program
  const address = 'CMT_INSTRUMENTATION_PROMETHEUS_LISTEN_ADDR=127.0.0.1:$((26660 + 10 * INDEX))'
  return {
    start: `export ${address}\n${start}`,
    env: { ...env, CMT_INSTRUMENTATION_PROMETHEUS: 'true' },
    metrics: { port: 26_660 },
  }
}
