/**
 * Checks the cut of a resharding, which is the state that a successor inherits. A successor that
 * does not start from exported snapshots may run only if its predecessor decided for it. Each shard
 * of a successor must begin with exactly the accounts and cells of its slots, without system cells.
 * The audit computes that state itself from the predecessor's final state, and compares it with the
 * certified headers of epoch 0, with snapshot 1 and with the validators' `inherited.json`. If the
 * final state is unknown, those are still compared with each other, but the cut cannot pass.
 */
import type { Roots } from '@shardnet/protocol/wire'
import { listProvedEpochLinks } from '../read/chain.ts'
import { type DrainOutcome, explainRefusal, explainUnknownInheritance } from './drain-outcome.ts'
import type { FindingLog } from '../findings/finding-log.ts'
import type { FolderFacts } from '../read/folder.ts'
import { computeInheritedState } from '../replay/inherited-state.ts'
import type { InheritedNote } from '../read/inherited-note.ts'
import { hexOfText } from '../formats/message.ts'
import { Replay, type ReplayHooks, type ReplayState } from '../replay/replay.ts'
import type { CutEvidence, ShardCut } from '../findings/report.ts'
import type { ShardRecords } from '../read/shard-records.ts'
import { loadSnapshot } from '../read/snapshot-reader.ts'
import { describeDrainRound, isSystemCellKey } from '../formats/system-cells.ts'

/** Maximum number of differing rows that are reported. One usually comes with many others. */
const DIFFERENCES_MAX = 10

/** The roots and the state of a shard at height 0. */
export interface ShardStart {
  /** The state roots that a shard's chain starts from. */
  readonly roots: Roots
  /** The replay of the shard's initial state; null if the audit cannot compute that state. */
  readonly replay: Replay | null
}

/**
 * The first roots of a successor's shard, as a header, a snapshot or an `inherited.json` states
 * them.
 */
interface Claim {
  readonly evidence: CutEvidence
  readonly roots: InheritedNote['roots'] & Pick<Roots, 'drain'>
  readonly validator?: number
}

/** What a generation leaves to its successor. */
export interface Inheritance {
  readonly outcome: DrainOutcome
  /** The replays by shard, of which a piece has only its own. */
  readonly replays: readonly (Replay | undefined)[]
}

/** An inheritance that cannot be determined. `reason` completes the phrase "not checked: …". */
export function createUnknownInheritance(reason: string): Inheritance {
  return { outcome: { kind: 'unknown', reason }, replays: [] }
}

/**
 * Compares the first state of a successor's shard with the state that it should inherit, as the
 * audit computes it from the predecessor's final state.
 */
export class CutCheck {
  readonly #records: ShardRecords
  readonly #folders: readonly FolderFacts[]
  readonly #findings: FindingLog

  constructor(records: ShardRecords, folders: readonly FolderFacts[], findings: FindingLog) {
    this.#records = records
    this.#folders = folders
    this.#findings = findings
  }

  /**
   * Compares the state that a successor's shard began with to the state that it should inherit. The
   * returned start is the one that the shard really had, so that a wrong cut hides no later fault.
   */
  run(
    { outcome, replays }: Inheritance,
    hooks: ReplayHooks,
  ): { readonly start: ShardStart; readonly cut: ShardCut } {
    const { rules } = this.#records
    const { shard, shards } = rules
    const claims = this.#claims()
    const claimed = claims[0]?.roots as Roots | undefined
    const unchecked = (reason: string) => ({ kind: 'notChecked', shard, reason }) as const
    if (outcome.kind === 'decided' && explainRefusal(outcome, rules) === null)
      this.#checkAttempt(outcome.drain.attempt)
    const unknown = explainUnknownInheritance(outcome, rules, shard)
    if (unknown !== null) {
      this.#checkAlone(claims)
      const roots = claimed ?? new Replay(rules).roots()
      return { start: { roots, replay: null }, cut: unchecked(unknown) }
    }
    const replay = new Replay(rules, hooks, computeInheritedState(replays, shard, shards))
    const own = replay.roots()
    if (claimed === undefined) {
      const reason = this.#folders.some((folder) => folder.hasStarted)
        ? 'no validator has its first epoch link, snapshot 1 or inherited.json'
        : 'no validator has inherited the predecessor’s state'
      return { start: { roots: own, replay }, cut: unchecked(reason) }
    }
    this.#compare(claims, replay)
    const against = [...new Set(claims.map(({ evidence }) => evidence))]
    return {
      start: {
        roots: claimed,
        replay: describeDifferingRoot(claimed, own) === null ? replay : null,
      },
      cut: { kind: 'compared', shard, against, ...measureState(replay) },
    }
  }

