import type { OwnFiles } from './own-files.ts'

/** Extends a pattern of file names to the temporary names under which those files are written. */
function withTemporaryNames(names: RegExp): RegExp {
  return new RegExp(String.raw`^(?:${names.source})(?:(?:\.\d+\.[0-9a-f]{8})?\.new)?$`)
}

const CLAIM = /claim\.json(?:\.stale)?(?:\.\d+)*/

/** Patterns of the names of the files in a LevelDB folder. */
const LEVEL_DB = {
  files: /^(?:CURRENT|LOCK|LOG(?:\.old)?|MANIFEST-\d+|\d+\.(?:log|ldb|dbtmp))$/,
} as const satisfies OwnFiles

/** Patterns of the files that shardnet writes in the RPC node's data folder. */
export const RPC_NODE_FILES: OwnFiles = {
  files: withTemporaryNames(/format|mark/),
  folders: [
    [/^(?:index|evm)$/, { folders: [[/^\d+(?:-set-aside-[\w.-]+)?$/, LEVEL_DB]] }],
    [/^networks$/, { files: withTemporaryNames(/[0-9a-f]{64}\.json/) }],
  ],
}

const CHAIN = {
  files: withTemporaryNames(
    /format|join|configurations|halted|inheritance|inherited\.json|link-rules\.json|validator\.key/,
  ),
  folders: [
    [
      /^log$/,
      {
        files: withTemporaryNames(
          /\d{8,}\.log|segment\.new|closed|lock(?:\.(?:\d+|stale)\.\w{8})?/,
        ),
      },
    ],
    [/^snapshot$/, { files: /^(?:\d{8,}\.state|new)$/ }],
    [/^state$/, LEVEL_DB],
  ],
} as const satisfies OwnFiles

const CEREMONY: OwnFiles = {
  files: withTemporaryNames(/validator\.key|registry/),
  folders: [[/^[0-9a-f]{64}$/, CHAIN]],
}

/**
 * Patterns of the files in a validator's data folder, as protocol/spec/validator-files.md lists
 * them.
 */
export const DATA_FILES: OwnFiles = {
  ...CHAIN,
  folders: [...CHAIN.folders, [/^ceremony$/, CEREMONY]],
}

const VALIDATOR: OwnFiles = {
  files: withTemporaryNames(/node\.json|validator\.key/),
  folders: [[/^data$/, DATA_FILES]],
}

/** Patterns of the files that shardnet writes in the folder of one generation. */
export const GENERATION_FILES: OwnFiles = {
  files: withTemporaryNames(/(?:genesis|ceremony|peers|predecessor)\.json/),
  folders: [[/^shard-\d+$/, { folders: [[/^validator-\d+$/, VALIDATOR]] }]],
}

/**
 * Patterns of the files that shardnet writes in `monitor/targets`: Prometheus' scrape targets and
 * the last verdict.
 */
export const TARGET_FILES: OwnFiles = {
  files: withTemporaryNames(/(?:validators|rpc-node|load|supervisor)\.json|verdict/),
}

const SEGMENTS: OwnFiles = { files: /^\d{6,}(?:-v\d+)?(?:\.repair)?$/ }
const PROMETHEUS_BLOCK: OwnFiles = {
  files: /^(?:meta\.json|index|tombstones)(?:\.tmp)?$/,
  folders: [[/^chunks$/, SEGMENTS]],
}
const PROMETHEUS_DATA: OwnFiles = {
  files: /^(?:lock|queries\.active)$/,
  folders: [
    [/^wal$/, { ...SEGMENTS, folders: [[/^checkpoint\.\d+(?:\.tmp)?$/, SEGMENTS]] }],
    [/^chunks_head$/, SEGMENTS],
    [/^[0-9A-Z]{26}(?:\.tmp-for-\w+)?$/, PROMETHEUS_BLOCK],
  ],
}
const MONITOR: OwnFiles = {
  files: /^prometheus\.(?:yml|log)$/,
  folders: [
    [/^targets$/, TARGET_FILES],
    [/^data$/, PROMETHEUS_DATA],
  ],
}

/** Patterns of the files of a testnet's ledger: all generations, the RPC node's index, and logs. */
export const LEDGER_FILES = {
  folders: [
    [/^generation-\d+(?:\.kept-\d+)?$/, GENERATION_FILES],
    [/^accounts$/, { files: withTemporaryNames(/for-\d+-shards\.bin/) }],
    [/^origin$/, { files: withTemporaryNames(/shard-\d+\.snapshot/) }],
    [/^rpc-node$/, RPC_NODE_FILES],
    [/^logs$/, { files: /^(?:generation-\d+-shard-\d+-validator-\d+|rpc-node)\.log$/ }],
  ],
} as const satisfies OwnFiles

/**
 * Patterns of all files that shardnet writes in a testnet's folder. `testnet.json` is removed last,
 * so that an interrupted removal can be repeated.
 */
export const TESTNET_FILES: OwnFiles = {
  files: withTemporaryNames(
    new RegExp(
      String.raw`${CLAIM.source}|admin\.secret|root\.secret|rpc-node\.json|supervisor\.log|testnet\.json`,
    ),
  ),
  folders: [
    ...LEDGER_FILES.folders,
    [/^monitor$/, MONITOR],
    [/^load$/, { files: withTemporaryNames(CLAIM) }],
  ],
}
