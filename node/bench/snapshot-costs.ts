import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { z } from 'zod'

const figuresSchema = z.record(z.string(), z.number())

/** Figures by name. Each stage has a process, and so a peak memory, of its own. */
export async function measureSnapshotCosts(
  accounts: number,
  signal: AbortSignal,
): Promise<Record<string, number>> {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-snapshot-'))
  const run = async (stage: string): Promise<Record<string, number>> => {
    const command = [
      join(import.meta.dirname, 'snapshot-process.ts'),
      stage,
      folder,
      String(accounts),
    ]
    const { stdout } = await promisify(execFile)(process.execPath, command, { signal })
    return figuresSchema.parse(JSON.parse(stdout))
  }
  try {
    const figures = { ...(await run('write')), ...(await run('join')), ...(await run('epochs')) }
    const { joinSeconds = NaN, stateHashSeconds = NaN } = figures
    return { ...figures, joinToStateHash: joinSeconds / stateHashSeconds }
  } finally {
    await rm(folder, { recursive: true })
  }
}
