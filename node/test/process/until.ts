import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { inspect } from 'node:util'
import { RpcClient, type RpcReply } from '@shardnet/client/rpc'
import type { TestValidator } from './testnet.ts'

/** For a test that fails, or a machine that does much else. */
export const WAIT_MS = 600_000

export type Status = RpcReply<'shardnet_status'>

type Maybe<Found> = Found | null | undefined | false

/** Polls another process, which sends no event, until `find` gives something truthy. */
export async function until<Found>(
  find: () => Maybe<Found> | Promise<Maybe<Found>>,
  describe = () => String(find),
): Promise<Found> {
  for (const signal = AbortSignal.timeout(WAIT_MS); !signal.aborted; await delay(50)) {
    const found = await find()
    if (found) return found
  }
  return assert.fail(`not within ${WAIT_MS} ms: ${describe()}`)
}

/** The first status that is as wanted. Fails at once when the validator has ended. */
export function untilStatus(
  seat: TestValidator,
  isWanted: (status: Status) => boolean,
): Promise<Status> {
  const client = new RpcClient(seat.http)
  let status: Status | null = null
  const find = async () => {
    assert.ok(seat.child, `validator ${seat.shard}/${seat.validator} has ended`)
    // A validator that has fetched a state closes its port for a moment.
    status = await client.status().catch(() => null)
    return status !== null && isWanted(status) && status
  }
  return until(find, () => `${String(isWanted)}: ${inspect(status)}`)
}
