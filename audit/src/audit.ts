import { must, bytesOfHash } from '@shardnet/protocol/primitives'
import { auditShard } from './audit-shard.ts'
import { checkImports, checkSupply } from './cross-shard.ts'
import { FindingLog } from './finding-log.ts'
import { readFolder, type FolderFacts, type ValidatorFolder } from './folder.ts'
import { shardRulesOf, type NetworkFacts } from './network.ts'
import { RecordReader } from './record-reader.ts'
import type { ReplayHooks } from './replay.ts'
import type { AuditReport } from './report.ts'
import { ShardRecords } from './shard-records.ts'
import { ownVerifier, type TransactionVerifier } from './signature-check.ts'
import { SignatureQueue } from './signature-queue.ts'

/**
 * A validator that a test made Byzantine: its folder is ignored, and its misbehaviour is no
 * finding.
 */
export interface FaultyValidator {
  readonly shard: number
  readonly validator: number
}

/** Options of an audit, and hooks into its replay. */
export interface AuditOptions extends ReplayHooks {
  /** Checks transaction signatures; the audit's own, on all of them, when absent. */
  readonly verifier?: TransactionVerifier
  readonly faulty?: readonly FaultyValidator[]
}

/**
 * As `auditTestnet`, with the genesis given as facts instead of files. Whatever is wrong with the
 * data is a finding; it throws only for a defect of the audit itself.
 */
export async function auditNetwork(
  facts: NetworkFacts,
  folders: readonly ValidatorFolder[],
  options: AuditOptions = {},
): Promise<AuditReport> {
  const findings = new FindingLog(options.faulty ?? [])
  const verifier = options.verifier ?? ownVerifier()
  const reader = new RecordReader()
  try {
    const shardRecords = shardRulesOf(facts).map((rules) => new ShardRecords(rules, findings))
    const folderFacts = await readFolders(shardRecords, folders, {
      findings,
      verifier,
      faulty: options.faulty ?? [],
    })
    for (const { votes } of shardRecords.flatMap(({ epochs }) => epochs)) await votes.settle()
    const shards = shardRecords.map((records) =>
      auditShard(records, must(folderFacts[records.rules.shard], 'facts'), {
        findings,
        reader,
        hooks: options,
      }),
    )
    checkImports(shards, findings)
    const supply = checkSupply(shards, findings)
    const { findings: sorted, leftOut } = findings.sorted()
    return {
      ok: sorted.length === 0,
      findings: sorted,
      findingsLeftOut: leftOut,
      checked: { ...findings.checked },
      signatures: { by: verifier.name, all: verifier.checksAll },
      perShard: shards.map((shard) => shard.report),
      supply,
    }
  } finally {
    reader.close()
  }
}

interface ReadingContext {
  readonly findings: FindingLog
  readonly verifier: TransactionVerifier
  readonly faulty: readonly FaultyValidator[]
}

/**
 * Facts by shard. Folders are read by shard and seat, so that the report does not depend on how
 * they were listed.
 */
async function readFolders(
  shardRecords: readonly ShardRecords[],
  folders: readonly ValidatorFolder[],
  { findings, verifier, faulty }: ReadingContext,
): Promise<FolderFacts[][]> {
  const facts: FolderFacts[][] = shardRecords.map(() => [])
  const networkId = must(shardRecords[0], 'a network has a shard').rules.networkId
  const queue = new SignatureQueue(verifier, bytesOfHash(networkId), findings)
  const sinks = { shardRecords, findings, checkSignatures: queue.add.bind(queue) }
  const seats = new Set<string>()
  for (const folder of folders.toSorted((a, b) => a.shard - b.shard || a.validator - b.validator)) {
    const { shard, validator, dataDirectory } = folder
    if (faulty.some((one) => one.shard === shard && one.validator === validator)) continue
    const records = shardRecords[shard]
    const seat = `${shard} ${validator}`
    if (records === undefined || validator >= records.rules.size || seats.has(seat)) {
      const message = `${dataDirectory} is of no seat, or of one that another folder has`
      findings.add({ code: 'folderUnexpected', shard, validator, message })
      continue
    }
    seats.add(seat)
    facts[shard]?.push(await readFolder(folder, records, sinks))
  }
  await queue.drain()
  return facts
}
