/**
 * The honest load of the chaos scenarios: transfers (`transfer-load.ts`), operations on cells where
 * the testnet has no contracts (`cell-load.ts`), and deals if the scenario asks for them
 * (`deal-load.ts`). The load generator keeps statistics and gives a transaction up at some point,
 * which is too little to check each answer. So this load goes through `client.ts`, which resends
 * overdue transactions and records what it was told of each. An acknowledgement counts only from a
 * validator whose log the scenario does not destroy.
 *
 * A scenario starts the load, does its harm, and calls `drain`, which waits until no transaction is
 * pending and no money is in flight or in escrow. When the validators have stopped, `verify` hands
 * the history to `../checks`. `under-load.ts` can run a scenario's steps under this load, and then
 * stops load and testnet.
 */

import { readFileSync } from 'node:fs'
import { hashOfBytes, must, Random } from '@shardnet/protocol/primitives'
import type { TestnetStatus } from '@shardnet/operator/local'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import { StuckError } from '@shardnet/node/until'
import type { LocalTestnet } from '@shardnet/cli/testing'
import { CellLoad } from './cell-load.ts'
import { DealLoad } from './deal-load.ts'
import { checkCells } from '../checks/cells.ts'
import { RecordingClient } from './client.ts'
import type { SigningNetwork } from './signer.ts'
import { TransferLoad } from './transfer-load.ts'
import { verifyFiles } from '../checks/files.ts'
import type { CheckedFigures } from '../result.ts'
import { readBalance, readMetric, untilInSync } from '../testnet/probes.ts'

const CROSS_SHARD = 0.3
const IN_FLIGHT_METRIC = 'shardnet_crossshard_outbox_in_flight'
export const ESCROWS_METRIC = 'shardnet_ledger_escrows'

/** Options of a `Workload`. */
export interface WorkloadOptions {
  readonly seed: number
  /** Transfers per second over all shards. */
  readonly rate: number
  /** Validators that the safety check treats as faulty. */
  readonly faulty: readonly Seat[]
  /** Validators that may lose what they acknowledged; by default the faulty ones. */
  readonly forgetful?: readonly Seat[]
  /** A fifth of the rate are deals. Needs two shards or more. */
  readonly hasDeals?: boolean
  /** Of each transfer; none by default. */
  readonly payloadBytes?: number
  /** The most transfers that are sent and not committed; by default as many as nonces allow. */
  readonly pendingMax?: number
}

export class Workload {
  readonly client: RecordingClient
  readonly #faulty: readonly Seat[]
  readonly #transfers: TransferLoad
  readonly #cells: CellLoad
  /** A testnet with contracts refuses operations on cells. */
  readonly #hasCells: boolean
  readonly #deals: DealLoad | null
  #dealVerdict: Awaited<ReturnType<DealLoad['check']>> | null = null

