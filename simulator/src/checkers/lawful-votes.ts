import { describeBroken, LawfulLog, type Lineage, type RuleRecord } from '@shardnet/node/audit'
import type { Hash } from '@shardnet/protocol/primitives'
import { blockHashOf, type LogRecord } from '@shardnet/protocol/wire'
import type { Verdict } from './verdict.ts'

/** I9: every vote in the logs of one shard obeys the rules that the safety proof rests on. */
export class LawfulVotes {
  readonly genesisHash: Hash
  /** Of all logs. */
  readonly headers = new Map<Hash, Lineage>()
  /** By validator. `npm run prove` damages the records, and hands them to the proved reader. */
  readonly logs = new Map<string, { reader: LawfulLog; records: RuleRecord[]; length: number }>()
  /** Votes that were checked. */
  count = 0
  readonly #verdict: Verdict

  constructor(verdict: Verdict, genesisHash: Hash) {
    this.#verdict = verdict
    this.genesisHash = genesisHash
  }

  /** The next records in the log of the validator with this name. */
  onDurable(name: string, records: readonly LogRecord[]): void {
    const log = this.logs.get(name) ?? {
      reader: new LawfulLog({ hash: this.genesisHash, view: 0, height: 0 }, (hash) =>
        this.headers.get(hash),
      ),
      records: [],
      length: 0,
    }
    this.logs.set(name, log)
    for (const record of records) {
      log.length++
      const next = this.#read(record)
      if (next === null) continue
      log.records.push(next)
      const broken = log.reader.take(next)
      if (next.record !== 'vote') continue
      this.count++
      this.#verdict.check(broken.length === 0, 'I9 lawful votes', () => {
        return `${name}, record ${log.length}: ${describeBroken(next, broken)}`
      })
    }
  }

  #read(record: LogRecord): RuleRecord | null {
    if (record.kind === 'proposal') {
      const value = blockHashOf(record.proposal.header)
      this.headers.set(value, record.proposal.header)
      return { record: 'block', value }
    }
    if (record.kind !== 'vote' && record.kind !== 'certificate') return null
    const { kind, view, value } = record.kind === 'vote' ? record.vote : record.certificate
    return { record: record.kind, kind, view, value }
  }
}
