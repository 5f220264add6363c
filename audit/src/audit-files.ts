import { hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sliceShardAccounts, loadAccountTable } from '@shardnet/node/accounts'
import {
  resolveCertificateScheme,
  readFundedBalance,
  buildGenesisCommittees,
  hasConfigurations,
  computeNetworkId,
  type Genesis,
} from '@shardnet/client/genesis'
import { loadLedgerEvm } from '@shardnet/node/evm'
import { parseGenesis } from '@shardnet/node/genesis'
import { type Hash, must } from '@shardnet/protocol/primitives'
import type { FaultyValidator, Generation } from './audit-generation.ts'
import { auditGenerationHistory, type AuditOptions, type PieceScope } from './audit.ts'
import type { ValidatorFolder } from './read/folder.ts'
import type { NetworkFacts } from './formats/network.ts'
import { listPieceShards, type PieceReport, WHOLE } from './findings/piece-report.ts'
import type { AuditReport } from './findings/report.ts'
import { joinPieces } from './join/join-pieces.ts'

/** The files of one generation of a testnet, which is a network with its own genesis. */
export interface GenerationFiles {
  /** The generation's number in the report; by default its position among those given, from 1. */
  readonly generation?: number
  readonly genesisFile: string
  /** The generation's validator data folders that can be read; empty if all are gone. */
  readonly validators: readonly ValidatorFolder[]
  readonly faulty?: readonly FaultyValidator[]
  /**
   * Whether the generation is known to have served clients. Empty folders then mean lost data, not
   * a standby.
   */
  readonly hasServed?: boolean
  /**
   * Set only if the folders were copied from running validators, each at its own moment: for each
   * shard, a height that was committed before the first copy began.
   */
  readonly runningHeights?: ReadonlyMap<number, number>
}

/**
 * The files of a stopped testnet to audit: its newest generation, and the earlier ones still there.
 */
export interface AuditInput extends GenerationFiles, AuditOptions {
  /**
   * Path of the first generation's account table. It is read only if that generation has folders.
   */
  readonly accountsFile: string
  /**
   * The folder of the snapshots that the first generation started from, if it did. Its first state
   * is compared with them.
   */
  readonly originDirectory?: string | undefined
  /**
   * The earlier generations, oldest first. They may include successors that were replaced before
   * they ran, since each genesis names its own predecessor. Missing files of a generation that has
   * handed its ledger on are no finding: at worst, the cut is not compared.
   */
  readonly predecessors?: readonly GenerationFiles[]
}

/**
 * Checks the safety of a stopped testnet from its validators' data folders: certificates, votes,
 * forks, ordering, execution, cross-shard messages, the money supply, configurations and seats, and
 * what each generation inherited. Violations are findings in the report, not exceptions.
 * @throws ConfigError if the genesis or the account table is invalid.
 * @example
 * const report = await auditTestnet({ genesisFile, accountsFile, validators })
 * if (!report.ok) console.error(report.findings.map(describeFinding).join('\n'))
 */
export async function auditTestnet(input: AuditInput): Promise<AuditReport> {
  const loadAccounts = readAccountsFrom(input.accountsFile)
  return joinPieces([await auditPiece({ ...input, piece: WHOLE, loadAccounts })])
}

/** Returns the rows of the account table for each of these shards of a first generation. */
export type AccountLoader = (genesis: Genesis, shards: readonly number[]) => Promise<Uint8Array[]>

/** Loads the accounts from the file with the whole table, which must be that of the genesis. */
export function readAccountsFrom(accountsFile: string): AccountLoader {
  return async ({ accounts: { tableHash, perShard } }, shards) => {
    const table = await loadAccountTable(accountsFile, tableHash)
    return shards.map((shard) => sliceShardAccounts(table, perShard, shard))
  }
}

interface PieceInput extends Omit<AuditInput, 'accountsFile'>, PieceScope {
  readonly loadAccounts: AccountLoader
}

/** Audits one piece of a testnet, from the folders of the validators that sit in its shards. */
export async function auditPiece(input: PieceInput): Promise<PieceReport> {
  const generations: Generation[] = []
  const all = [...(input.predecessors ?? []), input]
  let lostGenesis: string | undefined
  for (const [place, files] of all.entries()) {
    const { generation = place + 1, genesisFile, faulty = [], hasServed = false } = files
    const isSuperseded = all.slice(place + 1).some((later) => later.hasServed !== false)
    if (isSuperseded && !existsSync(genesisFile)) {
      lostGenesis = genesisFile
      continue
    }
    const validators =
      isSuperseded && hasServed
        ? files.validators.filter(({ dataDirectory }) => existsSync(join(dataDirectory, 'log')))
        : files.validators
    const isRead = validators.length > 0 || files === input
    const facts = await loadFacts(genesisFile, isRead ? input : null)
    const { runningHeights } = files
    generations.push({
      generation,
      facts,
      validators,
      faulty,
      hasServed,
      runningHeights,
      lostGenesis,
    })
  }
  return await auditGenerationHistory(generations, input)
}

/** A short hash of settings that may be large. It does not depend on the order of their keys. */
function hashSettings(settings: object): string {
  const text = JSON.stringify(settings, (_, value: unknown) =>
    typeof value === 'object' && value !== null
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  )
  return hash('sha256', text).slice(0, 16)
}

async function loadFacts(genesisFile: string, input: PieceInput | null): Promise<NetworkFacts> {
  const genesis = parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile)
  const { shards, perShard, balance, tableHash } = genesis.accounts
  const predecessor = (genesis.predecessor ?? null) as Hash | null
  const isFunded = predecessor === null && input !== null
  const own = isFunded ? listPieceShards(input.piece, genesis.shards) : []
  const rows = isFunded ? await input.loadAccounts(genesis, own) : []
  const committees = buildGenesisCommittees(genesis)
  return {
    networkId: computeNetworkId(genesis),
    ownerKey: Buffer.from(genesis.ownerKey, 'hex'),
    predecessor,
    origin: genesis.snapshots && { blocks: genesis.snapshots, directory: input?.originDirectory },
    funding: {
      seed: JSON.stringify(genesis.seed),
      accounts: JSON.stringify({ shards, perShard, balance, tableHash }),
      evm: genesis.evm === undefined ? 'none' : hashSettings(genesis.evm),
    },
    supply: BigInt(shards * perShard) * BigInt(balance),
    committees,
    certificates: resolveCertificateScheme(genesis),
    outboxWindow: genesis.protocol.outboxWindow,
    epochBlocks: genesis.protocol.epochBlocks,
    epochBytes: genesis.protocol.epochBytes,
    reconfigureEveryMs: hasConfigurations(genesis)
      ? genesis.protocol.reconfigureEveryMs
      : undefined,
    payloadBytesMax: genesis.protocol.payloadBytesMax,
    batchBytesMax: genesis.protocol.batchBytesMax,
    evm: loadLedgerEvm(genesis.evm),
    balance: BigInt(readFundedBalance(genesis)),
    accounts: new Map(own.map((shard, at) => [shard, must(rows[at], 'rows for each shard')])),
  }
}
