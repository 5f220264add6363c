import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { until } from '@shardnet/node/until'
import type { Cluster } from '../../cluster/cluster.ts'
import { lanNames } from '../../cluster/real-nodes/addresses.ts'
import { canConnect, type Internet } from '../../cluster/real-nodes/internet.ts'

/**
 * Asserts that each exposed validator's port for peers, and no RPC, is reached by a stranger from
 * the emulated internet, and by a neighbour in the machines' private network.
 */
export async function expectRpcClosed(internet: Internet, cluster: Cluster): Promise<void> {
  const { prefix, nodes } = cluster.nodes ?? assert.fail('the cluster has no real nodes')
  const call = async (field: string) => {
    const path = `-o=jsonpath={.items[*].status.exposedValidators[*].${field}}`
    const text = await cluster.mustRun('kubectl', ['-n', 'shardnet', 'get', 'shards', path])
    const addresses = text.match(/\S+/g) ?? []
    // They are the emulated internet's, and so this test's own.
    assert.ok(
      addresses.length >= 3 && addresses.every((each) => each.startsWith('203.0.113.')),
      text,
    )
    const isOpenNextDoor = async (address: string): Promise<boolean> => {
      const calls = nodes.map((node) =>
        canConnect(lanNames(prefix).namespace, address.replace(/^[^:]+/, node.address)),
      )
      return (await Promise.all(calls)).includes(true)
    }
    const [stranger, neighbour] = await Promise.all([
      Promise.all(addresses.map((address) => canConnect(internet.namespace, address))),
      Promise.all(addresses.map(isOpenNextDoor)),
    ])
    return { stranger: [...new Set(stranger)], neighbour: [...new Set(neighbour)] }
  }
  // A validator that has just started does not listen yet.
  const isOpen = async () =>
    isDeepStrictEqual(await call('address'), { stranger: [true], neighbour: [true] })
  await until('the ports for peers', isOpen, { withinMs: 90_000, everyMs: 1_000 })
  assert.deepEqual(await call('http'), { stranger: [false], neighbour: [false] })
}
