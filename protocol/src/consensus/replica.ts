import type { Hash } from '../primitives/hash.ts'
import type { Certificate } from '../wire/certificate.ts'
import type { LogRecord } from '../wire/log-record.ts'
import type { PeerMessage } from '../wire/peer-message.ts'
import type { Effect, Purpose } from './effect.ts'
import type { Clock, TimerName } from './input.ts'
import { deriveParameters, type ReplicaOptions, type ReplicaParameters } from './parameters.ts'
import { Announcements } from './state/announcements.ts'
import { AuthorStanding } from './state/author-standing.ts'
import { BallotBox, OwnBallots } from './state/ballots.ts'
import { BatchPool } from './state/batch-pool.ts'
import { type BlockEntry, BlockTree } from './state/block-tree.ts'
import { CatchUp } from './state/catch-up.ts'
import { CertificateStore } from './state/certificate-store.ts'
import { Debts } from './state/debts.ts'
import { EvidenceBook } from './state/evidence-book.ts'
import { ExecutionState } from './state/execution-state.ts'
import { FetchBook } from './state/fetch-book.ts'
import { type FinalBlock, FinalChain } from './state/final-chain.ts'
import { ImportPool } from './state/import-pool.ts'
import { Pacemaker } from './state/pacemaker.ts'
import { SignatureChecks } from './state/signature-checks.ts'
import { type AfterPersist, StepOutput } from './state/step-output.ts'
import { TurnBook } from './state/turn-book.ts'

/**
 * One validator's protocol state: plain data that `step` changes in place. Safety rests on `own`
 * (what we signed), `committedView` (below it nobody votes) and the three certificate maps.
 */
export class Replica {
  readonly parameters: ReplicaParameters
  #clock: Clock = { monotonicMs: 0, wallMs: 0 }
  #isHalted = false

  readonly tree: BlockTree
  readonly certificates: CertificateStore
  readonly votes = new BallotBox()
  readonly own = new OwnBallots()

  readonly final: FinalChain
  readonly execution: ExecutionState

  readonly batches: BatchPool
  readonly imports: ImportPool
  readonly standing = new AuthorStanding()
  /**
   * The members that announced each batch; an honest proposer names only batches that a quorum
   * announced.
   */
  readonly batchAcks: Announcements
  /** What votes and the final chain wait for. */
  readonly fetches = new FetchBook()
  /**
   * What others announced and nothing waits for yet; apart, so that false announcements crowd out
   * nothing.
   */
  readonly hints: FetchBook

  readonly pacemaker = new Pacemaker()
  readonly turns: TurnBook

  readonly evidence = new EvidenceBook()
  /** All signatures are checked here: `parameters.crypto`. */
  readonly checks: SignatureChecks
  readonly debts: Debts
  readonly catchUp = new CatchUp()

  readonly output = new StepOutput()

  constructor(options: ReplicaOptions) {
    this.checks = new SignatureChecks(options.crypto)
    const parameters = { ...deriveParameters(options), crypto: this.checks }
    this.parameters = parameters
    this.debts = new Debts(parameters.size)
    this.final = new FinalChain(parameters.genesisHash)
    this.execution = new ExecutionState(parameters.size, parameters.genesisRoots)
    this.certificates = new CertificateStore(parameters.genesisHash)
    this.turns = new TurnBook(parameters.size, parameters.faultyMax)
    this.batches = new BatchPool(parameters.size)
    this.imports = new ImportPool(parameters.committees.length)
    this.batchAcks = new Announcements(parameters.size)
    this.hints = new FetchBook(parameters.size)
    this.tree = new BlockTree(parameters)
  }

  /** Monotonic milliseconds: pace and deadlines. */
  get nowMs(): number {
    return this.#clock.monotonicMs
  }

  /** Milliseconds since 1970: only header times. */
  get wallMs(): number {
    return this.#clock.wallMs
  }

  setClock(clock: Clock): void {
    this.#clock = clock
  }

  get canVote(): boolean {
    return this.own.canVote
  }

  /** True when the replica found the protocol's promises broken; it does nothing any more. */
  get isHalted(): boolean {
    return this.#isHalted
  }

  /**
   * Stops this process: a promise of the protocol is broken although at most f members were assumed
   * faulty. After a restart it halts again when it meets the proof again.
   */
  halt(reason: string, certificates: readonly Certificate[]): void {
    // mutant: no-alarm
    if (this.#isHalted) return
    this.#isHalted = true
    this.emit({ kind: 'halt', reason, certificates })
  }

  get view(): number {
    return this.pacemaker.view
  }

  get blocks(): ReadonlyMap<Hash, BlockEntry> {
    return this.tree.blocks
  }

  /** Newest block of the final chain. */
  get tip(): FinalBlock {
    return this.final.tip
  }

  /** View of the newest commit certificate that we hold; no vote at or below it. */
  get committedView(): number {
    return this.certificates.committedView
  }

  /** Queues an effect of the current step. */
  emit(effect: Effect): void {
    this.output.emit(effect)
  }

  send(to: 'all' | readonly number[], purpose: Purpose, message: PeerMessage): void {
    this.emit({ kind: 'send', to, purpose, message })
  }

  /** Adds a record to this step's group. */
  log(record: LogRecord, after?: AfterPersist): void {
    this.output.log(record, after)
  }

  /**
   * Logs a block once, preceded by the bundles that it names and that are here; later ones are
   * logged by the next call.
   */
  logBlock(entry: BlockEntry): void {
    for (const { digest } of entry.body.imports) {
      const bundle = this.imports.startLogging(digest)
      if (bundle !== null) this.log({ kind: 'import', bundle }, { kind: 'import', digest })
    }
    if (entry.proposal === null || !entry.startLogging()) return
    this.log({ kind: 'proposal', proposal: entry.proposal }, { kind: 'proposal', hash: entry.hash })
  }

  setTimer(name: TimerName, delayMs: number): void {
    this.output.setTimer(name, delayMs)
  }
}
