import assert from 'node:assert/strict'
import { test } from 'node:test'
import { awaitEndpointAgreement } from '../../src/drivers/chain/catch-up.ts'
import type { Chain } from '../../src/drivers/chain/chain.ts'
import { Endpoint, RpcError } from '../../src/drivers/chain/endpoint.ts'
import { cometbftChain } from '../../src/drivers/cometbft/cometbft-chain.ts'

/** Looks once at nodes with one letter for each block's hash. Null is dead, and a dot is pruned. */
const lookAt = (...chains: (string | null)[]) => follow(chains, () => false)

/** @param next may change the chains, and says whether to look again. */
function follow(chains: readonly (string | null)[], next: () => boolean, height?: number) {
  const url = new URL('http://127.0.0.1:1')
  const endpoints = chains.map((_, index) => new Endpoint(url, 1, { name: String(index) }))
  const hashesOf = ({ name }: Endpoint): string => {
    const hashes = chains[Number(name)] ?? null
    if (hashes === null) throw new RpcError('silent', 'dead')
    return hashes
  }
  const chain: Chain = {
    ...cometbftChain,
    head: async (endpoint) => hashesOf(endpoint).length,
    earliest: async (endpoint) => hashesOf(endpoint).lastIndexOf('.') + 2,
    headers: async (endpoint, heights) =>
      heights.map((height) => {
        const hash = hashesOf(endpoint).charAt(height - 1)
        if (hash === '.') throw new RpcError('refused', 'pruned')
        return { height, hash, parent: '', transactions: 0, gas: null }
      }),
  }
  const options = { heightFor: (highest: number) => height ?? highest, isFinal: true }
  const access = { chain, endpoints, quorum: 1, tag: 'latest', confirmations: 0 } as const
  return awaitEndpointAgreement(access, { ...options, mayWait: async () => next() })
}

test('nodes that lag or are dead are named, and are no fork', async () => {
  const lacking = [
    { endpoint: 0, head: 2 },
    { endpoint: 3, head: 'dead' },
  ]
  assert.deepEqual(await lookAt('ab', 'abcde', 'abcde', null), { height: 5, lacking, fork: null })
})

test('nodes that answer late raise the height that all have to reach', async () => {
  const chains = ['ab', null]
  const { height, lacking } = await follow(chains, () => chains.splice(1, 1, 'abcde')[0] === null)
  assert.deepEqual([height, lacking], [5, [{ endpoint: 0, head: 2 }]])
})

test('the first block of a fork is found, however old, also at a node that is stuck', async () => {
  const chain = 'abcdefghi'
  for (let same = 0; same < chain.length; same++) {
    for (let head = same + 1; head <= chain.length; head++) {
      const other = chain.slice(0, same) + chain.slice(same, head).toUpperCase()
      const { fork } = await lookAt(chain, chain, other)
      assert.equal(fork, `block ${same + 1} is ${chain[same]} at 0 and ${other[same]} at 2`)
    }
  }
})

test('a fork is found although the furthest node has pruned that block', async () => {
  const { fork, lacking } = await lookAt('....efg', 'abcdef', 'abC')
  assert.deepEqual([fork, lacking.length], ['block 3 is c at 1 and C at 2', 2])
})

test('a chain that begins above the wanted height is compared at its first block', async () => {
  const found = await follow(['...de', '...d', '...D'], () => false, 1)
  assert.deepEqual([found.lacking, found.fork], [[], 'block 4 is d at 0 and D at 2'])
})
