import assert from 'node:assert/strict'
import type { Cluster } from '../../cluster/cluster.ts'
import type { Internet } from '../../cluster/real-nodes/internet.ts'

/** Asserts that a stranger reaches each exposed validator's port for peers, and no RPC. */
export async function expectRpcClosed(internet: Internet, cluster: Cluster): Promise<void> {
  const list = async (field: string): Promise<readonly boolean[]> => {
    const path = `-o=jsonpath={.items[*].status.exposedValidators[*].${field}}`
    const text = await cluster.mustRun('kubectl', ['-n', 'shardnet', 'get', 'shards', path])
    const addresses = text.match(/\S+/g) ?? []
    // They are the emulated internet's, and so this test's own.
    assert.ok(
      addresses.length >= 3 && addresses.every((each) => each.startsWith('203.0.113.')),
      text,
    )
    return Promise.all(addresses.map((address) => internet.admitsStranger(address)))
  }
  assert.deepEqual(new Set(await list('address')), new Set([true]))
  assert.deepEqual(new Set(await list('http')), new Set([false]))
}
