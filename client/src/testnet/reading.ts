import { hexOf } from '@shardnet/protocol/primitives'
import { ClientError } from './client-error.ts'
import type { Network } from './network.ts'
import { type NonceWindow, findNthHighest } from './nonces.ts'
import { findAgreeingAnswers, type Context, notePause, pollCommittee } from './poll.ts'
import { shareRequests, type WatchAnswer } from './shared-requests.ts'
import type { Validator } from './validator.ts'
import { isShardDrained, isPaused } from './verdict.ts'

/** An account as f + 1 validators of its shard report it. */
export interface AccountState extends NonceWindow {
  readonly balance: bigint
}

/** A value on which f + 1 validators agree. */
export interface Agreed<Value> {
  readonly network: Network
  readonly value: Value
  /**
   * The lowest height at which one of f + 1 agreeing validators had the value that they reported,
   * so an honest validator has reached it.
   */
  readonly height: number
}

/**
 * The facts that a payer needs before it signs: its shard's height, its nonces, and the validators
 * to try.
 */
export interface Survey {
  readonly network: Network
  readonly shard: number
  /** A height of the payer's shard that an honest validator has executed. */
  readonly height: number
  /**
   * The payer's nonce window from each validator that knows the account; there are at least f + 1.
   */
  readonly windows: readonly NonceWindow[]
  /**
   * The committee of a payer's shard, sorted so that the validators most likely to get a
   * transaction committed come first.
   */
  readonly validators: readonly Validator[]
}

/** What one validator says of its own state and of a payer's account. */
export type PayerReport = Pick<WatchAnswer, 'status' | 'account'>

/** The most blocks by which validators differ that count as equally far. */
const IN_STEP_BLOCKS = 4
const STATUS = ['shardnet_status', {}] as const

export function readAccount(
  context: Context,
  address: Uint8Array,
): Promise<Agreed<AccountState | null>> {
  return read(context, address, async (validator, signal) => {
    const { status, account: found } = await shareRequests(validator).read(
      { address: hexOf(address) },
      signal,
    )
    if (found === null) return { status, value: null, height: status.executedHeight }
    const { height, balance, nonceBase, nonceBitmap } = found
    return { status, value: { balance, nonceBase, nonceBitmap }, height }
  })
}

export function readCell(context: Context, key: Uint8Array): Promise<Agreed<Uint8Array>> {
  return read(context, key, async (validator, signal) => {
    const [status, found] = await validator.ask(
      [STATUS, ['shardnet_getCell', { key: hexOf(key) }]],
      signal,
    )
    return found && { status, value: found.value, height: found.height }
  })
}

/**
 * Builds a string for comparing states: it is equal for equal accounts, and for equal cell values.
 */
export function buildStateComparisonKey(value: AccountState | Uint8Array | null): string {
  if (value === null || value instanceof Uint8Array) return value === null ? '-' : hexOf(value)
  return `${value.balance} ${value.nonceBase} ${value.nonceBitmap}`
}

interface Reading<Value> {
  readonly status: Parameters<typeof isShardDrained>[0]
  readonly value: Value
  readonly height: number
}

async function read<Value extends AccountState | Uint8Array | null>(
  context: Context,
  key: Uint8Array,
  ask: (validator: Validator, signal: AbortSignal) => Promise<Reading<Value> | null>,
): Promise<Agreed<Value>> {
  for (;;) {
    const { network } = context.connection
    const shard = network.shardOf(key)
    // Set once: if it rose with each answer, a busy shard would never have f + 1 above it.
    let floor: number | null = null
    const agreed = await pollCommittee(context, {
      network,
      shard,
      subject: `${network.needed} validators of shard ${shard} to agree`,
      patience: 'fail',
      ask,
      decide: ({ answers, isSettled }) => {
        const all = [...answers.values()]
        const live = all.filter(({ status }) => !isShardDrained(status))
        if (all.length - live.length >= network.needed) return notePause(context, network)
        if (!isSettled) return undefined
        // A validator that is cut off reports an old state, which a Byzantine one could confirm.
        const heights = live.map(({ height }) => height)
        const least = (floor ??= Math.max(
          network.floorOf(shard),
          findNthHighest(heights, network.needed),
        ))
        const fresh = live.filter(({ height }) => height >= least)
        const group = findAgreeingAnswers(fresh, network.needed, ({ value }) =>
          buildStateComparisonKey(value),
        )
        return group?.reduce((a, b) => (b.height < a.height ? b : a))
      },
    })
    if (agreed === null) continue
    network.raiseFloor(shard, agreed.height)
    return { network, value: agreed.value, height: agreed.height }
  }
}

