import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { buildShareCommitment, splitSeed, drawMoves } from '@shardnet/protocol/membership'
import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  faultyMaxOf,
  seatName,
  type BlockHeader,
  type Seat,
} from '@shardnet/protocol/wire'
import { describeFinding } from '../src/index.ts'
import type { ShardRules } from '../src/formats/network.ts'
import { verifyRevealedSeed } from '../src/formats/own-sharing.ts'
import { Seating } from '../src/formats/seating.ts'
import { accuse, OTHER, rewrite } from './support/corruption.ts'
import { commitEnd, handOver, prune } from './support/epochs.ts'
import { hashOf, ReconfiguredNetwork, withProof, withStep } from './support/reconfigured.ts'
import { codesOf, run } from './support/run.ts'
import { factOf, runServed } from './support/served.ts'

test('a network passes whose validators have moved: stopped, running, and pruned', async () => {
  const network = new ReconfiguredNetwork()
  network.move()
  const { shard, validator } = network.move()
  const report = await run(network)
  assert.deepEqual(report.findings, [])
  assert.equal(report.checked.configurations, network.chain.newest)
  assert.equal(report.perShard[0]?.results['BUSY'], network.chain.newest)
  assert.equal((await runServed([network])).kind, 'passed')
  for (const one of network.shards) {
    const stayers = [0, 1, 2, 3].filter((index) => !one.pruned.has(index))
    prune(one, one.epoch, stayers)
  }
  // A crash right after `moved` leaves the snapshots of the former shard.
  network.shard(shard).logs[validator]?.splice(1)
  network.shard(shard).snapshots[validator] = must(network.shard(1 - shard).snapshots[0], 'files')
  assert.deepEqual((await run(network)).findings, [])
})

test('a running check names validators by id, whether they were read or not', async () => {
  const network = new ReconfiguredNetwork()
  const { chain } = network
  let seat = network.move()
  while (chain.idAt(seat, chain.newest).shard === seat.shard) seat = network.move()
  const ids = [0, 1, 2, 3].map((validator) =>
    seatName(chain.idAt({ shard: seat.shard, validator }, chain.newest)),
  )
  const lost = must(
    ids.find((id) => id.startsWith(`${seat.shard}/`)),
    'one has stayed',
  )
  const outcome = await runServed([network], { conducts: { [lost]: null } })
  const line = factOf(outcome, `shard ${seat.shard} of generation 1`)
  const read = ids.filter((id) => id !== lost).toSorted()
  assert.match(
    line,
    new RegExp(`^validators ${read.join(', ')} read.*not read: validator ${lost} `),
  )
})

test('a validator that moves back to a shard is reported at height 0, not at its former height', async () => {
  const network = new ReconfiguredNetwork()
  const firstLogs = network.shards.map(({ logs }) => [...logs])
  const { chain } = network
  const firstSeatOf = (seat: Seat) => chain.seatOf(chain.idAt(seat, chain.newest), 0)
  let seat = network.move()
  while (firstSeatOf(seat).shard !== seat.shard) seat = network.move()
  const first = firstLogs[seat.shard]?.[firstSeatOf(seat).validator]
  const log = must(network.shard(seat.shard).logs[seat.validator], 'a log')
  network.shard(seat.shard).pruned.delete(seat.validator)
  log.splice(1)
  log.unshift(...must(first, 'its first log'))
  const { findings, perShard } = await run(network)
  assert.deepEqual(findings, [])
  const own = perShard[seat.shard]?.validators.find((one) => one.validator === seat.validator)
  assert.partialDeepStrictEqual(own, { height: 0, isObserver: true })
})

const LOST = { shard: 1, validator: 2 }
const UNPROVEN = { proofOfPossession: 'c0'.padEnd(192, '0') }

test('a network passes whose keys are replaced, beside requests that fail', async () => {
  const network = new ReconfiguredNetwork()
  const zero = network.shard(0)
  const wrong = [UNPROVEN, { peerSignature: '00'.repeat(64) }, { blsKey: 'ff'.repeat(48) }]
  const requests = [...wrong, {}, {}].map((change) => network.registration(LOST, change))
  requests.push(network.registration({ shard: 0, validator: 1 }))
  zero.extend({ batches: [zero.batch(0, requests)] })
  network.apply().apply().reconfigure()
  assert.deepEqual(
    network.chain.at(1)?.replacements?.map(({ id }) => id),
    [LOST],
  )
  const report = await run(network)
  assert.deepEqual(report.findings, [])
  assert.partialDeepStrictEqual(report.perShard[0]?.results, { DECLINED: 3, OK: 2, STALE: 1 })
  prune(
    zero,
    zero.epoch,
    [0, 1, 2, 3].filter((index) => !zero.pruned.has(index)),
  )
  assert.deepEqual((await run(network)).findings, [])
})

