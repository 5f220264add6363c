import { type Hex, testAccountOf } from '@shardnet/node/evm-fixtures'
import type { EvmParameters } from '@shardnet/protocol/evm'
import { Random } from '@shardnet/protocol/primitives'
import type { WorldPlan } from '../world/world-plan.ts'

/** The accounts that send Ethereum transactions, on every chain. */
export const SENDERS = [0, 1, 2].map(testAccountOf)
/** What each sender owns at the genesis, in wei. No world spends it. */
export const SENDER_WEI = 10n ** 24n
/** How far back the program `environment` reads a block's hash. */
export const BLOCKHASH_DEPTH = 8

/** The contracts of the genesis. */
export const PROGRAMS = {
  /** Stores the BLOCKHASH of the parent and of an older block, TIMESTAMP and PREVRANDAO. */
  environment: program(1, `60014303405f55600${BLOCKHASH_DEPTH}4303406001554260025544600355`),
  /** INVALID uses up all gas in no time. */
  hog: program(2, 'fe'),
  /** Writes eight slots, from the one that the call data names. */
  filler: program(3, Array.from({ length: 8 }, (_, at) => `60015f35600${at}0155`).join('')),
}

/** A batch must hold the token's creation code. */
const BATCH_BYTES_MIN = 4_096
/** A chain begins with about 40 cells, and a piece for each would make joins expensive. */
const PIECE_BYTES_MIN = 4_000

/** Gives a world Ethereum chains. Such a testnet refuses the transactions that write cells. */
export function withContracts(plan: WorldPlan): WorldPlan {
  const random = new Random(plan.seed, 'contracts')
  const funded = SENDERS.map(({ address }) => [
    address,
    { balance: `0x${SENDER_WEI.toString(16)}` },
  ])
  const programs = Object.values(PROGRAMS).map(({ address, code }) => [
    address,
    { balance: '0x0', code },
  ])
  const evm: EvmParameters = {
    version: 1,
    chains: random.pick([1, 2, 2, 4]),
    chainId: 7_000,
    gasLimit: random.pick([5_000_000, 8_000_000, 16_000_000]),
    // A real genesis allows at least 1,024, which no world would reach.
    cellsMax: random.pick([80, 128, 1_024]),
    alloc: Object.fromEntries([...funded, ...programs]),
  }
  return {
    ...plan,
    evm,
    batchBytesMax: Math.max(plan.batchBytesMax, BATCH_BYTES_MIN),
    epochs: { ...plan.epochs, pieceBytes: Math.max(plan.epochs.pieceBytes, PIECE_BYTES_MIN) },
    load: { ...plan.load, cellShare: 0 },
  }
}

function program(index: number, code: string): { readonly address: Hex; readonly code: Hex } {
  return { address: `0x${`c${index}`.repeat(20)}`, code: `0x${code}` }
}
