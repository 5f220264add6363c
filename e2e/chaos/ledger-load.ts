import { readFileSync } from 'node:fs'
import { hashOfBytes, Random } from '@shardnet/protocol/primitives'
import type { TestnetStatus } from '@shardnet/operator/local'
import { CellLoad } from './cell-load.ts'
import { judgeCells } from './judge-cells.ts'
import { LedgerClient } from './ledger-client.ts'
import type { SigningNetwork } from './signer.ts'
import {
  nameOf,
  type Seat,
  StuckError,
  type TestnetUnderChaos,
  WAIT_MS_MAX,
} from './testnet-under-chaos.ts'
import { TransferLoad } from './transfer-load.ts'
import { verifyFiles } from './verify.ts'
import type { CheckedFigures } from './chaos-result.ts'

const CROSS_SHARD = 0.3

/** How the honest load works. */
export interface LedgerLoadOptions {
  readonly seed: number
  /** Transfers per second over all shards. */
  readonly rate: number
  /** Validators whose word is worth nothing. */
  readonly faulty: readonly Seat[]
  /** Validators that may lose what they acknowledged; by default the faulty ones. */
  readonly forgetful?: readonly Seat[]
}

/**
 * An honest client with a ledger of what it was told: it transfers, uses cells, and in the end
 * holds the files against its ledger.
 */
export class LedgerLoad {
  readonly client: LedgerClient
  readonly #faulty: readonly Seat[]
  readonly #transfers: TransferLoad
  readonly #cells: CellLoad

  constructor(
    status: TestnetStatus,
    { seed, rate, faulty, forgetful = faulty }: LedgerLoadOptions,
  ) {
    const { validators } = status
    const shards = 1 + Math.max(...validators.map(({ shard }) => shard))
    this.#faulty = faulty
    this.client = new LedgerClient({
      shards,
      validators,
      forgetful,
      random: new Random(seed, 'client'),
    })
    const shared = { client: this.client, network: signingNetworkOf(status), shards }
    this.#transfers = new TransferLoad({
      ...shared,
      seed,
      rate,
      crossShard: CROSS_SHARD,
    })
    this.#cells = new CellLoad({ ...shared, random: new Random(seed, 'cells') })
  }

  start(): void {
    this.client.start()
    this.#transfers.start()
    this.#cells.start()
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
   * Ends the sending; waits until everything that was sent is committed and these validators are in
   * sync.
   * @throws {StuckError} when it does not come to that.
   */
  async comeToRest(testnet: TestnetUnderChaos, seats: readonly Seat[]): Promise<void> {
    this.stopSending()
    const left = (): string => `(${this.client.underWay} are not)`
    const isAll = (): Promise<boolean> => Promise.resolve(this.client.underWay === 0)
    await testnet.until('everything sent is committed', isAll, left)
    for (const seat of seats) await testnet.untilInSync(seat)
    await untilCredited(testnet, seats)
    for (const seat of seats) await testnet.untilInSync(seat)
  }

  /** Holds everything that the client was told against the files of the stopped validators. */
  async verify(
    last: TestnetStatus,
  ): Promise<CheckedFigures & { readonly violations: readonly string[] }> {
    const { client } = this
    const { violations, ...found } = await verifyFiles(last, client.entries, this.#faulty)
    const cells = judgeCells(this.#cells.histories)
    return {
      sent: client.entries.length,
      acknowledged: client.acknowledged,
      committed: client.committed,
      ...found,
      cellOperations: cells.operations,
      cellsJudged: cells.judged,
      violations: [
        ...violations,
        ...cells.violations,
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

/** Messages between the shards have arrived when none is in flight. */
async function untilCredited(testnet: TestnetUnderChaos, seats: readonly Seat[]): Promise<void> {
  const names = new Set(seats.map(nameOf))
  await testnet.until(`no message is in flight, within ${WAIT_MS_MAX / 1_000} s`, async () => {
    const { validators } = await testnet.status()
    const asked = validators.filter((each) => names.has(nameOf(each)))
    const inFlight = await Promise.all(asked.map((each) => testnet.inFlight(each)))
    return inFlight.every((count) => count === 0)
  })
}
