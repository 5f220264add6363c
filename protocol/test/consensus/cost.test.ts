import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Replica } from '../../src/consensus/replica.ts'
import { step } from '../../src/consensus/step.ts'
import { decodeWith } from '../../src/primitives/byte-reader.ts'
import { must } from '../../src/primitives/errors.ts'
import { domainHash, ZERO_HASH, type Hash } from '../../src/primitives/hash.ts'
import { blockHashOf } from '../../src/wire/block.ts'
import { importDigestOf } from '../../src/wire/import-bundle.ts'
import {
  readPeerMessage,
  encodePeerMessage,
  type PeerMessage,
} from '../../src/wire/peer-message.ts'
import type { Proposal } from '../../src/wire/proposal.ts'
import { Cluster } from './cluster.ts'
import { Forge } from './forge.ts'
import { NEIGHBOUR, Neighbour } from './neighbour.ts'
import { CLOCK, voter } from './voter.ts'

/** Aggregate signatures that one step may check: at 3 ms each, votes wait for it. */
const CHECKS_MAX = 16
const BYZANTINE = 3

function numbered(number: number): Hash {
  return domainHash('test/numbered', Uint8Array.of(number >> 8, number & 0xff))
}

test('a page of old certificates costs nobody a check', () => {
  const cluster = new Cluster(4, 51)
  const forge = new Forge(cluster)
  const { replica, feed } = voter(cluster, 0)
  const certificate = forge.certificate([1, 2, 3], 'commit', 2_000, numbered(0))
  feed({ kind: 'certificate', certificate }, 1)
  assert.equal(replica.committedView, 2_000)
  const old = Array.from({ length: 1_024 }, (_, at) => forge.certificate([1, 2, 3], 'skip', at + 1))
  const before = cluster.checks
  feed({ kind: 'certificates', certificates: old }, BYZANTINE)
  assert.equal(cluster.checks, before)
})

test('a range of blocks that nobody committed costs one check, whatever it carries', () => {
  const cluster = new Cluster(4, 52)
  const forge = new Forge(cluster)
  const { feed } = voter(cluster, 0)
  const skips = Array.from({ length: 16 }, (_, at) => forge.certificate([1, 2, 3], 'skip', at + 1))
  const proposals: Proposal[] = []
  for (let height = 1; height <= 64; height++) {
    const parent = proposals.at(-1)?.header
    const place = parent && { parentHash: blockHashOf(parent), parentView: parent.view }
    const skipCertificates = skips.map(({ view }) =>
      forge.certificate([1, 2, 3], 'skip', view + 16 * height),
    )
    proposals.push(forge.proposal(4 * height - 1, { height, ...place }, { skipCertificates }))
  }
  const last = proposals.at(-1)?.header
  assert(last)
  const certificate = {
    ...forge.certificate([1, 2, 3], 'commit', last.view, blockHashOf(last)),
    signature: new Uint8Array(96),
  }
  const before = cluster.checks
  feed({ kind: 'blocks', proposals, certificate }, BYZANTINE)
  assert.equal(cluster.checks - before, 1)
})

test('a member that floods others with false signatures is not listened to for long', () => {
  const cluster = new Cluster(4, 53)
  const forge = new Forge(cluster)
  const { feed } = voter(cluster, 0)
  const good = forge.certificate([1, 2, 3], 'skip', 5)
  const before = cluster.checks
  for (let number = 0; number < 1_000; number++) {
    const signature = new Uint8Array(96).fill(number & 0xff)
    signature[0] = number >> 8
    feed({ kind: 'certificate', certificate: { ...good, signature } }, BYZANTINE)
    const vote = { kind: 'prepare', view: 1, value: numbered(number), signature } as const
    feed({ kind: 'vote', vote: { ...vote, executedHeight: 0 } }, BYZANTINE)
  }
  assert(cluster.checks - before < 40, `${cluster.checks - before} checks`)
  const effects = feed({ kind: 'certificate', certificate: good }, 1)
  assert(effects.some((effect) => effect.kind === 'note' && effect.note.kind === 'enteredView'))
})

test('the same false certificate again costs nothing', () => {
  const cluster = new Cluster(4, 54)
  const forge = new Forge(cluster)
  const { feed } = voter(cluster, 0)
  const good = forge.certificate([1, 2, 3], 'skip', 5)
  const certificate = { ...good, signature: new Uint8Array(96) }
  feed({ kind: 'certificate', certificate }, 1)
  const before = cluster.checks
  feed({ kind: 'certificate', certificate }, 2)
  assert.equal(cluster.checks, before)
})

test('one bad vote among sixteen is found by halves', () => {
  const cluster = new Cluster(16, 55)
  const forge = new Forge(cluster)
  const { replica, feed } = voter(cluster, 0)
  const bad = forge.vote(5, 'skip', 2)
  assert(bad.kind === 'vote')
  feed({ kind: 'vote', vote: { ...bad.vote, signature: new Uint8Array(96) } }, 5)
  const before = cluster.checks
  for (let signer = 1; signer < 16; signer++)
    if (signer !== 5) feed(forge.vote(signer, 'skip', 2), signer)
  assert.equal(replica.certificates.of('skip').get(2)?.value, ZERO_HASH)
  assert.deepEqual([...replica.votes.suspects], [5])
  assert(cluster.checks - before <= 10, `${cluster.checks - before} checks`)
})

