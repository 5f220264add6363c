import { globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { packArchive, unpackArchive } from './archive.ts'
import { checkArchive } from './check.ts'
import type { Expectation } from './expectations.ts'
import { recordProgram, recordResults, recordSweep } from './record-results.ts'
import {
  recordDistributedKeys,
  recordDump,
  recordEthereum,
  recordPayments,
  recordSnapshots,
} from './record-testnets.ts'
import { Workplace } from './workplace.ts'

/** Each archive of a release: the function that makes its files, and the pattern of those files. */
export const ARCHIVES = {
  payments: [recordPayments, 'home'],
  evm: [recordEthereum, 'home'],
  'distributed-keys': [recordDistributedKeys, 'home'],
  snapshots: [recordSnapshots, '*.snapshot.gz'],
  dump: [recordDump, 'dump'],
  results: [recordResults, 'results'],
  program: [recordProgram, 'results'],
  sweep: [recordSweep, 'sweep'],
} as const satisfies Record<string, readonly [(place: Workplace) => Promise<Expectation>, string]>

/**
 * Records one archive with the command of a clone. Its expectation is written last, and only if
 * that clone opens the archive.
 */
export async function recordArchive(
  name: keyof typeof ARCHIVES,
  clone: string,
  folder: string,
): Promise<void> {
  const [record, pattern] = ARCHIVES[name]
  await using place = new Workplace(clone)
  const expected = await record(place)
  const entries = globSync(pattern, { cwd: place.folder })
  const archive = join(folder, `${name}.tar.zst`)
  writeFileSync(archive, packArchive(place.folder, entries, [place.folder, clone]))
  await using elsewhere = new Workplace(clone)
  unpackArchive(archive, elsewhere.folder)
  await checkArchive(elsewhere, expected)
  writeFileSync(join(folder, `${name}.expect.json`), `${JSON.stringify(expected, null, 2)}\n`)
}
