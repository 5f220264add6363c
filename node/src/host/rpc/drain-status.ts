import type { Logger } from 'pino'
import type { Ledger } from '@shardnet/protocol/ledger'
import { DRAIN_ROUND_NAMES, type Drain } from '@shardnet/protocol/wire'

/** A drain as RPC and the log show it. */
export function drainView({ round, ...rest }: Drain) {
  return { ...rest, round: DRAIN_ROUND_NAMES[round] }
}

/** Returns what is called after each executed block; it logs when the shard enters a round. */
export function logDrain(ledger: Ledger, logger: Logger): () => void {
  let before = ledger.roots.drain
  return () => {
    const { drain } = ledger.roots
    const isSame = drain?.attempt === before?.attempt && drain?.round === before?.round
    before = drain
    if (drain === undefined || isSame) return
    const facts = { ...drainView(drain), height: ledger.height, waitsFor: ledger.drainWaitsFor() }
    logger.info(facts, `resharding: round ${facts.round}`)
  }
}
