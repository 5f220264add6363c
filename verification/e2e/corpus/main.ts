/**
 * Records the folder of this clone's version in `verification/corpus`. What that folder has already
 * is kept, so a recording that was interrupted goes on where it stopped.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'
import { buildRelease } from '../release/release-files.ts'
import { requireMachine } from '../setup/requirements.ts'
import { CORPUS_FOLDER } from './archive.ts'
import { recordOperatorObjects } from './record-objects.ts'
import { ARCHIVES, recordArchive } from './record.ts'
import { CLONE } from './workplace.ts'

const manifest = JSON.parse(readFileSync(join(CLONE, 'package.json'), 'utf8'))
const folder = join(CORPUS_FOLDER, z.object({ version: z.string() }).parse(manifest).version)
mkdirSync(folder, { recursive: true })

for (const name of Object.keys(ARCHIVES) as (keyof typeof ARCHIVES)[])
  await recordUnlessThere(`${name}.expect.json`, () => recordArchive(name, CLONE, folder))
await recordUnlessThere('pulumi-urns.json', (file) => {
  runNode('cli/launch.cjs', 'test:infra', '--install-only')
  runNode('infra/test/record-urns.ts', file)
})
await recordUnlessThere('operator-objects.json.zst', async (file) => {
  await requireMachine(['kubernetes', 'real-nodes'], true)
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'shardnet-release-'))
  await recordOperatorObjects(await buildRelease(scratch.path), file)
})
runNode('cli/launch.cjs', 'fmt')

async function recordUnlessThere(name: string, record: (file: string) => Promise<void> | void) {
  const file = join(folder, name)
  if (existsSync(file)) return
  console.log(`Recording ${file}`)
  await record(file)
}

function runNode(...words: readonly string[]): void {
  execFileSync(process.execPath, words, { cwd: CLONE, stdio: 'inherit' })
}