test('the log of a key that has yet to join need not have the votes of the former key', async () => {
  const network = new ReconfiguredNetwork()
  for (const shard of network.shards) shard.extend()
  network.shard(1).logs[2]?.splice(1)
  assert.deepEqual((await run(network)).findings, [])
})

function finds(
  title: string,
  expected: RegExp,
  bend: (network: ReconfiguredNetwork, newcomer: Seat) => unknown,
): void {
  test(`${title} is found`, async () => {
    const network = new ReconfiguredNetwork()
    bend(network, network.move())
    assert.match((await run(network)).findings.map(describeFinding).join('\n'), expected)
  })
}

finds('a key that joins without a proof of possession', /[rR]oot/, (network) => {
  const zero = network.shard(0)
  const batches = [zero.batch(0, [network.registration(LOST, UNPROVEN)])]
  zero.extend({ batches, bend: { execute: () => network.registration(LOST) } })
  zero.extend()
})

function withRandomness(header: BlockHeader, number: number): BlockHeader {
  const roots = { ...header.executed.roots, next: { number, randomness: OTHER } }
  return { ...header, executed: { ...header.executed, roots } }
}

finds(
  'a second vote in a seat that was taken twice',
  /doubleVote: .*\(id 1\/\d\)/,
  (network, { validator }) => {
    const zero = network.shard(0)
    const log = must(zero.logs[validator], 'a log')
    log.push(...log.slice(0, 2), [
      { kind: 'vote', vote: zero.vote(validator, 'prepare', zero.view, OTHER) },
    ])
  },
)

finds('a vote between two seats', /voteByObserver.*between two seats/, (network, { validator }) => {
  const vote = network.shard(0).vote(validator, 'prepare', 1, OTHER)
  network.shard(0).logs[validator]?.[0]?.push({ kind: 'vote', vote })
})

finds('a move to a chosen seat', /seatWrong.*not drawn for it/, (network) =>
  rewrite(network, 0, (one) =>
    one.kind === 'moved' ? { ...one, validator: one.validator ^ 1 } : one,
  ),
)

finds('a vote for a contribution without its share', /voteUnsupported.*share/, (network) =>
  rewrite(network, 0, (one) => (one.kind === 'share' ? null : one)),
)

finds('randomness from a seed that was not contributed', /randomnessWrong/, (network) => {
  const zero = network.shard(0)
  const first = network.contribute()
  const step = network.contribute()
  assert.ok(step.kind === 'seeds')
  zero.extend(withStep(first))
  const { bend } = withStep({ ...step, seeds: step.seeds.map((one) => ({ ...one, seed: OTHER })) })
  zero.extend({ bend: { ...bend, block: { draw: { step, proposer: 0 } } } })
  zero.extend()
})

finds('an epoch that goes on after a draw', /epochEndWrong/, (network) => {
  for (const step of [network.contribute(), network.contribute()])
    network.shard(0).extend(withStep(step))
  network.shard(0).extend()
  network.shard(0).extend()
})

finds(
  'a committee that stays after its last epoch',
  /configurationWrong.*is under configurations/,
  (network) => {
    const zero = network.shard(0)
    for (const step of [network.contribute(), network.contribute()]) zero.extend(withStep(step))
    zero.extend()
    const link = commitEnd(zero)
    zero.log(0, { kind: 'link', link })
    handOver(zero, link)
    zero.extend()
    network.shard(1).extend({ imports: [zero.bundle(1, 0)] })
  },
)

finds('a bundle from two configurations ago', /configurationWrong.*imports a bundle/, (network) => {
  const old = network.shard(1).bundle(0, network.chain.newest - 1)
  network
    .reconfigure()
    .reconfigure()
    .shard(0)
    .extend({ imports: [old], bend: { block: { imports: [] } } })
})

finds(
  'a configuration that another shard certified',
  /configurationWrong.*not certified/,
  (network) => {
    const one = network.shard(1)
    const header = withRandomness(must(one.tip.header, 'a block'), network.chain.newest + 1)
    network.proofs[0]?.push({
      header,
      certificate: one.certificate('commit', header.view, blockHashOf(header)),
    })
  },
)

const UNPROVED = /configurationWrong.*the block carries an invalid proof/

/** The next configuration, certified by the committee of a shard. */
function madeUpBy(network: ReconfiguredNetwork, index: number) {
  const shard = network.shard(index)
  const header = withRandomness(must(shard.tip.header, 'a block'), network.chain.newest + 1)
  return { header, certificate: shard.certificate('commit', header.view, blockHashOf(header)) }
}

