/**
 * Finds the two ends of a resharding's pause in the blocks of validators: the block that stopped
 * the old shard 0, and each new shard's first that can hold transactions. They are those of
 * `PauseMeter`, by which a load and the RPC node measure the pause as they follow the blocks.
 */
import { nullIfCallFailed, type RpcClient } from '@shardnet/client/rpc'
import { FIRST_OPEN_HEIGHT } from '@shardnet/node/follow'

/**
 * The height above which a successor's validators that do not return its first block for
 * transactions are taken to have pruned it.
 */
const GIVE_UP_HEIGHT = 200
const WITNESSES_MAX = 4

type Client = Pick<RpcClient, 'call'>

/**
 * Finds the time of the block that stopped a shard for a drain, from its validators' unverified
 * answers. The chain is searched, because the operator may have been down when that happened. Where
 * one validator fails to answer, the next one continues.
 */
export class StopSearch {
  readonly attempt: number
  /**
   * The bounds of the search for the block that stopped a shard: the heights of a header that does
   * not show the drain attempt yet, and of one that does.
   */
  #open = 0
  #stopped: number
  #step = 1
  #running: Promise<number | null> | null = null

  /**
   * Starts a search for the block that stopped a shard in a drain attempt.
   * @param height of a header that shows the attempt.
   */
  constructor(attempt: number, height: number) {
    this.attempt = attempt
    this.#stopped = height
  }

  /**
   * Continues the search for the block that stopped a shard for a drain by asking the given
   * validator, unless the search is already running or done. Returns the block's time in Unix
   * milliseconds, or null after a request has failed.
   */
  ask(client: Client): Promise<number | null> {
    this.#running ??= this.#continue(client).catch(() => (this.#running = null))
    return this.#running
  }

  async #continue(client: Client): Promise<number> {
    const fetchBlock = async (height: number) => {
      const block = await client.call('shardnet_getBlock', { height })
      if (block === null) throw new RangeError(`the validator has no block ${height}`)
      return block
    }
    // Backwards in growing steps, since it is usually a few blocks away; then by halves.
    for (; this.#stopped - this.#open > 1; this.#step *= 2) {
      const at = Math.max(this.#stopped - this.#step, Math.floor((this.#open + this.#stopped) / 2))
      const { executed } = await fetchBlock(at)
      if ((executed.drain?.attempt ?? 0) >= this.attempt) this.#stopped = at
      else this.#open = at
    }
    const first = await fetchBlock(this.#stopped)
    return (await fetchBlock(first.executed.height)).timeMs
  }
}

/**
 * Fetches the time at which a successor's shard resumed from validators with these committed
 * heights: null if it is not known yet, empty if it never will be.
 */
export async function fetchResumeTime(
  validators: readonly { readonly height: number; readonly client: Client }[],
): Promise<{ readonly resumedAtMs?: number } | null> {
  const witnesses = validators.filter(({ height }) => height >= FIRST_OPEN_HEIGHT)
  for (const { client } of witnesses.slice(0, WITNESSES_MAX)) {
    const block = await client
      .call('shardnet_getBlock', { height: FIRST_OPEN_HEIGHT })
      .catch(nullIfCallFailed)
    if (block !== null) return { resumedAtMs: block.timeMs }
  }
  const isLate = witnesses.length > 0 && witnesses.every(({ height }) => height > GIVE_UP_HEIGHT)
  return isLate ? {} : null
}
