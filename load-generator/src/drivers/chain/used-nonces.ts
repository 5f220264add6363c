/**
 * Finds the transactions whose nonces another client has used. A node's word does not show that: it
 * may be wrong, or mean a copy of that very transaction in a block that is not read yet. So the
 * sender's nonce is read at a block that the run has read, and a quorum of endpoints has to agree
 * that it is past the transaction. The blocks must also have a transaction of others for each one
 * that is put down to them, so that a chain cannot hide a loss behind that excuse.
 */
import type { Source } from './chain.ts'
import { awaitAnswerBriefly } from './catch-up.ts'
import { RpcError } from './endpoint.ts'
import type { Network } from './network.ts'
import type { Flight } from './outbox.ts'

const CHECK_EVERY_MS = 1_000

export class UsedNonces {
  /**
   * The number of transactions of others in the blocks that were read, less one for each
   * transaction of the load that was put down to them.
   */
  byOthers = 0
  readonly #network: Pick<Network, 'endpoints' | 'quorum'>
  readonly #source: Source
  readonly #flights: ReadonlyMap<string, Flight>
  #found: Flight[] = []
  #checkedMs = -Infinity
  #isChecking = false

  /** @param flights the transactions that are in no block that was read. */
  constructor(
    network: Pick<Network, 'endpoints' | 'quorum'>,
    source: Source,
    flights: ReadonlyMap<string, Flight>,
  ) {
    this.#network = network
    this.#source = source
    this.#flights = flights
  }

  /**
   * Returns the transactions that others are known to have displaced, and starts the next check.
   * @param height the newest block that was read.
   */
  poll(height: number, nowMs: number): readonly Flight[] {
    const open = this.#found.splice(0).filter(({ signed }) => this.#flights.has(signed.id))
    const displaced = open.slice(0, this.byOthers)
    this.byOthers -= displaced.length
    if (!this.#isChecking && nowMs - this.#checkedMs >= CHECK_EVERY_MS) {
      this.#checkedMs = nowMs
      void this.#check(height)
    }
    return displaced
  }

  async #check(height: number): Promise<void> {
    const { endpoints, quorum } = this.#network
    const readNonces = this.#source.readNonces?.bind(this.#source)
    if (readNonces === undefined || this.byOthers === 0) return
    const suspects = this.#flights.values().filter(({ answer }) => answer?.kind === 'nonceUsed')
    const bySender = Map.groupBy(suspects, ({ signed }) => signed.sender)
    if (bySender.size === 0) return
    this.#isChecking = true
    const answers = await Promise.all(
      endpoints.map((each) => awaitAnswerBriefly(readNonces(each, [...bySender.keys()], height))),
    )
    this.#isChecking = false
    this.#found = [...bySender.values()].flatMap((flights, index) => {
      const nonces = answers.map((each) => (each instanceof RpcError ? 0 : (each[index] ?? 0)))
      const next = nonces.sort((a, b) => b - a)[quorum - 1] ?? 0
      return flights.filter(({ signed }) => signed.nonce < next)
    })
  }
}
