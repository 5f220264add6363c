import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Endpoint, RpcError } from '../../src/drivers/chain/endpoint.ts'
import { askAnyEndpoint, chooseQuorum } from '../../src/drivers/chain/network.ts'
import { evmChain } from '../../src/drivers/evm/evm-chain.ts'

/**
 * Endpoints that are named by their heads. `2000@30` has left the chain after block 30, `dead`
 * fails, and `hung` never answers.
 */
function createAccess(names: string) {
  const endpoints = names.split(' ').map((name) => ({ name }) as Endpoint)
  const chain = {
    ...evmChain,
    async head({ name }: Endpoint) {
      if (name === 'dead') throw new RpcError('silent', 'refused')
      return name === 'hung' ? Promise.withResolvers<number>().promise : Number.parseInt(name)
    },
    async headers({ name }: Endpoint, [height = 0]: readonly number[]) {
      const hash = height > Number(name.split('@')[1]) ? name : 'common'
      return [{ height, hash, parent: '', transactions: 0, gas: null }]
    },
  }
  return { chain, endpoints, quorum: chooseQuorum(endpoints, { kind: 'evm' }) }
}

const CASES: Record<string, readonly [endpoints: string, asked: string]> = {
  'is behind': ['40 5 41', '41 40'],
  'stands on a higher fork': ['40 2000@30 41 39', '41 40 39'],
  'has only just left for a higher fork': ['40 2000@41 41 39', '41 40 39'],
  'is on a fork of the same height': ['42@30 40 41 39', '41 40 39'],
  'is outvoted, although it is a quorum by itself': ['2000@30 40 41', '41 40'],
  hangs: ['hung 40 41 39', '41 40 39'],
}

for (const [name, [endpoints, expected]] of Object.entries(CASES))
  test(`a question never goes to an endpoint that ${name}`, async (context) => {
    // The wait for an answer keeps no process alive.
    const timer = setInterval(() => undefined, 1_000)
    context.after(() => clearInterval(timer))
    const asked = new Set<string>()
    await askAnyEndpoint(createAccess(endpoints), async (endpoint) => {
      if (asked.has(endpoint.name)) return
      asked.add(endpoint.name)
      throw new RpcError('refused', 'ask another')
    })
    assert.equal([...asked].join(' '), expected)
  })

for (const [endpoints, message] of [
  ['2000@30 dead dead dead', /dead does not answer/],
  ['40@30 41@30 42@30 43@30', /No 2 endpoints have the same recent block/],
] as const)
  test(`without a quorum, nobody of ${endpoints} is believed`, async (context) => {
    let nowMs = 0
    context.mock.method(performance, 'now', () => (nowMs += 4_000))
    await assert.rejects(
      askAnyEndpoint(createAccess(endpoints), async () => 'believed'),
      message,
    )
  })
