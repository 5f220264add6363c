import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Runs `use` with a new empty folder, which is removed however that ends. */
export async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-test-'))
  try {
    await use(folder)
  } finally {
    await rm(folder, { recursive: true })
  }
}
