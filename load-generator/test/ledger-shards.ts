import { Ledger } from '@shardnet/protocol/ledger'
import { KeyedHash, must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { blockOf, ledgerAfter } from '@shardnet/protocol/testing'
import type { CommitEvent, ImportBundle } from '@shardnet/protocol/wire'
import { ACCOUNT_ROW_BYTES, type LoadNetwork } from '../src/common/network.ts'

/** What a shard executes in place of a transaction: a seeded bug, or null to leave it out. */
export type Tampering = (transaction: Uint8Array) => Uint8Array | null

/** Real ledgers without consensus: a block takes all that the other shards have sent so far. */
export class LedgerShards {
  readonly ledgers: readonly Ledger[]
  /** Every event so far, in the order in which they were made. */
  readonly events: CommitEvent[] = []
  tamper: Tampering = (transaction) => transaction
  /** A successor's blocks are later than those of its predecessor. */
  readonly #beginsAtMs: number

  /** `origin`: the balance of each account, or the predecessor. */
  constructor(
    { networkId, shards, accounts, accountTable }: LoadNetwork,
    origin: number | LedgerShards,
  ) {
    const bytes = accounts.perShard * ACCOUNT_ROW_BYTES
    this.#beginsAtMs = typeof origin === 'number' ? 0 : (origin.events.at(-1)?.timeMs ?? 0)
    this.ledgers = Array.from({ length: shards }, (_, shard) => {
      const parameters = { networkId, shard, shards, outboxWindow: 4_096, accountsMax: 10_000 }
      if (typeof origin !== 'number') return ledgerAfter(origin.ledgers, parameters)
      const rows = accountTable.subarray(shard * bytes, (shard + 1) * bytes)
      return Ledger.genesis(parameters, rows, origin, new KeyedHash(1, 2))
    })
  }

  execute(shard: number, transactions: readonly Uint8Array[]): CommitEvent {
    const ledger = must(this.ledgers[shard], 'a ledger')
    const kept = transactions.flatMap((transaction) => this.tamper(transaction) ?? [])
    const body = new Uint8Array(Buffer.concat(kept))
    const batch = { author: 0, sequence: ledger.height + 1, digest: ZERO_HASH, body }
    const imports = this.ledgers.flatMap((source) => bundleOf(source, ledger) ?? [])
    const block = blockOf(ledger, { imports, batches: kept.length > 0 ? [batch] : [] })
    const executed = ledger.executeBlock(block).event
    const event = { ...executed, timeMs: this.#beginsAtMs + executed.timeMs }
    this.events.push(event)
    return event
  }
}

function bundleOf(source: Ledger, destination: Ledger): ImportBundle | null {
  if (source === destination) return null
  const { shard } = source.parameters
  const first = destination.pairAt(destination.height, shard)?.inNext ?? 0
  const range = source.bundleRange(source.height, destination.parameters.shard, first, 4_096)
  // A ledger reads only the shard of the header; ordering has checked the rest.
  return range === null ? null : ({ ...range, header: { shard } } as unknown as ImportBundle)
}
