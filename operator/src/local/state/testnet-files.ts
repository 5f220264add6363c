import type { OwnFiles } from './own-files.ts'

/** One of these names, or the temporary name under which such a file is written. */
function withTemporaryNames(names: RegExp): RegExp {
  return new RegExp(String.raw`^(?:${names.source})(?:(?:\.\d+\.[0-9a-f]{8})?\.new)?$`)
}

const CLAIM = /claim\.json(?:\.stale)?(?:\.\d+)*/

/** LevelDB's files. */
const LEVEL_DB = {
  files: /^(?:CURRENT|LOCK|LOG(?:\.old)?|MANIFEST-\d+|\d+\.(?:log|ldb|dbtmp))$/,
} as const satisfies OwnFiles

/** The data folder of the RPC node. */
export const RPC_NODE_FILES: OwnFiles = {
  folders: [
    [/^index$/, { folders: [[/^\d+$/, LEVEL_DB]] }],
    [/^networks$/, { files: withTemporaryNames(/[0-9a-f]{64}\.json/) }],
    [/^evm$/, { folders: [[/^\d+(?:-set-aside-[\w.-]+)?$/, LEVEL_DB]] }],
  ],
}

const CHAIN = {
  files: withTemporaryNames(
    /join|configurations|halted|inheritance|inherited\.json|link-rules\.json|validator\.key/,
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

/** A validator's data folder, as protocol/spec/validator-files.md lists it. */
export const DATA_FILES: OwnFiles = {
  ...CHAIN,
  folders: [...CHAIN.folders, [/^ceremony$/, CEREMONY]],
}

const VALIDATOR: OwnFiles = {
  files: withTemporaryNames(/node\.json|validator\.key/),
  folders: [[/^data$/, DATA_FILES]],
}

/** The folder of one generation. */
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

/** What a testnet's folder has of its ledger: all generations, the RPC node's index, and logs. */
export const LEDGER_FILES = {
  folders: [
    [/^generation-\d+(?:\.kept-\d+)?$/, GENERATION_FILES],
    [/^origin$/, { files: withTemporaryNames(/shard-\d+\.snapshot/) }],
    [/^rpc-node$/, RPC_NODE_FILES],
    [/^logs$/, { files: /^(?:generation-\d+-shard-\d+-validator-\d+|rpc-node)\.log$/ }],
  ],
} as const satisfies OwnFiles

/** A testnet's whole folder. `testnet.json` goes last, so a removal that broke off can go on. */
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
