import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ApiClient } from '../../src/client/api-client.ts'
import { PodCensus } from '../../src/hub/loads/pod-census.ts'

const MACHINES = 1_000

test('the machines of a large testnet are listed in pages, and only once', async () => {
  const asked: string[] = []
  const request: ApiClient['request'] = ({ path, query = {} }) => {
    asked.push(path)
    const first = Number(query['continue'] ?? 0)
    const next = first + Number(query['limit'] ?? 0)
    const items = Array.from({ length: next - first }, (_, index) => {
      const name = `n${first + index}`
      const labels = { 'topology.kubernetes.io/region': name }
      return { metadata: { name, labels }, spec: { nodeName: name } }
    })
    return Promise.resolve({ items, metadata: { continue: next < MACHINES ? String(next) : '' } })
  }
  const census = new PodCensus({ request } as ApiClient, assert.fail)
  await census.take('shardnet', { testnet: 'demo', generation: 1 })
  const taken = await census.take('shardnet', { testnet: 'demo', generation: 1 })
  assert.ok('machines' in taken)
  assert.equal(new Set(taken.machines.map((machine) => machine?.region)).size, MACHINES)
  assert.equal(asked.filter((path) => path.includes('/nodes')).length, 10)
})