test('f bad votes in one round are found in as many steps', () => {
  const cluster = new Cluster(40, 55)
  const forge = new Forge(cluster)
  const { replica, feed } = voter(cluster, 0)
  const signers = Array.from({ length: 40 }, (_, signer) => signer)
  const forgers = new Set(signers.filter((signer) => signer % 2 === 1 && signer < 26))
  for (const signer of signers) {
    const message = forge.vote(signer, 'skip', 2)
    assert(message.kind === 'vote')
    const signature = forgers.has(signer) ? new Uint8Array(96) : message.vote.signature
    const before = cluster.checks
    if (signer > 0) feed({ kind: 'vote', vote: { ...message.vote, signature } }, signer)
    assert(cluster.checks - before <= 11, `${cluster.checks - before} checks`)
  }
  assert.equal(replica.votes.suspects.size, 13)
})

test('no step of a validator that catches up checks more than votes can wait for', () => {
  const cluster = new Cluster(4, 56)
  cluster.run(2_000)
  cluster.kill(3)
  for (let i = 0; i < 100; i++) {
    cluster.pack(i % 3, `transaction ${i}`)
    cluster.run(100)
  }
  cluster.run(3_000)
  cluster.boot(3)
  cluster.run(5_000)
  const [own, others] = [3, 0].map((index) => cluster.machine(index).committed.length)
  assert((own ?? 0) + 2 >= (others ?? 0) && (others ?? 0) > 20, `${own} of ${others}`)
  for (const { mostChecks } of cluster.machines)
    assert(mostChecks <= CHECKS_MAX, `${mostChecks} checks in one step`)
})

test('a page with more certificates than votes can wait for is not read', () => {
  const certificate = new Forge(new Cluster(4, 62)).certificate([1, 2, 3], 'skip', 1)
  const isRead = (length: number): boolean => {
    const certificates = Array.from({ length }, () => certificate)
    const bytes = encodePeerMessage({ kind: 'certificates', certificates })
    return decodeWith(bytes, readPeerMessage).kind !== 'malformed'
  }
  assert.deepEqual([isRead(1), isRead(CHECKS_MAX + 1)], [true, false])
})

test('old certificates are looked up, not searched for', () => {
  const cluster = new Cluster(4, 57)
  const forge = new Forge(cluster)
  const { replica, feed } = voter(cluster, 0)
  const heights = 4_096
  const base = must(replica.blocks.get(replica.tip.hash), 'the tip has an entry')
  let lookups = 0
  for (let height = 1; height <= heights; height++) {
    // Every second view was skipped.
    const view = () => (lookups++, 2 * height)
    const block = Object.defineProperty({ hash: numbered(height), view: 0, height }, 'view', {
      get: view,
    })
    replica.final.extend(block)
    replica.final.deliver()
  }
  const entries = replica.blocks as Map<Hash, typeof base>
  entries.set(replica.tip.hash, base)
  replica.certificates.commit({ view: 2 * heights, value: replica.tip.hash })
  for (let view = 4_001; view < 4_101; view++)
    feed(
      { kind: 'certificate', certificate: forge.certificate([1, 2, 3], 'skip', view) },
      BYZANTINE,
    )
  assert(lookups <= 3_000, `${lookups} blocks looked at for 100 certificates`)
  assert(!replica.isHalted)
  const certificate = forge.certificate([1, 2, 3], 'commit', 4_001, numbered(1))
  feed({ kind: 'certificate', certificate }, BYZANTINE)
  assert(
    replica.isHalted,
    'a committed block in a view that the final chain skipped is a second chain',
  )
})

test('repeated valid messages count against the budget of their sender', () => {
  const cluster = new Cluster(4, 58, [NEIGHBOUR])
  const forge = new Forge(cluster)
  const neighbour = new Neighbour(cluster.optionsOf(0).networkId, 4_096)
  const batches = Array.from({ length: 256 }, (_, at) => ({
    author: BYZANTINE,
    sequence: at + 1,
    length: 80,
    digest: numbered(at),
  }))
  const repeated: readonly PeerMessage[] = [
    { kind: 'import', bundle: neighbour.bundle({ count: 4_096 }) },
    { kind: 'proposal', proposal: forge.proposal(3, {}, { body: { imports: [], batches } }) },
  ]
  for (const message of repeated) {
    const { replica, feed } = voter(cluster, 0)
    let heard = 0
    while (heard < 1_000 && !replica.budgets.isOver(BYZANTINE, message.kind, CLOCK.monotonicMs)) {
      feed(message, BYZANTINE)
      heard++
    }
    assert(heard < 200, `${message.kind} was read ${heard} times`)
  }
})

