import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { copyFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { commandsInPage } from '../../docs/commands.ts'
import { allTypedIn } from '../../docs/console-block.ts'
import { CONTRACTS_PAGE, EthereumProject } from '../../ethereum/ethereum-project.ts'
import { forwarded } from '../pods/forwarded.ts'
import { MAX_MS, NAMESPACE, PodFixture } from '../pods/pod-fixture.ts'

const SECTION = /^## On Kubernetes\n.*?^## /ms.exec(CONTRACTS_PAGE)?.[0] ?? ''
const EXPORTS = allTypedIn(CONTRACTS_PAGE)
  .map(({ command }) => command)
  .filter((command) => command.startsWith('export '))
  .join('\n')

describe('a testnet of real pods with Ethereum chains', () => {
  let fixture: PodFixture
  let project: EthereumProject
  let forward: Awaited<ReturnType<typeof forwarded>> | undefined

  before(async () => {
    fixture = await PodFixture.create('pods-contracts')
    const { cluster, folder } = fixture
    const KUBECONFIG = join(folder, 'kubeconfig')
    await copyFile(cluster.kubeconfig, KUBECONFIG)
    const PATH = `${cluster.tools}${delimiter}${process.env['PATH'] ?? ''}`
    project = await EthereumProject.create(folder, { ...cluster.environment(), PATH, KUBECONFIG })
    await project.run(`kubectl config set-context --current --namespace ${NAMESPACE}`)
  })
  after(async () => {
    forward?.[Symbol.dispose]()
    await fixture?.stop()
  })

  /** Runs a command with the page's variables. The port-forward has a free port instead of 7400. */
  async function type(command: string): Promise<string> {
    const exports = EXPORTS.replace('127.0.0.1:7400', forward?.address ?? '')
    try {
      const output = (await project.run(`${exports}\n${command}`)).trim()
      console.log(`$ ${command}\n${output}`)
      return output
    } catch (error) {
      throw new Error(`${String(error)}\n${await fixture.account()}`, { cause: error })
    }
  }

  const balance = () => type(`cast call $TOKEN 'balanceOf(address)(uint256)' $ME`)
  /** The chain's id, and the receipt of the token's first mint. */
  const past = () =>
    type(`cast chain-id
      cast receipt --json $(cast logs --address $TOKEN --from-block 0 | awk '/transactionHash/ { print $2; exit }')`)
  let firstPast: string

  test('deploys a token, loses a pod, gets a second shard and is loaded, as the how-to page shows', async () => {
    for (const command of commandsInPage(SECTION)) {
      if (command.startsWith('kubectl port-forward ')) {
        forward = await forwarded(fixture, 'service/demo')
        continue
      }
      await type(command)
      if (command.startsWith('cast send ')) firstPast = await past()
    }
    assert.match(firstPast, /^\d+\n\{.*"status":"0x1"/)
    assert.partialDeepStrictEqual(await fixture.read('testnet', 'demo'), {
      ready: '8/8',
      chains: [{ shard: 0 }, { shard: 1 }],
    })
    assert.equal(await past(), firstPast)
    assert.equal(await balance(), '100')
    const { counts, safety, verdict } = await fixture.report('tokens')
    console.log(JSON.stringify({ counts, safety, verdict }))
    assert.deepEqual([verdict.kind, safety.kind], ['passed', 'passed'])
    assert.ok(counts.sent > 0)
    assert.equal(counts.committed, counts.sent)
  })

  test('keeps URL, chain id, balance and receipt when it returns to one shard', async () => {
    await type('kubectl scale testnet demo --replicas=1')
    await fixture.until('jsonpath={.status.lastResharding.to.generation}=3', 'testnet/demo')
    await fixture.until('condition=Ready', 'testnet/demo')
    await type(`cast send $TOKEN 'mint()' --private-key $KEY`)
    assert.equal(await past(), firstPast)
    assert.equal(await balance(), '200')
    await until(
      'the check of the inherited state',
      async () => (await fixture.read('testnet', 'demo'))['cutCheck'] as object | undefined,
      {
        holds: (check) => isDeepStrictEqual(check, { ...check, generation: 3, result: 'Passed' }),
        withinMs: MAX_MS,
      },
    )
  })
})
