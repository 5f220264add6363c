import assert from 'node:assert/strict'
import { RpcClient, type RpcReply } from '@shardnet/client/rpc'
import { must } from '@shardnet/protocol/primitives'
import { until } from '../until.ts'
import type { TestValidator } from './testnet.ts'

export type Status = RpcReply<'shardnet_status'>

/** The first status that is as wanted. Fails at once when the validator has exited. */
export async function untilStatus(
  seat: TestValidator,
  isWanted: (status: Status) => boolean,
): Promise<Status> {
  const client = new RpcClient(seat.http)
  const poll = () => {
    assert.ok(seat.child, `validator ${seat.shard}/${seat.validator} has ended`)
    // A validator that has fetched a state closes its port for a moment.
    return client.status().catch(() => null)
  }
  const holds = (status: Status | null) => status !== null && isWanted(status)
  return must(await until(String(isWanted), poll, { holds, everyMs: 50 }), 'a status')
}
