import { must, bytesOfHash } from '@shardnet/protocol/primitives'
import { auditShard } from './audit-shard.ts'
import { checkImports, checkSupply } from './cross-shard.ts'
import { FindingLog } from './finding-log.ts'
import { readFolder, type FolderFacts, type ValidatorFolder } from './folder.ts'
import { shardRulesOf, type NetworkFacts } from './network.ts'
import { PlaceReader } from './place-reader.ts'
import type { ReplayHooks } from './replay.ts'
import type { AuditReport } from './report.ts'
import { ShardRecords } from './shard-records.ts'
import { ownVerifier, type TransactionVerifier } from './signature-check.ts'
import { SignatureQueue } from './signature-queue.ts'

/**
 * A validator that a test made faulty on purpose: its folder says nothing, and its misbehaviour is
 * no finding.
 */
export interface FaultyValidator {
  readonly shard: number
  readonly validator: number
}

/** What the caller may choose. */
export interface AuditOptions extends ReplayHooks {
  /** Checks transaction signatures; the audit's own, on all of them, when absent. */
  readonly verifier?: TransactionVerifier
  readonly faulty?: readonly FaultyValidator[]
}

/**
 * Proves or refutes the safety of a stopped network from its validators' folders. Everything that
 * is wrong with the data is a finding; it throws only for what is wrong with the audit itself.
 */
export async function auditNetwork(
  facts: NetworkFacts,
  folders: readonly ValidatorFolder[],
  options: AuditOptions = {},
): Promise<AuditReport> {
  const findings = new FindingLog(options.faulty ?? [])
  const verifier = options.verifier ?? ownVerifier()
  const reader = new PlaceReader()
  try {
    const books = shardRulesOf(facts).map((rules) => new ShardRecords(rules, findings))
    const folderFacts = await readFolders(books, folders, {
      findings,
      verifier,
      faulty: options.faulty ?? [],
    })
    for (const { ballots } of books.flatMap(({ epochs }) => epochs)) await ballots.settle()
    const shards = books.map((book) =>
      auditShard(book, must(folderFacts[book.rules.shard], 'facts'), {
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
  books: readonly ShardRecords[],
  folders: readonly ValidatorFolder[],
  { findings, verifier, faulty }: ReadingContext,
): Promise<FolderFacts[][]> {
  const facts: FolderFacts[][] = books.map(() => [])
  const networkId = must(books[0], 'a network has a shard').rules.networkId
  const queue = new SignatureQueue(verifier, bytesOfHash(networkId), findings)
  const sinks = { books, findings, checkSignatures: queue.add.bind(queue) }
  const seats = new Set<string>()
  for (const folder of folders.toSorted((a, b) => a.shard - b.shard || a.validator - b.validator)) {
    const { shard, validator, dataDirectory } = folder
    if (faulty.some((one) => one.shard === shard && one.validator === validator)) continue
    const book = books[shard]
    const seat = `${shard} ${validator}`
    if (book === undefined || validator >= book.rules.size || seats.has(seat)) {
      const message = `${dataDirectory} is of no seat, or of one that another folder has`
      findings.add({ code: 'folderUnexpected', shard, validator, message })
      continue
    }
    seats.add(seat)
    facts[shard]?.push(await readFolder(folder, book, sinks))
  }
  await queue.drain()
  return facts
}
