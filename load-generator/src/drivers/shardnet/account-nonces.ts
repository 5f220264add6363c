import { z } from 'zod'
import { RpcClient, rpcMethods } from '@shardnet/node/client'
import { hexOf } from '@shardnet/protocol/primitives'
import { ACCOUNT_ROW_BYTES, LoadError, type LoadNetwork, type Target } from '../../network.ts'
import type { NonceTracker } from './nonces.ts'

/** Calls that a validator takes in one request. */
const CALLS_PER_REQUEST = 10
const REQUESTS_AT_ONCE = 8
const STATUS_TIMEOUT_MS = 3_000
const REQUEST_TIMEOUT_MS = 10_000

const Answers = z.array(z.object({ id: z.int(), result: rpcMethods.shardnet_getAccount.result }))

/**
 * Asks where every account stands, for a testnet that has run before. One validator's word is
 * enough: a wrong one only makes our own transactions fail, and failures are counted.
 * @throws LoadError when no validator of a shard answers.
 */
export async function readNonces(
  network: LoadNetwork,
  targets: readonly Target[],
  nonces: NonceTracker,
  signal: AbortSignal,
): Promise<void> {
  const requests: { readonly shard: number; readonly first: number; readonly count: number }[] = []
  for (let shard = 0; shard < network.shards; shard++) {
    for (let first = 0; first < network.accounts.perShard; first += CALLS_PER_REQUEST) {
      requests.push({
        shard,
        first,
        count: Math.min(CALLS_PER_REQUEST, network.accounts.perShard - first),
      })
    }
  }
  const current = await withoutUnready(targets)
  let next = 0
  const work = async (): Promise<void> => {
    for (let request = requests[next++]; request !== undefined; request = requests[next++]) {
      const validators = current.filter((target) => target.shard === request?.shard)
      const turned = validators
        .map((_, i) => validators[(i + next) % validators.length])
        .filter((validator) => validator !== undefined)
      await readSome(network, turned, { ...request, nonces, signal })
    }
  }
  await Promise.all(Array.from({ length: REQUESTS_AT_ONCE }, work))
}

/** A validator that joins answers from an old state: it is left out where its shard has others. */
async function withoutUnready(targets: readonly Target[]): Promise<readonly Target[]> {
  const answers = await Promise.allSettled(
    targets.map((each) => new RpcClient(each.httpAddress).status({ timeoutMs: STATUS_TIMEOUT_MS })),
  )
  const ready = targets.filter((_, index) => {
    const answer = answers[index]
    return answer?.status === 'fulfilled' && answer.value.notReady === null
  })
  const served = new Set(ready.map(({ shard }) => shard))
  return [...ready, ...targets.filter(({ shard }) => !served.has(shard))]
}

interface NonceRequest {
  readonly shard: number
  readonly first: number
  readonly count: number
  readonly nonces: NonceTracker
  readonly signal: AbortSignal
}

async function readSome(
  network: LoadNetwork,
  validators: readonly Target[],
  request: NonceRequest,
): Promise<void> {
  let cause: unknown
  const start = request.shard * network.accounts.perShard + request.first
  for (const validator of validators) {
    request.signal.throwIfAborted()
    try {
      const answers = await ask(validator, network.accountTable, start, request.count)
      for (const { id, result } of answers) {
        if (result !== null && id >= start && id < start + request.count) {
          request.nonces.begin(id, result.nonceBase, result.nonceBitmap)
        }
      }
      return
    } catch (error) {
      // Another validator of the shard may answer; the last failure is reported when none does.
      cause = error
    }
  }
  throw new LoadError(
    'accounts',
    `no validator of shard ${request.shard} reports the nonces of its accounts`,
    { cause },
  )
}

async function ask(
  validator: Target,
  table: Uint8Array,
  start: number,
  count: number,
): Promise<z.infer<typeof Answers>> {
  const calls = Array.from({ length: count }, (_, i) => {
    const at = (start + i) * ACCOUNT_ROW_BYTES + 32
    const params = { address: hexOf(table.subarray(at, at + 32)) }
    return { jsonrpc: '2.0', id: start + i, method: 'shardnet_getAccount', params }
  })
  const response = await fetch(`http://${validator.httpAddress}/`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(calls),
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  })
  return Answers.parse(await response.json())
}
