import { z } from 'zod'
import {
  type ReadParams,
  refusalNameOf,
  type RefusalCode,
  type RefusalName,
  type RpcMethod,
  rpcMethods,
  type WrittenResult,
} from '@shardnet/client/rpc'
import { convertZodIssues } from '../../config/problems.ts'
import { bytesOfHash } from '@shardnet/protocol/primitives'
import {
  arenaOf,
  computeTransactionId,
  readTransactionLength,
  readTransactionTag,
} from '@shardnet/protocol/wire'
import type { FairScheduler } from '../common/fair-scheduler.ts'
import type { CommitteeCalls } from './committee-calls.ts'
import type { Json } from '../common/json.ts'
import { rpcErrorCode, type RpcDispatch, type RpcResult } from './json-rpc.ts'
import { PrunedError } from './pruned-error.ts'
import type { RpcMeter } from './rpc-meter.ts'
import type { ClientConnection } from '../../runtime/batches/submission.ts'
import type { LookupMethod, Lookups, ValidatorApi } from './validator-api.ts'
import { awaitWatchedTags } from './watch-lookups.ts'
import { WrongShardError } from './wrong-shard-error.ts'

/** The validator's API, schedulers and settings that the JSON-RPC methods use. */
export interface MethodContext {
  readonly api: ValidatorApi
  readonly meter: RpcMeter
  /** The scheduler in which read-only calls wait for their turn. */
  readonly reads: FairScheduler
  /** The scheduler for the work that a client's message causes, such as signing an answer. */
  readonly messages: FairScheduler
  readonly committee: CommitteeCalls
  readonly acknowledgeTimeoutMs: number
}

/** The context of the JSON-RPC methods, with the client that calls. */
interface CallContext extends MethodContext {
  readonly client: ClientConnection
}

/** Creates the function that executes one client's JSON-RPC calls. */
export function createRpcDispatch(context: MethodContext, client: ClientConnection): RpcDispatch {
  const mine = { ...context, client }
  const { api, committee } = context
  const dispatch: RpcDispatch = async (name, params) => {
    if (!isRpcMethod(name))
      return errorResult(rpcErrorCode.methodNotFound, `no method ${JSON.stringify(name)}`)
    if (name === 'shardnet_fetchState')
      return withValidParams(rpcMethods[name].params, params, async (call) => {
        // Before its turn: a request that waits must not take the place of one that reads.
        if (call.successor !== undefined) await api.awaitOffer(call.successor, call.waitMs)
        return lookUpInTurn(name, api.lookups[name], call, mine)
      })
    if (name === 'shardnet_fetchCopy')
      return withValidParams(rpcMethods[name].params, params, async (call) => {
        await api.awaitCopy(call.request, call.successor, call.waitMs)
        return lookUpInTurn(name, api.lookups[name], call, mine)
      })
    if (name === 'shardnet_watch')
      return withValidParams(rpcMethods[name].params, params, async (call) => {
        await awaitWatchedTags(api, call, (search) =>
          context.reads.run(client, () => !client.isOpen || search()),
        )
        return lookUpInTurn(name, api.lookups[name], call, mine)
      })
    if (name === 'shardnet_getEndpoints')
      return withValidParams(rpcMethods[name].params, params, ({ shard }) =>
        context.reads.run(client, () => okResult(committee.endpoints(api, shard))),
      )
    if (name === 'shardnet_callSigned')
      return withValidParams(rpcMethods[name].params, params, (signed) =>
        committee.callSigned(signed, { api, client, turns: context.messages }, dispatch),
      )
    if (name !== 'shardnet_sendTransaction')
      return runLookup(name, context.api.lookups[name], params, mine)
    return withValidParams(rpcMethods[name].params, params, ({ transaction }) =>
      sendTransaction(transaction, mine),
    )
  }
  return dispatch
}

/** Whether a validator has a method of this name over HTTP. */
export function isRpcMethod(name: string): name is RpcMethod {
  return Object.hasOwn(rpcMethods, name)
}

/**
 * Validates a call's parameters against a schema, and passes them to `call`. If they are invalid,
 * it returns an error that lists all problems.
 */
export async function withValidParams<S extends z.ZodType>(
  schema: S,
  raw: unknown,
  call: (params: z.output<S>) => RpcResult | Promise<RpcResult>,
): Promise<RpcResult> {
  const given = normalizeParams(schema, raw)
  const params = schema.safeParse(given)
  if (params.success) return call(params.data)
  const problems = convertZodIssues(params.error, given).map((problem) => ({ ...problem }))
  return errorResult(rpcErrorCode.invalidParams, 'the parameters are not as expected', { problems })
}

/**
 * Converts a JSON-RPC call's parameters to an object by name, from any form in which libraries send
 * them: absent, by name, by position, or as one object in a list. Null stands for one that is left
 * out.
 */
