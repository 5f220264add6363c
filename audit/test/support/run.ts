import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { auditPiece, type GenerationFiles, readAccountsFrom } from '../../src/audit-files.ts'
import { countPieces } from '../../src/findings/piece-report.ts'
import { joinPieces } from '../../src/join/join-pieces.ts'
import {
  auditTestnet,
  type AuditInput,
  type AuditOptions,
  type AuditReport,
  type ValidatorFolder,
} from '../../src/index.ts'
import type { FixtureNetwork, WrittenNetwork } from './fixture-network.ts'
import { ReconfiguredNetwork } from './reconfigured.ts'

const EXHAUSTIVE = process.env['SHARDNET_EXHAUSTIVE'] !== undefined
/** The findings that need a bundle and its source's records, and those that stand in for them. */
const FOUND_ACROSS_PIECES_AS: Readonly<Record<string, readonly string[]>> = {
  importNotSent: ['importUncommitted', 'importUnproved', 'outboxRootWrong', 'supplyBroken'],
  committedBlockMissing: ['importUncommitted'],
  twoPrepared: ['importUncommitted'],
}

/** What a test does to the folders between writing and reading. */
export interface RunOptions
  extends AuditOptions, Pick<AuditInput, 'faulty' | 'hasServed' | 'originDirectory'> {
  readonly damage?: (written: WrittenNetwork) => Promise<WrittenNetwork | void>
  /** Oldest first. */
  readonly predecessors?: readonly FixtureNetwork[]
  /** Whether a predecessor's folder is given; all are when absent. */
  readonly isGiven?: (folder: ValidatorFolder) => boolean
  /** Damages the predecessor at this place. All predecessors are then said to have served. */
  readonly damagePredecessor?: (written: WrittenNetwork, at: number) => Promise<unknown>
  /** Whether the logs have their shutdown marks; they do when absent. */
  readonly isClosed?: boolean
}

/**
 * Writes the network to a fresh folder, damages it, audits it, removes it. What the audit finds, it
 * must also find when it is split into as many pieces as it can be.
 */
export async function run(network: FixtureNetwork, options: RunOptions = {}): Promise<AuditReport> {
  const {
    damage,
    damagePredecessor,
    isClosed = true,
    predecessors: earlier = [],
    isGiven = () => true,
    ...auditOptions
  } = options
  const directory = await mkdtemp(join(tmpdir(), 'audit-'))
  try {
    const written = await network.write(directory, isClosed)
    const damaged = (await damage?.(written)) ?? written
    const { genesisFile, accountsFile, validators } = damaged
    const predecessors = []
    for (const [at, one] of earlier.entries()) {
      const files = await one.write(join(directory, `g${at}`))
      await damagePredecessor?.(files, at)
      const served = damagePredecessor === undefined ? {} : { hasServed: true }
      predecessors.push({ ...files, ...served, validators: files.validators.filter(isGiven) })
    }
    const input = { genesisFile, accountsFile, validators, predecessors, ...auditOptions }
    const report = await auditTestnet(input)
    const shards = [...earlier, network].map((one) => one.shards.length)
    const hasMoves = network instanceof ReconfiguredNetwork
    const count = countPieces(shards.map((one) => ({ shards: one, hasMoves })))
    if (count > 1 && (!report.ok || EXHAUSTIVE))
      assertSameFindings(joinPieces(await auditInPieces(input, shards, count)), report)
    return report
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/** Audits each piece from its own folders alone, and passes its report through JSON. */
async function auditInPieces(input: AuditInput, shards: readonly number[], count: number) {
  const { hasServed = false, faulty = [], originDirectory, predecessors = [] } = input
  const reports = []
  for (let index = 0; index < count; index++) {
    const select = ({ validators, ...files }: GenerationFiles, size = count): GenerationFiles => {
      const own = validators.filter(
        ({ shard }) => Math.min(Math.floor((shard * count) / size), count - 1) === index,
      )
      return { ...files, validators: own }
    }
    const { genesisFile, validators } = input
    const report = await auditPiece({
      ...select({ genesisFile, validators, hasServed, faulty }, shards.at(-1)),
      predecessors: predecessors.map((one, at) => select(one, shards[at])),
      piece: { index, count },
      originDirectory,
      loadAccounts: readAccountsFrom(input.accountsFile),
      ...(input.verifier && { verifier: input.verifier }),
    })
    reports.push(JSON.parse(JSON.stringify(report)) as typeof report)
  }
  return reports
}

function assertSameFindings(split: AuditReport, whole: AuditReport): void {
  const found = codesOf(split)
  const lost = codesOf(whole).filter(
    (code) => ![code, ...(FOUND_ACROSS_PIECES_AS[code] ?? [])].some((one) => found.includes(one)),
  )
  assert.deepEqual(lost, [], `the pieces have found only ${found.join()}`)
  assert.deepEqual([split.ok, found.length > 0], [whole.ok, whole.findings.length > 0])
}

/** The codes of a report, each once, sorted. */
export function codesOf(report: AuditReport): string[] {
  return [...new Set(report.findings.map(({ code }) => code))].toSorted()
}
