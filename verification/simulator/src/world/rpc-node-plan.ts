/** What can happen to the RPC node of a world, by the names that `--without` takes. */
export const RPC_FAULTS = [
  'RPC node killed',
  'RPC node loses its power',
  'RPC node loses a folder',
  'RPC node has a damaged file',
  'RPC node has a full disk',
  'RPC node paused',
  'RPC node cut off',
  'RPC node meets starved validators',
] as const

export type RpcFault = (typeof RPC_FAULTS)[number]

/** The RPC node of a world and of its successors. */
export interface RpcNodePlan {
  readonly faults: readonly RpcFault[]
  /** Mean pause between two faults of one kind, and the mean time that one lasts. */
  readonly pauseMs: number
  readonly lastsMs: number
  /** The testnet first runs this long with another ledger, which is then discarded; or 0. */
  readonly discardedMs: number
  /** The longest time for which a predecessor waits for the RPC node. */
  readonly predecessorMs: number
  readonly historyBytes: number
  readonly segmentBytes: number
  /** The share of Ethereum transactions that bypass the RPC node while it serves their chain. */
  readonly directShare: number
}
