import type { Target } from '@shardnet/node/follow'
import { z } from 'zod'
import {
  isMethodNotFound,
  normalizeRpcUrl,
  RpcClient,
  rpcMethods,
  type RpcReply,
  WATCH_QUESTIONS_MAX,
} from '@shardnet/client/rpc'
import { hexOf } from '@shardnet/protocol/primitives'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import { ACCOUNT_ROW_BYTES, LoadError, type LoadNetwork } from '../../common/network.ts'
import { AccountLayout } from '../../workload/account-layout.ts'
import type { Share } from '../../workload/share.ts'
import type { NonceTracker } from './nonces.ts'

/** The most calls that a validator accepts in one request. */
const CALLS_PER_REQUEST = 10
const REQUESTS_AT_ONCE = 8
const STATUS_TIMEOUT_MS = 3_000
const REQUEST_TIMEOUT_MS = 10_000

type Account = RpcReply<'shardnet_watch'>['answers'][number]['account']

const Answers = z.array(z.object({ id: z.int(), result: rpcMethods.shardnet_getAccount.result }))

/**
 * Reads the nonce windows of a generator's accounts, for a testnet that has run before. One
 * validator's answer is trusted: a wrong one only makes our own transactions fail, and failures are
 * counted.
 * @throws LoadError when no validator of a shard answers.
 */
export async function readNonceWindows(
  network: LoadNetwork,
  targets: readonly Target[],
  { nonces, share }: { readonly nonces: NonceTracker; readonly share: Share },
  signal: AbortSignal,
): Promise<void> {
  const layout = new AccountLayout(network)
  const requests: Pick<NonceRequest, 'shard' | 'accounts'>[] = []
  for (const shard of layout.populated) {
    const owned = Array.from({ length: layout.countIn(shard) }, (_, index) => index)
      .filter((index) => layout.isOwned(share, shard, index))
      .map((index) => layout.accountOf(shard, index))
    for (let first = 0; first < owned.length; first += WATCH_QUESTIONS_MAX)
      requests.push({ shard, accounts: owned.slice(first, first + WATCH_QUESTIONS_MAX) })
  }
  const { seated, current, mayMove } = await surveyValidators(network, targets)
  const byShard = Map.groupBy(seated, ({ shard }) => shard)
  let next = 0
  const work = async (): Promise<void> => {
    for (let request = requests[next++]; request !== undefined; request = requests[next++]) {
      const all = byShard.get(request.shard) ?? []
      const best = all.filter((target) => current.has(target))
      const turned = best.flatMap((_, i) => best[(i + next) % best.length] ?? [])
      const validators = [...turned, ...all.filter((target) => !current.has(target))]
      // Reading many accounts can outlast a whole committee.
      if (mayMove) validators.push(...seated.filter((target) => !all.includes(target)))
      await readSome(network, validators, { ...request, nonces, signal, current })
    }
  }
  await Promise.all(Array.from({ length: REQUESTS_AT_ONCE }, work))
}

/**
 * Finds the shard in which each validator sits, and the validators to ask first: those that are
 * ready and among the f + 1 of their shard with the highest heights. One that joins or is cut off
 * answers from an old state.
 */
async function surveyValidators(network: LoadNetwork, targets: readonly Target[]) {
  const answers = await Promise.allSettled(
    targets.map((each) => new RpcClient(each.httpAddress).status({ timeoutMs: STATUS_TIMEOUT_MS })),
  )
  const statuses = answers.map((answer) => (answer.status === 'fulfilled' ? answer.value : null))
  const seated = targets.map((each, index) => ({
    ...each,
    shard: statuses[index]?.shard ?? each.shard,
  }))
  const ready = seated.flatMap((target, index) => {
    const status = statuses[index]
    return status?.notReady === null ? [{ target, height: status.executedHeight }] : []
  })
  const needed = faultyMaxOf(network.validatorsPerShard) + 1
  const shards = Map.groupBy(ready, ({ target }) => target.shard).values()
  const current = new Set(
    shards.flatMap((shard) => {
      const heights = shard.map(({ height }) => height).sort((a, b) => b - a)
      const least = heights[Math.min(needed, heights.length - 1) - 1] ?? 0
      return shard.filter(({ height }) => height >= least).map(({ target }) => target)
    }),
  )
  return { seated, current, mayMove: statuses.some((status) => Boolean(status?.reconfiguration)) }
}

interface NonceRequest {
  readonly shard: number
  readonly accounts: readonly number[]
  readonly nonces: NonceTracker
  readonly signal: AbortSignal
  /**
   * The validators that are asked first for the accounts' nonces. One that fails to answer is
   * removed.
   */
  readonly current: Set<Target>
}

async function readSome(
  network: LoadNetwork,
  validators: readonly Target[],
  request: NonceRequest,
): Promise<void> {
  let cause: unknown
  for (const validator of validators) {
    request.signal.throwIfAborted()
    try {
      const answers = await fetchAccounts(validator, network.accountTable, request.accounts)
      for (const [index, account] of request.accounts.entries()) {
        const answer = answers[index]
        // No account is ever removed.
        if (!answer) throw new Error(`validator ${validator.validator} belongs to another shard`)
        request.nonces.begin(account, answer.nonceBase, answer.nonceBitmap)
      }
      return
    } catch (error) {
      // Another validator of the shard may answer; the last failure is reported when none does.
      cause = error
      request.current.delete(validator)
    }
  }
  throw new LoadError(
    'accounts',
    `no validator of shard ${request.shard} reports the nonces of its accounts`,
    { cause },
  )
}

/**
 * Asks a validator for the height of its executed state; null if it does not answer, or its shard
 * does not have the account.
 */
export async function readExecutedHeight(
  validator: Target,
  { accountTable }: LoadNetwork,
  account: number,
): Promise<number | null> {
  const answers = await fetchAccounts(validator, accountTable, [account]).catch(() => [])
  return answers[0]?.height ?? null
}

/** Returns a validator's answers in the order of the accounts. */
async function fetchAccounts(
  { httpAddress }: Target,
  table: Uint8Array,
  accounts: readonly number[],
): Promise<Account[]> {
  const questions = accounts.map((account) => {
    const at = account * ACCOUNT_ROW_BYTES + 32
    return { address: hexOf(table.subarray(at, at + 32)) }
  })
  try {
    const { answers } = await new RpcClient(httpAddress).call('shardnet_watch', { questions })
    return answers.map(({ account }) => account)
  } catch (error) {
    if (!isMethodNotFound(error)) throw error
    return fetchSingly(httpAddress, questions)
  }
}

/** Asks a validator of 0.5.0, which has no `shardnet_watch`, with a call for each account. */
async function fetchSingly(httpAddress: string, questions: readonly object[]): Promise<Account[]> {
  const method = 'shardnet_getAccount'
  const calls = questions.map((params, id) => ({ jsonrpc: '2.0', id, method, params }))
  const results = new Map<number, Account>()
  for (let first = 0; first < calls.length; first += CALLS_PER_REQUEST) {
    const response = await fetch(normalizeRpcUrl(httpAddress) ?? '', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(calls.slice(first, first + CALLS_PER_REQUEST)),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    })
    for (const { id, result } of Answers.parse(await response.json())) results.set(id, result)
  }
  return calls.map(({ id }) => results.get(id) ?? null)
}