  constructor(status: TestnetStatus, options: WorkloadOptions) {
    const { seed, rate, faulty, forgetful = faulty, hasDeals = false } = options
    const { payloadBytes = 0, pendingMax = Infinity } = options
    const { validators } = status
    const shards = 1 + Math.max(...validators.map(({ shard }) => shard))
    this.#faulty = faulty
    this.#hasCells = status.network?.evm === undefined
    this.client = new RecordingClient({
      shards,
      validators,
      forgetful,
      random: new Random(seed, 'client'),
    })
    const shared = { client: this.client, network: signingNetworkOf(status), shards }
    const balance = Number(must(status.network, 'a network').accounts.balance)
    const random = new Random(seed, 'deals')
    this.#deals = hasDeals ? new DealLoad({ ...shared, random, balance }) : null
    this.#transfers = new TransferLoad({
      ...shared,
      seed,
      rate,
      crossShard: CROSS_SHARD,
      payloadBytes,
      pendingMax,
      deals: this.#deals,
    })
    this.#cells = new CellLoad({ ...shared, random: new Random(seed, 'cells') })
  }

  get transfersCommitted(): number {
    return this.#transfers.committed
  }

  start(): void {
    this.client.start()
    this.#transfers.start()
    if (this.#hasCells) this.#cells.start()
  }

  /** Sends nothing new; what is under way goes on. */
  stopSending(): void {
    this.#transfers.stop()
    this.#cells.stop()
  }

  close(): void {
    this.stopSending()
    this.client.close()
  }

  /**
   * Stops sending, and waits until every transaction is committed, no escrow is left, and these
   * validators are in sync. Then it checks the balances of the deals.
   * @throws {StuckError} if progress stops.
   */
  async drain(testnet: LocalTestnet, seats: readonly Seat[]): Promise<void> {
    this.stopSending()
    const left = (): string => `(${this.client.underWay} are not)`
    const isAll = (): Promise<boolean> => Promise.resolve(this.client.underWay === 0)
    await testnet.until('everything sent is committed', isAll, { progress: left })
    for (const seat of seats) await untilInSync(testnet, seat)
    // Deposits arrive, their escrows end, and what those pay arrives.
    for (const metric of [IN_FLIGHT_METRIC, ESCROWS_METRIC, IN_FLIGHT_METRIC])
      await untilZero(testnet, seats, metric)
    for (const seat of seats) await untilInSync(testnet, seat)
    const faulty = new Set(this.#faulty.map(seatName))
    const honest = await validatorsAt(
      testnet,
      seats.filter((seat) => !faulty.has(seatName(seat))),
    )
    const balanceOf = (shard: number, address: string) =>
      readBalance(
        testnet,
        must(
          honest.find((one) => one.shard === shard),
          'a validator',
        ),
        address,
      )
    this.#dealVerdict = (await this.#deals?.check(balanceOf)) ?? null
  }

  /** Compares the client's history with the files of the stopped validators. */
  async verify(
    last: TestnetStatus,
  ): Promise<CheckedFigures & { readonly violations: readonly string[] }> {
    const { client } = this
    const { violations, ...found } = await verifyFiles(last, client.entries, this.#faulty)
    const cells = checkCells(this.#cells.histories)
    const deals = this.#dealVerdict
    return {
      ...(deals === null
        ? {}
        : { deals: { sent: deals.sent, paid: deals.paid, timedOut: deals.timedOut } }),
      sent: client.entries.length,
      acknowledged: client.acknowledged,
      committed: client.committed,
      ...found,
      cellOperations: cells.operations,
      cellsChecked: cells.checked,
      violations: [
        ...violations,
        ...cells.violations,
        ...(deals?.violations ?? []),
        ...this.#cells.problems,
        ...client.refusals.map((refusal) => `an honest client was refused: ${refusal}`),
      ],
    }
  }
}

/** What signing needs to know of a testnet that runs. */
export function signingNetworkOf({
  networkId,
  network,
  accountsFile,
}: TestnetStatus): SigningNetwork {
  if (networkId === null || network === null || accountsFile === null)
    throw new StuckError('the testnet has no network')
  return {
    networkId: hashOfBytes(Buffer.from(networkId, 'hex')),
    seed: network.seed,
    accountsPerShard: network.accounts.perShard,
    accountTable: readFileSync(accountsFile),
  }
}

async function validatorsAt(testnet: LocalTestnet, seats: readonly Seat[]) {
  const names = new Set(seats.map(seatName))
  return (await testnet.status()).validators.filter((each) => names.has(seatName(each)))
}

async function untilZero(
  testnet: LocalTestnet,
  seats: readonly Seat[],
  metric: string,
): Promise<void> {
  await testnet.until(`${metric} is 0`, async () => {
    const asked = await validatorsAt(testnet, seats)
    const values = await Promise.all(asked.map((each) => readMetric(each.httpAddress, metric)))
    return values.every((value) => value === 0)
  })
}
