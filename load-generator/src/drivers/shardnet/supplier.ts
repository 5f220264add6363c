/**
 * Has the transactions of a run signed before they are due, because signing on the main thread
 * would delay the sending. `drafting.ts` gives the times and the workload to draw from, and
 * `planner.ts` adds a nonce and a validity to each draw (`plan-row.ts`). An open loop must not wait
 * for an account whose nonce window is full, so the planner then looks for a substitute in the same
 * shard. Worker threads sign the rows (`signing-pool.ts`, `signer.ts`), and `signed-supply.ts`
 * hands them to `driver.ts` in the order of the plan.
 *
 * `supply-plan.ts` and `signing-plan.ts` decide how far ahead that happens, and how much is signed
 * before the clock starts. A schedule with deals is signed only shortly ahead, since a deal's
 * deadline counts from a recent height.
 *
 * A signature holds for one network and a range of heights. So the unsent supply is dropped and
 * planned again when the run turns to the new network of a resharding, or resumes after a pause
 * that has used up much of that range.
 */
import { DEADLINE_HEIGHTS_MAX } from '@shardnet/protocol/wire'
import type { DriverContext } from '../../engine/driver.ts'
import type { LoadNetwork } from '../../common/network.ts'
import { AccountLayout } from '../../workload/account-layout.ts'
import type { NonceTracker } from './nonces.ts'
import { Planner } from './planner.ts'
import { SignedSupply } from './signed-supply.ts'
import type { SignedFor, Unsigned } from './signing-job.ts'
import { SigningPool } from './signing-pool.ts'
import { findPayerShortage, planTransactionSupply, type SupplyPlan } from './supply-plan.ts'

/**
 * The share of their validity that a resharding pause may use up before the transactions signed
 * ahead are signed anew.
 */
const STALE_SHARE = 0.25

export class Supplier {
  supply: SignedSupply
  readonly #context: DriverContext
  readonly #nonces: NonceTracker
  readonly #heights: () => readonly number[]
  readonly #plan: SupplyPlan
  readonly #signers: SigningPool
  #network: SignedFor
  #layout: AccountLayout
  #planner: Planner
  #substitutionsBefore = 0
  #signedAt: readonly number[] = []

  /**
   * Creates the supplier of a run's signed transactions.
   * @param heights returns the confirmed heights of the network that is signed for.
   * @throws {LoadError} when the testnet has too few accounts for the demand.
   */
  constructor(
    network: LoadNetwork,
    context: DriverContext,
    nonces: NonceTracker,
    heights: () => readonly number[],
  ) {
    this.#context = context
    this.#nonces = nonces
    this.#heights = heights
    this.#network = network
    this.#layout = new AccountLayout(network)
    this.#plan = planTransactionSupply(network, this.#layout, context)
    this.#planner = this.#newPlanner()
    this.#signers = new SigningPool(network, context.workload, this.#plan.workers)
    this.supply = this.#newSupply()
  }

  get substitutions(): number {
    return this.#substitutionsBefore + this.#planner.substitutions
  }

  onSent(count: number): void {
    this.#plan.drafting.onSent(count)
  }

  onPause(): void {
    this.#signedAt = this.#heights()
  }

  /**
   * Begins to sign transactions for a resharding's successor network at once. Returns why the load
   * cannot run there, or null.
   */
  switchNetwork(successor: LoadNetwork): string | null {
    const layout = new AccountLayout(successor)
    const problem = findPayerShortage(layout, this.#context)
    if (problem !== null) return problem
    this.#network = successor
    this.#layout = layout
    this.#signedAt = []
    this.#signAnew()
    return null
  }

  /**
   * Signs the unsent transactions anew if a resharding pause used up too much of their validity.
   */
  onResume(): void {
    if (this.isStale(this.#heights())) this.#signAnew()
  }

  /** Whether these heights leave too little validity to what was signed for a pause's end. */
  isStale(heights: readonly number[]): boolean {
    const validity = Math.min(this.#context.workload.validityHeights, DEADLINE_HEIGHTS_MAX)
    return heights.some(
      (height, shard) => height - (this.#signedAt[shard] ?? 0) > STALE_SHARE * validity,
    )
  }

  /** Has transactions signed that are no part of the supply. */
  signEncoded(unsigned: readonly Unsigned[], network: SignedFor): Promise<Uint8Array[]> {
    return this.#signers.signEncoded(unsigned, network)
  }

  close(): Promise<void> {
    return this.#signers.close()
  }

  #signAnew(): void {
    this.supply.dispose()
    this.#substitutionsBefore = this.substitutions
    this.#planner = this.#newPlanner()
    this.supply = this.#newSupply()
    this.supply.fill()
  }

  #newPlanner(): Planner {
    const { drafting, horizon } = this.#plan
    const { workload, ...drafts } = drafting.createDrafts(this.#layout)
    return new Planner(workload, this.#layout, { nonces: this.#nonces, ...drafts, ...horizon })
  }

  #newSupply(): SignedSupply {
    const { limits, drafting } = this.#plan
    const network = this.#network
    return new SignedSupply(
      this.#planner,
      (rows) => this.#signers.sign(rows, network),
      { ...limits, totalCount: limits.totalCount - drafting.sent },
      this.#heights,
    )
  }
}