  /**
   * Collects the first state roots of a successor's shard from its headers, snapshots and
   * `inherited.json` files, those that a quorum signed first.
   */
  #claims(): Claim[] {
    const { first } = this.#records
    const certified = [...first.votes.certified('commit'), ...first.votes.certified('prepare')]
    const headers = [
      ...listProvedEpochLinks(first).map(({ header }) => header),
      ...certified.flatMap(({ value }) => first.blocks.get(value)?.header ?? []),
    ].filter(({ executed }) => executed.height === 0)
    const claims: Claim[] = headers.map(({ executed: { roots } }) => ({ evidence: 'link', roots }))
    for (const { link } of this.#firstSnapshots())
      claims.push({ evidence: 'snapshot', roots: link.header.executed.roots })
    for (const { validator, inherited } of this.#folders)
      if (inherited !== null) claims.push({ evidence: 'note', roots: inherited.roots, validator })
    return claims
  }

  #firstSnapshots(): FolderFacts['snapshots'] {
    const snapshots = this.#folders.flatMap((folder) => folder.snapshots)
    return snapshots.filter(({ link }) => link.header.epoch === 0)
  }

  #checkAttempt(decided: number): void {
    const { shard } = this.#records.rules
    for (const { validator, inherited } of this.#folders) {
      if (inherited === null || inherited.attempt === decided) continue
      const message = `it inherited from attempt ${inherited.attempt}, but the decided attempt is ${decided}`
      this.#findings.add({ code: 'attemptWrong', shard, validator, message })
    }
  }

  /**
   * Checks a successor shard's inherited state without the predecessor's state: all records of its
   * first roots must agree, and inheriting again from its first snapshot must not change it.
   */
  #checkAlone(claims: readonly Claim[]): void {
    const { rules } = this.#records
    const [snapshot] = this.#firstSnapshots()
    if (snapshot !== undefined) {
      const loaded = new Replay(rules, {}, loadSnapshot(snapshot.file, rules))
      const state = computeInheritedState([loaded], rules.shard, rules.shards)
      this.#compare(claims, new Replay(rules, {}, state))
    } else if (claims[0] !== undefined) {
      const { state } = claims[0].roots
      this.#compareRoots(claims, { ...new Replay(rules).roots(), state })
    }
  }

  #compare(claims: readonly Claim[], expected: Replay): void {
    const own = expected.roots()
    this.#compareRoots(claims, own)
    const wrong = this.#firstSnapshots().find(
      ({ link }) => link.header.executed.roots.state !== own.state,
    )
    if (wrong !== undefined) {
      const rows = loadSnapshot(wrong.file, this.#records.rules)
      for (const message of describeDifferences(rows, expected).take(DIFFERENCES_MAX))
        this.#report(`snapshot 1 ${message}`)
    }
    const size = describeSize(measureState(expected))
    for (const { validator, inherited } of this.#folders) {
      if (inherited !== null && describeSize(inherited) !== size)
        this.#report(
          `inherited.json has ${describeSize(inherited)}, but the predecessor's final state ` +
            `gives ${size}`,
          validator,
        )
    }
  }

  #compareRoots(claims: readonly Claim[], own: Claim['roots']): void {
    for (const { roots, validator } of claims) {
      const difference = describeDifferingRoot(roots, own)
      if (difference !== null) this.#report(`it began with ${difference}`, validator)
    }
  }

  #report(message: string, validator?: number): void {
    const who = validator === undefined ? {} : { validator }
    this.#findings.add({ code: 'cutWrong', shard: this.#records.rules.shard, ...who, message })
  }
}

function describeDifferingRoot(claimed: Claim['roots'], own: Claim['roots']): string | null {
  const name = (['state', 'outbox', 'result'] as const).find((one) => claimed[one] !== own[one])
  if (name !== undefined) return `the ${name} root ${claimed[name]} in place of ${own[name]}`
  return claimed.drain === undefined ? null : `a drain: ${describeDrainRound(claimed.drain)}`
}

type Size = Pick<InheritedNote, 'accounts' | 'cells' | 'balance'>

function measureState({ accounts, cells }: Replay): Size {
  return { accounts: accounts.count, cells: cells.count, balance: String(accounts.balances()) }
}

function describeSize({ accounts, cells, balance }: Size): string {
  return `${accounts} accounts with a balance of ${balance} and ${cells} cells`
}

function* describeDifferences(found: ReplayState, { accounts, cells }: Replay): Generator<string> {
  const lackedAccounts = new Set(accounts.keys())
  for (const row of found.accounts) {
    const key = row.toString('latin1', 0, 32)
    const own = lackedAccounts.delete(key) ? accounts.encodeRow(key) : null
    if (own === null) yield `has the account ${hexOfText(key)}, which it should not have inherited`
    else if (!own.equals(row))
      yield `has the account ${hexOfText(key)} with ${describeAccount(row)} in place of ${describeAccount(own)}`
  }
  for (const key of lackedAccounts) yield `lacks the account ${hexOfText(key)}`
  const lackedCells = new Set(cells.clientKeys())
  for (const row of found.cells) {
    const key = row.toString('latin1', 0, 32)
    if (isSystemCellKey(key)) yield `has the system cell ${hexOfText(key)}`
    else if (!lackedCells.delete(key))
      yield `has the cell ${hexOfText(key)}, which it should not have inherited`
    else if (!cells.encodeRow(key).equals(row))
      yield `has another value in the cell ${hexOfText(key)}`
  }
  for (const key of lackedCells) yield `lacks the cell ${hexOfText(key)}`
}

function describeAccount(row: Buffer): string {
  const [balance, base, bitmap] = [32, 40, 48].map((at) => row.readBigUInt64BE(at))
  return `balance ${balance} and nonce window ${base}/${bitmap?.toString(2)}`
}
