import { accountOf, connect, type Testnet } from '@shardnet/client'
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { EthereumProject } from '../../ethereum/ethereum-project.ts'
import { forwarded } from '../pods/forwarded.ts'
import { MAX_MS, PodFixture, SLOW } from '../pods/pod-fixture.ts'
import { backUp, restore } from './backup.ts'

const LIMIT = { timeoutMs: MAX_MS }
const PAYEE = accountOf(new Uint8Array(32).fill(7))
/** The first funded key of a chain, and the address of the first contract that it deploys. */
const ETHEREUM = {
  KEY: '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80',
  TOKEN: '0x5FbDB2315678afecb367f032d93F642f64180aa3',
}
const MINT = `cast send $TOKEN 'mint()' --private-key $KEY`
const TOKENS = `cast call $TOKEN 'balanceOf(address)(uint256)' $(cast wallet address $KEY)`
const RECEIPTS = `cast chain-id
  for hash in $(cast logs --address $TOKEN --from-block 0 | awk '/transactionHash/ { print $2 }'); do
    cast receipt --json $hash; cast tx --json $hash
  done`
const SPEC = {
  shards: 1,
  protocol: SLOW,
  genesis: { accountsPerShard: 100, evm: { chains: 1 } },
  storage: { retention: 'Retain' },
}
const RESHARDED = { ...SPEC, protocol: { ...SLOW, viewTimeoutMs: 9_000 } }

describe('a testnet of real pods with payments and a contract', () => {
  let fixture: PodFixture
  let project: EthereumProject
  const payments: string[] = []

  before(async () => {
    fixture = await PodFixture.create('pods-restore', { namespaces: ['*'] })
    project = await EthereumProject.create(fixture.folder)
  })
  after(() => fixture?.stop())

  /** Works at the URL of the testnet in one namespace, once that is ready. */
  async function at<Result>(
    place: PodFixture,
    work: (client: Testnet, shell: (script: string) => Promise<string>) => Promise<Result>,
  ): Promise<Result> {
    await place.until('condition=Ready', 'testnet/demo')
    await place.until('condition=Ready', 'pod/demo-rpc-0')
    using forward = await forwarded(place, 'service/demo')
    const variables = { ...ETHEREUM, ETH_RPC_URL: `http://${forward.address}/evm/0` }
    const shell = async (script: string) => (await project.run(script, variables)).trim()
    return await work(await connect(forward.address, LIMIT), shell)
  }

  /** Pays 1,000 and mints 100 tokens. Returns the payment's id. */
  function spend(place: PodFixture): Promise<string> {
    return at(place, async (client, shell) => {
      const order = { from: client.fundedAccount(0, 1), to: PAYEE, amount: 1_000 }
      const { id, result } = await client.transfer(order, LIMIT)
      assert.equal(result, 'OK')
      await shell(MINT)
      return id
    })
  }

  /** All that a user can know of the ledger. */
  function ledgerIn(place: PodFixture) {
    return at(place, async (client, shell) => {
      const found = await Promise.all(payments.map((id) => client.find(id, LIMIT)))
      assert.partialDeepStrictEqual(
        found,
        payments.map((id) => ({ id, result: 'OK' })),
      )
      const { networkId, generation } = await place.read('testnet', 'demo')
      const balance = await client.balance(PAYEE.address, LIMIT)
      return {
        networkId,
        generation,
        balance,
        tokens: await shell(TOKENS),
        receipts: await shell(RECEIPTS),
      }
    })
  }

  const suspend = (place: PodFixture, isOn: boolean) =>
    place.kubectl('patch', 'testnet/demo', '--type=merge', `--patch={"spec":{"suspend":${isOn}}}`)

  test('is resharded, deleted and brought back as it was', async () => {
    await fixture.apply('Testnet', 'demo', SPEC)
    await at(fixture, (_, shell) =>
      shell('forge create Token --private-key $KEY --broadcast --rpc-url $ETH_RPC_URL'),
    )
    payments.push(await spend(fixture))
    await fixture.apply('Testnet', 'demo', RESHARDED)
    await fixture.until('jsonpath={.status.cutCheck.result}=Passed', 'testnet/demo')
    await fixture.until('delete', 'configmap/demo-g1-genesis-0')
    payments.push(await spend(fixture))
    const ledger = await ledgerIn(fixture)
    assert.partialDeepStrictEqual(ledger, { generation: 2, balance: 2_000n, tokens: '200' })
    assert.equal(ledger.receipts.match(/"status":"0x1"/g)?.length, 2)
    const claims = await fixture.kubectl('get', 'pvc', '-o=name')

    await fixture.kubectl('delete', 'testnet/demo', '--cascade=foreground')
    await fixture.apply('Testnet', 'demo', { ...RESHARDED, storage: { retention: 'Delete' } })
    assert.deepEqual(await ledgerIn(fixture), ledger)
    assert.equal(await fixture.kubectl('get', 'pvc', '-o=name'), claims)
    payments.push(await spend(fixture))
  })

  test('is restored into another namespace, where it goes its own way', async () => {
    const ledger = await ledgerIn(fixture)
    await suspend(fixture, true)
    await fixture.until('jsonpath={.status.state}=Suspended', 'testnet/demo')
    await fixture.until('delete', 'pod/demo-rpc-0')
    const copy = new PodFixture(fixture.cluster, fixture.folder, 'copy')
    await copy.kubectl('create', 'namespace', 'copy')
    const objects = await backUp(fixture)
    const root = objects.filter(({ metadata }) => metadata.name === 'demo-root')
    await restore(
      copy,
      objects.filter((each) => !root.includes(each)),
    )
    await copy.until('jsonpath={.status.state}=Unavailable: SecretMissing', 'testnet/demo')
    console.log(await copy.kubectl('get', 'testnets', '-o=wide'))
    await restore(copy, root)
    for (const place of [fixture, copy]) await suspend(place, false)
    assert.deepEqual(await ledgerIn(copy), ledger)

    await spend(copy)
    assert.partialDeepStrictEqual(await ledgerIn(copy), { balance: 4_000n, tokens: '400' })
    assert.deepEqual(await ledgerIn(fixture), ledger)

    // All that was copied has an owner again, but for the claims that the resharding retained.
    await copy.kubectl('delete', 'testnet/demo', '--cascade=foreground')
    const kinds = 'secrets,configmaps,services,networkpolicies,pdb,shards,statefulsets'
    const left = () => copy.kubectl('get', kinds, '-l=shardnet.dev/testnet', '-o=name')
    await until('the end of the copy', left, { holds: (names) => names === '', withinMs: 120_000 })
  })
})
