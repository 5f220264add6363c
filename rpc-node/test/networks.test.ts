import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type CommitEvent, drainRound } from '@shardnet/protocol/wire'
import type { NetworkDescription, TestnetDescription } from '../src/description.ts'
import { Networks } from '../src/follow/networks.ts'
import { Pauses } from '../src/follow/pauses.ts'
import type { KnownNetworks, Ports } from '../src/ports.ts'

const OLD = '1'.repeat(64)
const NEW = '2'.repeat(64)

/** Knows a network of one shard, and one of two with this predecessor. */
function archiveWith(predecessor: string | undefined): KnownNetworks {
  const geneses = new Map([
    [OLD, { shards: 1 }],
    [NEW, { shards: 2, predecessor }],
  ])
  const get = (id: string) => (geneses.has(id) ? { genesis: geneses.get(id) } : undefined)
  return { get } as unknown as KnownNetworks
}

function describe(port: number): TestnetDescription {
  const network = (generation: number, networkId: string): NetworkDescription => {
    const addresses = Array.from({ length: generation }, () => [`127.0.0.1:${port}`])
    return { generation, networkId, shards: generation, validatorsPerShard: 1, addresses }
  }
  const networks = [network(1, OLD), network(2, NEW)]
  return { name: 'demo', corsOrigins: [], serving: 1, networks, faults: [], resharding: null }
}

/** Returns the generation that serves after the new shards have reached these heights. */
function follow(predecessor: string | undefined) {
  let heights = [0, 0]
  const ignore = () => undefined
  const createFeed = ({ networkId }: NetworkDescription) => ({
    heights: () => (networkId === NEW ? heights : [9]),
    reachedBy: () => null,
    followFrom: ignore,
    open: ignore,
    tick: ignore,
    close: ignore,
  })
  const clock = { wallMs: () => 0, nowMs: () => 0 }
  const ports = { clock, archive: archiveWith(predecessor), validators: { createFeed } }
  const listener = { startHeightOf: () => 0, onBlock: ignore, onGap: ignore }
  const networks = new Networks(listener, ports as unknown as Ports)
  return (reached: number[], description: TestnetDescription) => {
    heights = reached
    networks.tick(description)
    return networks.serving?.description.generation
  }
}

test('a successor serves once each of its shards has a block, before the description says so', () => {
  const servingAt = follow(OLD)
  const description = describe(1)
  assert.equal(servingAt([0, 0], description), 1)
  assert.equal(servingAt([5, 0], description), 1)
  assert.equal(servingAt([5, 1], description), 2)
  assert.equal(servingAt([0, 0], describe(2)), 2, 'new addresses do not turn it back')
})

test('a network with a new ledger serves only when the description says so', () => {
  const servingAt = follow(undefined)
  assert.equal(servingAt([5, 5], describe(1)), 1)
  assert.equal(servingAt([5, 5], { ...describe(1), serving: 2 }), 2)
})

test('a pause lasts from the stop of the last attempt until the last shard can hold transactions', () => {
  const event = (shard: number, height: number, timeMs: number, drain?: object) =>
    ({ shard, height, timeMs, drain }) as CommitEvent
  const old = [
    event(0, 7, 100),
    event(0, 8, 200, { attempt: 1, round: drainRound.stopped }),
    event(0, 9, 300, { attempt: 1, round: drainRound.open }),
    event(0, 10, 1_000, { attempt: 2, round: drainRound.stopped }),
    event(0, 11, 1_100, { attempt: 2, round: drainRound.decided }),
  ]
  const next = [event(1, 1, 1_200), event(0, 2, 1_300), event(0, 3, 1_900), event(1, 2, 1_750)]
  const measure = (before: CommitEvent[], after: CommitEvent[]) => {
    const pauses = new Pauses(archiveWith(OLD))
    for (const each of before) pauses.onBlock(OLD, each)
    for (const each of after) pauses.onBlock(NEW, each)
    return pauses.lengthMsBefore(NEW)
  }
  assert.equal(measure(old, next), 750)
  assert.equal(measure(old, next.slice(0, -1)), null, 'a shard is missing')
  assert.equal(measure(old.slice(-1), next), null, 'the stop was not seen')
})
