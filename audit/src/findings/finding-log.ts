import type { Seat, ValidatorId } from '@shardnet/protocol/wire'
import type { CheckedCounts, Finding } from './report.ts'

/** Maximum findings listed for one kind. One broken rule usually breaks all that follows. */
const FINDINGS_PER_KIND_MAX = 20

/** The validator that owns a folder: its id, and its seat at a given point of its log. */
export type Owner = Seat & { readonly id: ValidatorId }

/** The part of a {@link FindingLog} that checks write to. */
export type FindingSink = Pick<FindingLog, 'add' | 'checked'>

/**
 * Gathers findings and counts of one generation. Equal findings count once; the order is that of
 * `sorted`, not of discovery.
 */
export class FindingLog {
  readonly checked: CheckedCounts = {
    folders: 0,
    logBytes: 0,
    groups: 0,
    records: 0,
    tornBytes: 0,
    certificates: 0,
    votes: 0,
    evidence: 0,
    proposals: 0,
    blocks: 0,
    batches: 0,
    batchRecords: 0,
    transactions: 0,
    transactionSignatures: 0,
    imports: 0,
    messages: 0,
    rootsCompared: 0,
    configurations: 0,
    evmBlocks: 0,
    evmBlocksExecutedAgain: 0,
    callsSent: 0,
    callsDelivered: 0,
    callsFailed: 0,
    callsRetried: 0,
  }
  readonly #kinds = new Map<string, Map<string, Finding>>()
  readonly #faulty: readonly { readonly shard: number; readonly validator: number }[]

  /**
   * Creates an empty log of findings.
   * @param faulty the validators whose misbehaviour is expected.
   */
  constructor(faulty: readonly { readonly shard: number; readonly validator: number }[]) {
    this.#faulty = faulty
  }

  /**
   * Returns a view of the log of findings that adds the validator id to each finding about a seat.
   */
  withIds(idAt: (seat: Seat) => ValidatorId): FindingSink {
    const add = (finding: Finding): void => {
      const { shard, validator } = finding
      this.add(validator === undefined ? finding : { id: idAt({ shard, validator }), ...finding })
    }
    return { checked: this.checked, add }
  }

  add({ id, ...atSeat }: Finding): void {
    const { code } = atSeat
    const { shard, validator } = id ?? atSeat
    const isOwner = (one: Pick<Finding, 'shard' | 'validator'>) =>
      one.shard === shard && one.validator === validator
    const finding = id === undefined || isOwner(atSeat) ? atSeat : { ...atSeat, id }
    const isExpected = this.#faulty.some(isOwner)
    if (isExpected && (code === 'misbehaviour' || code === 'authorEquivocation')) return
    const kind = `${finding.code} ${finding.shard} ${shard}/${validator ?? ''}`
    const known = this.#kinds.getOrInsertComputed(kind, () => new Map<string, Finding>())
    known.set(`${finding.height ?? ''} ${finding.message}`, finding)
  }

  hasAny(codes: readonly Finding['code'][]): boolean {
    return codes.some((code) => this.#kinds.keys().some((kind) => kind.startsWith(`${code} `)))
  }

  /**
   * Returns the findings up to the limit of each kind, sorted by shard, height, validator, code and
   * message.
   */
  sorted(): { readonly findings: readonly Finding[]; readonly leftOut: number } {
    let leftOut = 0
    const findings: Finding[] = []
    for (const kind of this.#kinds.values()) {
      const ordered = [...kind.values()].toSorted(compareFindings)
      leftOut += Math.max(0, ordered.length - FINDINGS_PER_KIND_MAX)
      findings.push(...ordered.slice(0, FINDINGS_PER_KIND_MAX))
    }
    return { findings: findings.toSorted(compareFindings), leftOut }
  }
}

function compareFindings(a: Finding, b: Finding): number {
  return (
    a.shard - b.shard ||
    (a.height ?? -1) - (b.height ?? -1) ||
    (a.validator ?? -1) - (b.validator ?? -1) ||
    compareText(a.code, b.code) ||
    compareText(a.message, b.message)
  )
}

function compareText(a: string, b: string): number {
  if (a === b) return 0
  return a < b ? -1 : 1
}