test('repeated requests of one member for a block get one answer, and other members are still answered', () => {
  const cluster = new Cluster(4, 59)
  const { feed } = voter(cluster, 0)
  const proposal = new Forge(cluster).proposal(3, {})
  feed({ kind: 'proposal', proposal }, BYZANTINE)
  const ask = { kind: 'fetchProposal', hash: blockHashOf(proposal.header) } as const
  const answers = Array.from({ length: 100 }, () => feed(ask, BYZANTINE)).flat()
  const sent = answers.filter((effect) => effect.kind === 'send' && effect.purpose === 'sync')
  assert.equal(sent.length, 1)
  assert(
    feed(ask, 2).some((effect) => effect.kind === 'send'),
    'another member is answered',
  )
})

/** The bytes that a member gets for repeating its requests every 10 ms for 20 s. */
function bytesAnswered(replica: Replica, from: number, requests: readonly PeerMessage[]): number {
  let bytes = 0
  for (let ms = 0; ms < 20_000; ms += 10) {
    const clock = { ...CLOCK, monotonicMs: CLOCK.monotonicMs + ms }
    for (const message of requests)
      for (const effect of step(replica, { kind: 'message', from, message }, clock))
        if (effect.kind === 'send') bytes += encodePeerMessage(effect.message).length
  }
  return bytes
}

test('a waiting bundle or a page of certificates is repeated within a budget of bytes', () => {
  const cluster = new Cluster(4, 60, [NEIGHBOUR])
  const { replica, feed } = voter(cluster, 0)
  const neighbour = new Neighbour(cluster.optionsOf(0).networkId, 2_100)
  const bundles = [10, 1_050].map((first) => neighbour.bundle({ first, count: 1_024 }))
  for (const bundle of bundles) step(replica, { kind: 'foreignImport', from: 0, bundle }, CLOCK)
  const [waiting, other] = bundles.map(
    (bundle) => ({ kind: 'fetchImport', digest: importDigestOf(bundle) }) as const,
  )
  assert(waiting && other)
  const forge = new Forge(cluster)
  for (let view = 1; view <= 12; view++)
    feed({ kind: 'certificate', certificate: forge.certificate([1, 2, 3], 'skip', view) }, 1)
  const page = { kind: 'fetchCertificates', first: 1, last: 12 } as const
  const budget = 1024 * 1024 + 20 * 128 * 1024
  for (const [from, requests] of [[2, [waiting]] as const, [3, [page, page, page]] as const]) {
    const bytes = bytesAnswered(replica, from, requests)
    // The first answer is free, and the last one may exceed the budget.
    assert(bytes > 0.9 * budget && bytes < budget + 2 * 100_000, `${bytes} bytes`)
  }
  for (let count = 0; count < 100; count++) feed(page, 3)
  assert.equal(feed(page, 3).length, 0)
  assert.equal(feed(other, 3).length, 1, 'what a member has not had yet is free')
  assert.equal(feed(page, 1).length, 1, 'another member is answered')
})

test('blocks are repeated within a budget too, and repeated bundles use up none of it', () => {
  const cluster = new Cluster(4, 61, [NEIGHBOUR])
  const { replica, feed } = voter(cluster, 0)
  const forge = new Forge(cluster)
  const neighbour = new Neighbour(cluster.optionsOf(0).networkId, 4_200)
  const bundle = neighbour.bundle({ first: 10, count: 4_096 })
  step(replica, { kind: 'foreignImport', from: 0, bundle }, CLOCK)
  const batches = Array.from({ length: 256 }, (_, at) => {
    return { author: BYZANTINE, sequence: at + 1, length: 80, digest: numbered(at) }
  })
  const requests = [3, 7, 11, 15].map((view): PeerMessage => {
    const proposal = forge.proposal(view, {}, { body: { imports: [], batches } })
    feed({ kind: 'proposal', proposal }, BYZANTINE)
    return { kind: 'fetchProposal', hash: blockHashOf(proposal.header) }
  })
  feed({ kind: 'certificate', certificate: forge.certificate([1, 2, 3], 'skip', 1) }, 1)
  const budget = 1024 * 1024 + 20 * 128 * 1024
  const bytes = bytesAnswered(replica, BYZANTINE, requests)
  assert(bytes > 0.9 * budget && bytes < budget + 100_000, `${bytes} bytes`)
  // A member on a lossy link asks for the bundle again and again, and needs the rest meanwhile.
  const needed: readonly PeerMessage[] = [
    ...requests.slice(0, 1),
    { kind: 'fetchCertificates', first: 1, last: 1 },
  ]
  for (let ms = 20_000; ms < 30_000; ms += 400) {
    const clock = { ...CLOCK, monotonicMs: CLOCK.monotonicMs + ms }
    const ask = (message: PeerMessage) =>
      step(replica, { kind: 'message', from: 2, message }, clock).filter(
        (effect) => effect.kind === 'send',
      )
    ask({ kind: 'fetchImport', digest: importDigestOf(bundle) })
    assert.equal(needed.flatMap(ask).length, 2, `after ${ms} ms`)
  }
})
