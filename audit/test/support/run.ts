import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  auditTestnet,
  type AuditInput,
  type AuditOptions,
  type AuditReport,
  type ValidatorFolder,
} from '../../src/index.ts'
import type { FixtureNetwork, WrittenNetwork } from './fixture-network.ts'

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

/** Writes the network to a fresh folder, damages it, audits it, removes it. */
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
    return await auditTestnet({
      genesisFile,
      accountsFile,
      validators,
      predecessors,
      ...auditOptions,
    })
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/** The codes of a report, each once, sorted. */
export function codesOf(report: AuditReport): string[] {
  return [...new Set(report.findings.map(({ code }) => code))].toSorted()
}
