import { formatWei } from '../../common/amount.ts'
import { ChainInputError } from '../../workload/profiles/chain-spec.ts'
import { LoadError } from '../../common/network.ts'
import { RpcError, catchRpcError } from '../chain/endpoint.ts'
import {
  askAnyEndpoint,
  type BlockTiming,
  type Network,
  deriveBlockTiming,
} from '../chain/network.ts'
import {
  readBalances,
  readFeeMarket,
  readNonces,
  sleepBetweenPolls,
  computeStuckTimeoutMs,
} from './accounts.ts'
import { deliverTransactions, type Undelivered, describeUndelivered } from './delivery.ts'
import { FEE_LIMIT, Receipt } from './evm-chain.ts'
import { type FeeSettings, maxBigInt, toLegacyFee } from './fees.ts'
import type { Prices } from './plan.ts'
import type { Draft, Key } from './signing.ts'

/** The factor by which a fee beside gas may grow during a load. */
const EXTRA_FEE_FACTOR = 4n

/**
 * Makes a trial transfer from the funder to itself before any sender is paid. The transfer shows
 * whether the chain accepts the fee and gives receipts, and its charges beside gas. If the block
 * interval is still unknown, a second transfer measures it.
 * @throws {ChainInputError} if a setting would help, and otherwise {LoadError}.
 */
export async function sendTrialTransfer(
  network: Network,
  funder: Key,
  { planned, settings }: { readonly planned: Prices; readonly settings: FeeSettings },
  signal: AbortSignal,
): Promise<{ readonly prices: Prices; readonly timing: BlockTiming }> {
  let draft: Draft = { to: funder.address, gas: planned.fundingGas, fee: planned.draft.fee }
  const [before = 0n] = await readBalances(network, [funder])
  let sent = await send(network, funder, draft, signal)
  if (draft.fee.tip !== null && ['type', 'unknown'].includes(sent.failure?.objection ?? '')) {
    const cap = settings.cap ?? toLegacyFee(draft.fee, await readFeeMarket(network)).cap
    const legacy = { ...draft, fee: { cap, tip: null } }
    const again = await send(network, funder, legacy, signal)
    if (again.failure === undefined || sent.failure?.objection === 'type') {
      draft = legacy
      sent = again
    }
  }
  if (sent.failure !== undefined) throw createTrialError(sent.failure, draft)
  const second = network.isTimed ? null : await send(network, funder, draft, signal)
  if (second?.failure !== undefined) throw createTrialError(second.failure, draft)
  const receipts = [await awaitReceipt(network, sent.id)]
  if (second !== null) receipts.push(await awaitReceipt(network, second.id))
  const [after = 0n] = await readBalances(network, [funder])
  const forGas = receipts.reduce(
    (sum, each) => sum + (each.gasUsed ?? draft.gas) * (each.effectiveGasPrice ?? draft.fee.cap),
    0n,
  )
  const extra = maxBigInt(0n, before - after - forGas) / BigInt(receipts.length)
  const extraFee = settings.extraFee ?? EXTRA_FEE_FACTOR * extra
  const blocks = (receipts[1]?.blockNumber ?? 0) - (receipts[0]?.blockNumber ?? 0)
  return {
    prices: { ...planned, draft: { ...planned.draft, fee: draft.fee }, extraFee },
    timing: second === null ? network : deriveBlockTiming(second.waitedMs / Math.max(1, blocks)),
  }
}

async function send(network: Network, key: Key, draft: Draft, signal: AbortSignal) {
  const startMs = performance.now()
  const [from = 0] = await readNonces(network, [key])
  const delivery = { key, from, until: from + 1, buildDraft: () => draft }
  // Nothing is at stake, so an interruption does not wait for the block.
  const [failure] = await deliverTransactions(network, [delivery], { signal, completes: false })
  signal.throwIfAborted()
  return { failure, id: key.sign(draft, from).id, waitedMs: performance.now() - startMs }
}

async function awaitReceipt(network: Network, id: string) {
  for (const startMs = performance.now(); ; await sleepBetweenPolls(network, startMs)) {
    const receipt = await askAnyEndpoint(network, async (each) => {
      const read = await each.read(Receipt, 'eth_getTransactionReceipt', [id]).catch(catchRpcError)
      if (read instanceof RpcError && !['refused', 'malformed'].includes(read.code)) throw read
      return read
    })
    if (!(receipt instanceof RpcError)) {
      if (Number(receipt.status) === 1) return receipt
      const got = 'one with which a transfer of the funder to itself failed'
      throw ChainInputError.of('gas', 'a gas limit that is enough for a transfer', got)
    }
    if (performance.now() - startMs < computeStuckTimeoutMs(network)) continue
    const got = `one that returns ${receipt.message}`
    throw ChainInputError.of('endpoints', 'nodes that give receipts with a status', got)
  }
}

function createTrialError(failure: Undelivered, { fee, gas }: Draft): Error {
  const why = `with which ${describeUndelivered([failure])}`
  const { objection, words } = failure
  if (objection === 'gas') return ChainInputError.of('gas', 'a higher gas limit', `${gas}, ${why}`)
  if (objection === 'funds')
    return ChainInputError.of('funder', 'an account with more money', `one ${why}`)
  if (FEE_LIMIT.test(words ?? ''))
    return ChainInputError.of('feeCap', 'a lower fee', `${formatWei(fee.cap)}, ${why}`)
  const isAboutCap = fee.tip === null || /base ?fee/i.test(words ?? '')
  if (objection === 'price' || (objection === 'stuck' && words !== null && isAboutCap))
    return isAboutCap
      ? ChainInputError.of('feeCap', 'a higher fee', `${formatWei(fee.cap)}, ${why}`)
      : ChainInputError.of('tip', 'a higher tip', `${formatWei(fee.tip ?? 0n)}, ${why}`)
  const advice =
    objection === 'stuck' && words === null
      ? ` If the chain makes blocks, it wants a higher ${fee.tip === null ? 'fee cap (--fee-cap)' : 'tip (--tip)'} than ${formatWei(fee.tip ?? fee.cap)}.`
      : ''
  const text = `The funder’s trial transfer failed: ${describeUndelivered([failure])}.${advice}`
  return new LoadError('accounts', text)
}
