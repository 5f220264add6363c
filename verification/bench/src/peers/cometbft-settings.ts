/** Values of CometBFT's `config.toml`, by `section.key`. */
export type Settings = Readonly<Record<string, string | number | boolean>>

/** One way to run CometBFT. */
export interface Tuning {
  readonly name: string
  /** Transactions that the load keeps between acceptance and commit. */
  readonly inFlightMax: number
  /** What differs from its defaults; the size of the mempool is always named. */
  readonly settings: Settings & { readonly 'mempool.size': number }
}

/** As `cometbft testnet` writes it. The mempool is kept full. */
export const defaultTuning: Tuning = {
  name: 'CometBFT, defaults',
  inFlightMax: 5_000,
  settings: { 'mempool.size': 5_000 },
}

/** What operators change for throughput. */
export const fastTuning: Tuning = {
  name: 'CometBFT, tuned',
  inFlightMax: 8_000,
  settings: {
    'mempool.size': 50_000,
    'mempool.cache_size': 200_000,
    'mempool.recheck': false,
    'tx_index.indexer': 'null',
    'storage.discard_abci_responses': true,
    'consensus.timeout_commit': '100ms',
    'consensus.peer_gossip_sleep_duration': '10ms',
    'p2p.flush_throttle_timeout': '10ms',
    'p2p.send_rate': 512_000_000,
    'p2p.recv_rate': 512_000_000,
  },
}

/**
 * The fastest known tuning. Mempools do not pass transactions on, so each waits until the node
 * that took it proposes, and crosses a link only inside of a block.
 */
export const noGossipTuning: Tuning = {
  name: 'CometBFT, tuned, no gossip',
  inFlightMax: 16_000,
  settings: { ...fastTuning.settings, 'mempool.broadcast': false },
}

/** Settings in one line, for the facts of a result. */
export function settingsText(settings: Settings): string {
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value}`)
    .join(' ')
}

/** What every tuning needs, so that the load and the log cost the nodes little. */
export const COMMON_SETTINGS: Settings = {
  log_level: 'state:info,*:error',
  proxy_app: 'kvstore',
  'rpc.max_request_batch_size': 0,
  'p2p.pex': false,
}