finds('a block with a configuration that its own shard certified', UNPROVED, (network) =>
  network.shard(1).extend(withProof(madeUpBy(network, 1))),
)

finds('a block with the proof of its own configuration', UNPROVED, ({ chain, shards }) =>
  shards[1]?.extend(withProof(must(chain.proofOf(chain.newest), 'a proof'))),
)

finds('a block of shard 0 with a proof', UNPROVED, (network) =>
  network.shard(0).extend(withProof(madeUpBy(network, 0))),
)

finds('an epoch that goes on after a proof', /epochEndWrong/, (network) => {
  network.shard(1).extend(withProof(madeUpBy(network, 0)))
  network.shard(1).extend()
})

finds(
  'a second certified configuration of one number',
  /fork.*certified: .* and configuration 1 by/,
  (network) => {
    const header = withRandomness(must(network.chain.proofOf(1), 'a proof').header, 1)
    const certificate = new ReconfiguredNetwork()
      .shard(0)
      .certificate('commit', header.view, blockHashOf(header))
    network.proofs[7] = [{ header, certificate }]
  },
)

test('a forged configuration in the first folder blames its owner, and nobody else', async () => {
  const network = new ReconfiguredNetwork().reconfigure()
  const proof = must(network.chain.proofOf(1), 'a proof')
  const { shard, validator } = network.chain.seatOf({ shard: 0, validator: 0 }, 1)
  network.proofs[4 * shard + validator] = [{ ...proof, header: withRandomness(proof.header, 1) }]
  const findings = (await run(network)).findings.map(describeFinding)
  assert.match(findings.join('\n'), /^configurationWrong: shard 0 validator 0: .*$/)
})

test('misbehaviour is expected of a faulty validator, and not of whoever gets its seat', async () => {
  const network = new ReconfiguredNetwork()
  const seat = { shard: 0, validator: 1 }
  const holder = () => network.chain.idAt(seat, network.chain.newest)
  while (holder().shard === 0) network.reconfigure()
  accuse(network, 1)
  network.shard(0).logs[2]?.push(must(network.shard(0).logs[0]?.at(-1), 'the evidence'))
  assert.deepEqual(codesOf(await run(network, { faulty: [holder()] })), [])
  assert.deepEqual(codesOf(await run(network, { faulty: [seat] })), ['misbehaviour'])
})

const sizes = fc.integer({ min: 4, max: 70 })
const hashes = fc.string().map(hashOf)

test('the audit draws the seats that validators draw', async () => {
  const keys = new ReconfiguredNetwork().chain.keysOf(LOST)
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 6 }), sizes, hashes, (length, size, randomness) => {
      const rules = Array.from(
        { length },
        (_, shard) => ({ shard, size, committee: {} }) as ShardRules,
      )
      const seating = new Seating(rules)
      const id = { shard: size % length, validator: length % size }
      const replacements = randomness < '4' ? [{ id, keys }] : undefined
      seating.add(randomness, replacements)
      const moves = drawMoves(
        { number: 1, randomness, ...(replacements && { replacements }) },
        rules.map(() => size),
      )
      for (const { from, to } of moves) assert.deepEqual(seating.seatOf(from, 1), to)
      if (replacements) assert.deepEqual(seating.seatOf(id, 1), id)
    }),
  )
})

test('f + 1 shares prove that a contribution is void exactly if one share under its root is wrong', async () => {
  await fc.assert(
    fc.property(sizes, hashes, fc.nat(), (size, seed, at) => {
      const sharing = { context: OTHER, contributor: at % size, size }
      const good = splitSeed(sharing, seed)
      const bad = buildShareCommitment(
        sharing,
        good.map(({ value }) => value).with(at % size, OTHER),
      )
      const revealed = [good, bad].map((all) => {
        const contribution = { ...sharing, root: must(all[0], 'a share').root }
        const shares = all
          .map((share, member) => ({ ...share, member }))
          .slice(-faultyMaxOf(size) - 1)
        const twice = shares.with(0, must(shares[1], 'a share'))
        const forged = shares.map((share) => ({ ...share, value: seed }))
        for (const wrong of [shares.slice(1), twice, forged])
          assert.equal(
            verifyRevealedSeed({ kind: 'void', ...sharing, shares: wrong }, contribution),
            null,
          )
        return [
          verifyRevealedSeed(
            { kind: 'seeds', ...sharing, seeds: [{ ...sharing, seed }] },
            contribution,
          ),
          verifyRevealedSeed({ kind: 'void', ...sharing, shares }, contribution),
        ]
      })
      assert.deepEqual(revealed, [
        [seed, null],
        [null, ZERO_HASH],
      ])
    }),
    { numRuns: 25 },
  )
})
