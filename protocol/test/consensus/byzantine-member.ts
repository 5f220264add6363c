import assert from 'node:assert/strict'
import type { Hash } from '../../src/primitives/hash.ts'
import { batchDigestOf } from '../../src/wire/batch.ts'
import {
  type BatchReference,
  type BlockBody,
  blockHashOf,
  type ImportReference,
} from '../../src/wire/block.ts'
import { importDigestOf, importRangeOf, type ImportBundle } from '../../src/wire/import-bundle.ts'
import type { PeerMessage } from '../../src/wire/peer-message.ts'
import type { Proposal } from '../../src/wire/proposal.ts'
import type { Cluster } from './cluster.ts'
import { Forge } from './forge.ts'

/** A member whose process is down, and in whose name a test proposes and answers requests. */
export class ByzantineMember {
  readonly seat: number
  readonly honest: readonly number[]
  readonly forge: Forge
  readonly #cluster: Cluster
  readonly #answers = new Map<Hash, PeerMessage>()

  constructor(cluster: Cluster, seat: number) {
    this.seat = seat
    this.honest = [...cluster.machines.keys()].filter((other) => other !== seat)
    this.forge = new Forge(cluster)
    this.#cluster = cluster
    cluster.kill(seat)
    cluster.tamper = (from, to, message) => {
      const isRequest = message.kind === 'fetchBatch' || message.kind === 'fetchImport'
      const answer = to === seat && isRequest ? this.#answers.get(message.digest) : undefined
      if (answer !== undefined) this.send([from], answer)
      if (to === seat && message.kind === 'ping') this.send([from], { kind: 'pong' })
      return [message]
    }
  }

  send(to: readonly number[], message: PeerMessage): void {
    this.#cluster.send(this.seat, to, message)
  }

  /** Signs a batch, which it sends to whoever asks, and pushes to some. */
  batch(sequence: number, text: string, to: readonly number[] = []): BatchReference {
    const batch = this.forge.batch(this.seat, sequence, text)
    const digest = batchDigestOf(batch.signed.header)
    this.#answers.set(digest, batch)
    this.send(to, batch)
    return { author: this.seat, sequence, length: batch.body.length, digest }
  }

  bundle(bundle: ImportBundle): ImportReference {
    const digest = importDigestOf(bundle)
    this.#answers.set(digest, { kind: 'import', bundle })
    return { ...importRangeOf(bundle), digest }
  }

  block(proposal: Proposal): Hash {
    const hash = blockHashOf(proposal.header)
    this.#answers.set(hash, { kind: 'proposal', proposal })
    return hash
  }

  /** The last of its batches that the first honest member has seen ordered. */
  get ordered(): number {
    return this.#replica.finalOrdering.lastSequence[this.seat] ?? 0
  }

  get #replica() {
    return this.#cluster.machine(this.honest[0] ?? 0).replica
  }

  /** Runs the cluster until the others wait for a block of this member on a final parent. */
  awaitTurn(): void {
    const { view: from } = this.#replica
    const isWaiting = (seat: number) => {
      const { view, tip, own, parameters } = this.#cluster.machine(seat).replica
      const isOurs = view > from && view % parameters.size === this.seat
      return isOurs && tip.view === view - 1 && own.of(view)?.skip !== true
    }
    for (let waits = 0; !this.honest.every(isWaiting); waits++) {
      assert(waits < 20_000, 'the member gets a turn')
      this.#cluster.run(10)
    }
  }

  /** Proposes a body to some members, in the turn that `awaitTurn` reached. */
  propose(to: readonly number[], body: Partial<BlockBody>): void {
    const { view, tip, blocks, certificates, wallMs } = this.#replica
    const parent = blocks.get(tip.hash)
    assert(parent)
    const certificate = certificates.of('commit').get(tip.view) ?? null
    const header = {
      height: tip.height + 1,
      parentHash: tip.hash,
      parentView: tip.view,
      timeMs: Math.max(wallMs, parent.timeMs + 1),
      executed: parent.executed,
      lastCommitted: { view: tip.view, hash: tip.hash },
    }
    const proposal = this.forge.proposal(view, header, {
      body: { imports: [], batches: [], ...body },
      parentCertificate: certificate,
      commitCertificate: certificate,
    })
    this.send(to, { kind: 'proposal', proposal })
  }
}
