import { type Hex, testAccountOf } from '@shardnet/node/evm-fixtures'
import { EVM_GATEWAY, type EvmParameters } from '@shardnet/protocol/evm'
import { Random } from '@shardnet/protocol/primitives'
import type { WorldPlan } from '../world/world-plan.ts'

/** The accounts that send Ethereum transactions, on every chain. */
export const SENDERS = [0, 1, 2].map(testAccountOf)
/** What each sender and the program `caller` own at the genesis, in wei. No world spends it. */
export const SENDER_WEI = 10n ** 24n
/** How far back the program `environment` reads a block's hash. */
export const BLOCKHASH_DEPTH = 8

/** Calls the gateway with the stack's other arguments, and all gas. */
const CALL_GATEWAY = `73${EVM_GATEWAY.slice(2)}5af1`
/** Returns the selector of `receiveMessage`, or as many of its bytes as the stack says. */
const ACCEPT = '632432ef2660e01b5f525ff3'

/** The contracts of the genesis. */
export const PROGRAMS = {
  /**
   * Stores the BLOCKHASH of the parent and of an older block, TIMESTAMP and PREVRANDAO. Every other
   * call sets a fifth slot, which the next one deletes.
   */
  environment: program(
    1,
    `60014303405f55600${BLOCKHASH_DEPTH}430340600155426002554460035560045415600455`,
  ),
  /** INVALID uses up all gas in no time. */
  gasBurner: program(2, 'fe'),
  /** Writes eight slots, from the one that the call data names. */
  filler: program(3, Array.from({ length: 8 }, (_, at) => `60015f35600${at}0155`).join('')),
  /** Calls the gateway. Its call data has how often, the value, and the gateway's call data. */
  caller: program(4, `365f5f375f355b5f5f604036036040602035${CALL_GATEWAY}50600190038060065700`),
  accepter: program(5, `6020${ACCEPT}`),
  /** Hands a call's payload and value to the gateway, and accepts if that succeeds. */
  answerer: program(6, `604435600401803580916020015f375f5f915f34${CALL_GATEWAY}60051b${ACCEPT}`),
  /** Calls the KZG precompile without input twice. The meter aborts that, and it takes no time. */
  meterExceeder: program(7, '5f5f5f5f600a62061a80fa'.repeat(2)),
}

/** A batch must hold the token's creation code. */
const BATCH_BYTES_MIN = 4_096
/** With so many chains, nine calls of the largest size overfill a window. */
export const CROWDED_CHAINS = 8
/** Of the worlds that can afford their cells: small ones, with few snapshots and healing links. */
const CROWDED_SHARE = 0.15
/** A batch must hold such a call. */
const CROWDED_BATCH_BYTES_MIN = 16_384
/** A chain begins with about 115 cells, and a piece for each would make joins expensive. */
const PIECE_BYTES_MIN = 4_000

/** Gives a world Ethereum chains. Such a testnet refuses the transactions that write cells. */
export function withContracts(plan: WorldPlan, fixed: Partial<EvmParameters> = {}): WorldPlan {
  const random = new Random(plan.seed, 'contracts')
  const funded = SENDERS.map(({ address }) => [
    address,
    { balance: `0x${SENDER_WEI.toString(16)}` },
  ])
  const programs = Object.values(PROGRAMS).map(({ address, code }) => [
    address,
    { balance: `0x${(address === PROGRAMS.caller.address ? SENDER_WEI : 0).toString(16)}`, code },
  ])
  const { epochBlocks } = plan.epochs
  const isCheap = plan.shards * plan.size <= 8 && !plan.lasting && (epochBlocks || Infinity) >= 5
  const isCrowded = random.chance(CROWDED_SHARE) && isCheap
  const evm: EvmParameters = {
    version: 1,
    chains: isCrowded ? CROWDED_CHAINS : random.pick([1, 2, 2, 2, 4]),
    chainId: 7_000,
    gasLimit: random.pick([5_000_000, 8_000_000, 16_000_000]),
    // A real genesis allows at least 1,024, which no world would reach.
    cellsMax: random.pick([150, 200, 1_024]),
    alloc: Object.fromEntries([...funded, ...programs]),
    ...fixed,
  }
  const batchBytesMin = evm.chains === CROWDED_CHAINS ? CROWDED_BATCH_BYTES_MIN : BATCH_BYTES_MIN
  return {
    ...plan,
    evm,
    batchBytesMax: Math.max(plan.batchBytesMax, batchBytesMin),
    epochs: { ...plan.epochs, pieceBytes: Math.max(plan.epochs.pieceBytes, PIECE_BYTES_MIN) },
    load: { ...plan.load, cellShare: 0 },
  }
}

function program(index: number, code: string): { readonly address: Hex; readonly code: Hex } {
  return { address: `0x${`c${index}`.repeat(20)}`, code: `0x${code}` }
}
