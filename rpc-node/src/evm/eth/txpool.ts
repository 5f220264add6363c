/**
 * The answers of geth's `txpool_*` methods. A transaction is queued if it waits for an earlier
 * nonce of its sender that the pool lacks, and pending otherwise.
 */
import * as Address from 'ox/Address'
import type { EvmTransaction } from '@shardnet/node/evm'
import { bytesOf, type Sender } from '../pool/waiting.ts'
import { dataOf, errorCode, EthError, quantityOf } from './answers.ts'
import { decodeWaiting } from './decoding.ts'

/** The most bytes of waiting transactions that a txpool method lists, since it cannot pause. */
const LISTED_BYTES_MAX = 4 * 2 ** 20

type Senders = readonly Readonly<Sender>[]
type Show = (transaction: EvmTransaction) => unknown

/** The numbers of pending and queued transactions. */
export function poolStatusOf(senders: Senders): object {
  return byKind((isPending) =>
    quantityOf(senders.reduce((sum, sender) => sum + waitingOf(sender, isPending).length, 0)),
  )
}

/** The transactions by kind, sender and nonce. Throws an {@link EthError} if they are too many. */
export function poolContentOf(senders: Senders, show: Show = decodeWaiting): object {
  refuseIfLarge(senders)
  return byKind((isPending) => {
    const lists = senders.flatMap((sender) => {
      const own = waitingOf(sender, isPending)
      return own.length === 0
        ? []
        : [[Address.checksum(dataOf(sender.address)), byNonce(own, show)]]
    })
    return Object.fromEntries(lists) as object
  })
}

/** The same for at most one sender, by kind and nonce. */
export function senderContentOf(senders: Senders): object {
  refuseIfLarge(senders)
  return byKind((isPending) =>
    byNonce(
      senders.flatMap((sender) => waitingOf(sender, isPending)),
      decodeWaiting,
    ),
  )
}

/** A transaction as `txpool_inspect` shows it. Tools parse this line. */
export function summaryOf(transaction: EvmTransaction): string {
  const { to, value, gas, gasPrice } = decodeWaiting(transaction)
  const recipient = to === null ? 'contract creation' : Address.checksum(to)
  return `${recipient}: ${BigInt(value)} wei + ${BigInt(gas)} gas × ${BigInt(gasPrice)} wei`
}

function byKind(partOf: (isPending: boolean) => unknown): object {
  return { pending: partOf(true), queued: partOf(false) }
}

function byNonce(transactions: readonly EvmTransaction[], show: Show): object {
  return Object.fromEntries(transactions.map((each) => [each.nonce, show(each)]))
}

function waitingOf({ entries, end }: Readonly<Sender>, isPending: boolean): EvmTransaction[] {
  const all = Array.from(entries.values(), ({ transaction }) => transaction)
  return all.filter(({ nonce }) => (isPending ? nonce < end : nonce >= end))
}

function refuseIfLarge(senders: Senders): void {
  let bytes = 0
  for (const { entries } of senders)
    for (const { transaction } of entries.values()) bytes += bytesOf(transaction)
  if (bytes <= LISTED_BYTES_MAX) return
  const advice = 'txpool_status counts them, and txpool_contentFrom lists those of one sender'
  throw new EthError(
    `response too large: too many transactions wait; ${advice}`,
    errorCode.tooLarge,
  )
}