function normalizeParams(schema: z.ZodType, raw: unknown): unknown {
  if (raw === undefined || raw === null) return {}
  if (typeof raw !== 'object') return raw
  const list: readonly unknown[] | null = Array.isArray(raw) ? raw : null
  // No method has an object as its first parameter.
  const isWrapped = list?.length === 1 && typeof list[0] === 'object' && !Array.isArray(list[0])
  if (isWrapped) return normalizeParams(schema, list[0])
  const names = schema instanceof z.ZodObject ? Object.keys(schema.shape) : []
  const entries = list?.map((value, at) => [names[at] ?? `[${at}]`, value] as const)
  return Object.fromEntries((entries ?? Object.entries(raw)).filter(([, value]) => value !== null))
}

/** Methods that work during state sync. The others would report existing data as absent. */
const WITHOUT_STATE: ReadonlySet<LookupMethod> = new Set([
  'shardnet_status',
  'shardnet_getNetwork',
  'shardnet_getPeers',
  'shardnet_getGenesis',
  'shardnet_getConfigurations',
])

function runLookup<M extends LookupMethod>(
  name: M,
  find: Lookups[M],
  raw: unknown,
  context: CallContext,
): Promise<RpcResult> {
  return withValidParams(rpcMethods[name].params, raw, (params) =>
    lookUpInTurn(name, find, params, context),
  )
}

/** Runs a read-only method in the client's turn. */
function lookUpInTurn<M extends LookupMethod>(
  name: M,
  find: Lookups[M],
  params: ReadParams<M>,
  { api, reads, client }: CallContext,
): Promise<RpcResult> {
  return reads.run(client, async () => {
    if (!client.isOpen) return errorResult(rpcErrorCode.internal, 'the connection is closed')
    const joining = WITHOUT_STATE.has(name) ? null : api.joining()
    if (joining !== null)
      return errorResult(rpcErrorCode.joining, `${joining}; ask another validator`)
    // The RPC node fetches every Ethereum block, and the next block of the shard makes another.
    // Observers poll the status, and must not change the shard by doing so.
    if (name !== 'shardnet_getEvmBlocks' && name !== 'shardnet_status') api.keepAwake()
    try {
      const found = find(params)
      if (!(found instanceof Promise)) return okResult(found)
      const write = await found
      return reads.timed(client, () => okResult(write()))
    } catch (error) {
      if (error instanceof PrunedError) return prunedResult(error.lowestHeight, error.message)
      if (!(error instanceof WrongShardError)) throw error
      const { message, shard } = error
      return errorResult(rpcErrorCode.wrongShard, message, { code: 'WRONG_SHARD', shard })
    }
  })
}

/** Submits one transaction, and waits until it is durable here or refused. */
function sendTransaction(bytes: Uint8Array, context: CallContext): Promise<RpcResult> {
  if (bytes.length === 0 || readTransactionLength(arenaOf(bytes), 0) !== bytes.length)
    return Promise.resolve(refusedResult('MALFORMED'))
  const networkId = bytesOfHash(context.api.identity.networkId)
  const id = computeTransactionId(networkId, bytes)
  const tag = readTransactionTag(bytes)
  const { api, meter, client } = context
  meter.submitted(1)
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      resolve(
        errorResult(rpcErrorCode.notAcknowledged, 'taken, but not durable in time', { id, tag }),
      )
    }, context.acknowledgeTimeoutMs)
    timer.unref()
    const settle = (result: RpcResult): void => {
      clearTimeout(timer)
      resolve(result)
    }
    const listener = {
      onRefused: (_reference: number, code: RefusalCode) => {
        const name = refusalNameOf(code) ?? 'MALFORMED'
        meter.refused(name)
        settle(refusedResult(name))
      },
      onAcknowledged: () => {
        meter.acknowledged(1)
        settle(okResult({ id, tag }))
      },
    }
    const answer = api.submit({ client, bytes, count: 1, firstReference: 0, listener })
    if (answer.kind === 'full') {
      meter.busy(1)
      settle(
        errorResult(rpcErrorCode.busy, 'the queue is full', {
          code: 'BUSY',
          retryAfterMs: answer.retryAfterMs,
        }),
      )
    }
  })
}

/** Builds the error result for a request about heights that this validator no longer has. */
export function prunedResult(lowestHeight: number, message: string): RpcResult {
  return errorResult(rpcErrorCode.pruned, message, { code: 'PRUNED', lowestHeight })
}

function refusedResult(code: RefusalName): RpcResult {
  return errorResult(rpcErrorCode.refused, `the transaction was refused: ${code}`, { code })
}

/** Builds the result of a JSON-RPC call that succeeded. */
export function okResult(value: WrittenResult<RpcMethod>): RpcResult {
  return { kind: 'ok', json: JSON.stringify(value) }
}

/** Builds the result of a call that ended with a JSON-RPC error. */
export function errorResult(
  code: Extract<RpcResult, { kind: 'error' }>['code'],
  message: string,
  data?: Json,
): RpcResult {
  return data === undefined
    ? { kind: 'error', code, message }
    : { kind: 'error', code, message, data }
}
