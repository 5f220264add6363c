import type { ExecutedBlock } from '../../../src/ledger/executed-block.ts'
import type { Ledger } from '../../../src/ledger/ledger.ts'
import { ByteWriter } from '../../../src/primitives/byte-writer.ts'
import { must } from '../../../src/primitives/errors.ts'
import { decisionNameOf, type DealTerms, type DecisionName } from '../../../src/wire/deal.ts'
import { writeOutboxMessage, type OutboxMessage } from '../../../src/wire/outbox-message.ts'
import type { ResultName } from '../../../src/wire/result-code.ts'
import {
  batchOf,
  blockOf,
  bundleOf,
  genesisLedger,
  resultsOf,
  type GenesisOptions,
  type TestAccount,
  type TestLock,
  type TestTransaction,
  supplyOf,
} from './world.ts'

/** The lock of an account for a deal, with the least fee. */
export function lockOf(from: TestAccount, terms: DealTerms, nonce?: number): TestLock {
  const index = terms.payers.findIndex(({ address }) => address === from.address)
  const own = nonce ?? (index === 0 ? terms.firstNonce : 0)
  return { from, nonce: own, fee: 100, lock: { terms, index } }
}

/** The ledgers of three shards; the test decides who executes what, and when. */
export class Shards {
  readonly ledgers: Ledger[]
  /** Of all shards, in order. */
  readonly decisions: DecisionName[] = []

  constructor(options: GenesisOptions = {}) {
    this.ledgers = [0, 1, 2].map((shard) => genesisLedger(shard, 3, options))
  }

  at(shard: number): Ledger {
    return must(this.ledgers[shard], 'a shard')
  }

  /** One block in the shard of the transactions' payers. */
  submit(...transactions: readonly TestTransaction[]): ResultName[] {
    const { shard } = must(transactions[0], 'a transaction').from
    return resultsOf(this.execute(shard, { batches: [batchOf(transactions)] }))
  }

  /** One block with what the source has sent, and what it acknowledges. */
  deliver(source: number, shard: number, countMax?: number): ExecutedBlock {
    const bundle = bundleOf(this.at(source), shard, this.#nextOf(source, shard), countMax)
    return this.execute(shard, { imports: [bundle] })
  }

  /** One block with messages that a captured shard made up. It acknowledges nothing. */
  forge(source: number, shard: number, messages: readonly OutboxMessage[]): ExecutedBlock {
    const writer = new ByteWriter()
    for (const message of messages) writeOutboxMessage(writer, message)
    const range = { first: this.#nextOf(source, shard), count: messages.length }
    const bundle = { ...bundleOf(this.at(source), shard, 0), ...range, messages: writer.finish() }
    return this.execute(shard, { imports: [bundle] })
  }

  /** Empty blocks up to a height. */
  idle(shard: number, height: number): void {
    while (this.at(shard).height < height) this.execute(shard, {})
  }

  /** Delivers everything twice: a deposit, and what it leads to. */
  exchange(): void {
    for (const _ of [1, 2])
      for (const shard of [0, 1, 2])
        for (const source of [0, 1, 2]) if (source !== shard) this.deliver(source, shard)
  }

  execute(shard: number, parts: Parameters<typeof blockOf>[1]): ExecutedBlock {
    const executed = this.at(shard).executeBlock(blockOf(this.at(shard), parts))
    this.decisions.push(...executed.event.decisions.map(({ code }) => decisionNameOf(code)))
    return executed
  }

  balancesOf(...accounts: readonly Pick<TestAccount, 'shard' | 'address'>[]): number[] {
    return accounts.map(({ shard, address }) => Number(this.at(shard).accountOf(address)?.balance))
  }

  get escrows(): number {
    return this.ledgers.reduce((sum, ledger) => sum + ledger.escrowSummary().count, 0)
  }

  get supply(): bigint {
    return supplyOf(this.ledgers)
  }

  #nextOf(source: number, shard: number): number {
    const ledger = this.at(shard)
    return must(ledger.pairAt(ledger.height, source), 'a pair').inNext
  }
}