/**
 * Asks the payer's shard for its height and the payer's nonces, and waits while it is paused.
 * @throws ClientError if the payer has no account.
 */
export async function fetchPayerNoncesAndHeight(
  context: Context,
  payer: Uint8Array,
): Promise<Survey> {
  const address = hexOf(payer)
  for (;;) {
    const { network } = context.connection
    const shard = network.shardOf(payer)
    const { needed } = network
    const found = await pollCommittee(context, {
      network,
      shard,
      subject: `${needed} validators of shard ${shard} to report the payer`,
      patience: 'fail',
      asksFewFirst: true,
      ask: async (validator, signal) => {
        const { status, account } = await shareRequests(validator).read({ address }, signal)
        return status.executedHeight < network.floorOf(shard) ? null : { status, account }
      },
      decide: ({ answers, isSettled }): Survey | undefined => {
        const open = [...answers.values()].filter(({ status }) => !isPaused(status))
        if (answers.size - open.length >= needed) return notePause(context, network)
        if (!isSettled && !areInStep(open, needed)) return undefined
        const windows = open.flatMap(({ account }) => account ?? [])
        const heights = open.map(({ status }) => status.executedHeight)
        const height = findNthHighest(heights, needed)
        const missing = open.filter(
          ({ status, account }) => account === null && status.executedHeight >= height,
        )
        if (windows.length < needed && missing.length >= needed)
          throw new ClientError('noAccount', `there is no account ${address}: nobody has paid it`)
        if (windows.length < needed) return undefined
        return {
          network,
          shard,
          height,
          windows,
          validators: rankEntries(network, shard, answers, height),
        }
      },
    })
    if (found !== null) return found
  }
}

/**
 * Builds a survey from the answers that have just confirmed a transaction of the payer, so that its
 * next one needs no request before it is signed. Returns null unless they are in step.
 * @param height that of the confirmed transaction.
 */
export function deriveNextSurvey(
  { network, shard }: Survey,
  reports: ReadonlyMap<Validator, PayerReport>,
  height: number,
): Survey | null {
  const answers = new Map(
    [...reports].filter(([, { status }]) => status.executedHeight >= height && !isPaused(status)),
  )
  if (!areInStep([...answers.values()], network.needed)) return null
  const windows = [...answers.values()].flatMap(({ account }) => account ?? [])
  const validators = rankEntries(network, shard, answers, height)
  return { network, shard, height, windows, validators }
}

/** Sorts a committee so that the members most likely to get a transaction committed come first. */
function rankEntries(
  network: Network,
  shard: number,
  answers: ReadonlyMap<Validator, PayerReport>,
  height: number,
): Validator[] {
  const isBehind = (validator: Validator): number => {
    const status = answers.get(validator)?.status
    return Number(status?.notReady !== null || status.executedHeight + 1 < height)
  }
  return network
    .listInAskingOrder(shard)
    .sort((a, b) => isBehind(a) - isBehind(b) || a.passedOverAtMs - b.passedOverAtMs)
}

/**
 * Whether f + 1 or more validators are all ready, equally far, and agree on a payer's nonces. One
 * of them is neither cut off nor lying, so further answers would show nothing newer.
 */
function areInStep(answers: readonly PayerReport[], needed: number): boolean {
  const first = answers[0]?.account ?? null
  if (first === null || answers.length < needed) return false
  const heights = answers.map(({ status }) => status.executedHeight)
  if (Math.max(...heights) - Math.min(...heights) > IN_STEP_BLOCKS) return false
  return answers.every(
    ({ status, account }) =>
      status.notReady === null &&
      account?.nonceBase === first.nonceBase &&
      account.nonceBitmap === first.nonceBitmap,
  )
}
