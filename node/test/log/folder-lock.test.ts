import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { lockFolder } from '../../src/host/storage/folder-lock.ts'
import { isLogError } from './open-log.ts'
import { withFolder } from '../with-folder.ts'

const HOLDER = new URL('./lock-holder.ts', import.meta.url).pathname

test('a locked folder is refused to the same and to another process until it is unlocked', async () => {
  await withFolder(async (folder) => {
    const unlock = await lockFolder(folder)
    await assert.rejects(lockFolder(folder), isLogError('locked', /one process at a time/))
    assert.equal(await holderSays(folder), 'locked')
    await unlock()
    assert.equal(await holderSays(folder), 'held')
    const again = await lockFolder(folder)
    await again()
    assert.deepEqual(await readdir(folder), [])
  })
})

async function holderSays(folder: string): Promise<string> {
  const child = spawn(process.execPath, [HOLDER, folder, 'release'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const said = await child.stdout.toArray()
  return Buffer.concat(said).toString().trim()
}

/** A process that keeps the lock if it gets it, until the test ends. */
async function startHolder(t: TestContext, folder: string) {
  const child = spawn(process.execPath, [HOLDER, folder, 'keep'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  t.after(() => child.kill('SIGKILL'))
  const [line] = await once(child.stdout, 'data')
  return { child, said: String(line).trim() }
}

test('the lock of a killed process is taken over, by exactly one of two', async (t) => {
  await withFolder(async (folder) => {
    const { child } = await startHolder(t, folder)
    await assert.rejects(
      lockFolder(folder),
      isLogError('locked', new RegExp(`process ${child.pid}`)),
    )
    child.kill('SIGKILL')
    await once(child, 'exit')

    const rivals = await Promise.all([1, 2].map(() => startHolder(t, folder)))
    assert.deepEqual(rivals.map(({ said }) => said).toSorted(), ['held', 'locked'])
  })
})

test('a lock of a process id that now belongs to another process, or of another boot, is taken over', async () => {
  await withFolder(async (folder) => {
    const unlock = await lockFolder(folder)
    const text = await readFile(join(folder, 'lock'), 'utf8')
    await unlock()
    const own = JSON.parse(text) as Record<string, unknown>
    // As it is, the text names a living process; each other holder differs in one field.
    await writeFile(join(folder, 'lock'), text)
    await assert.rejects(lockFolder(folder), isLogError('locked'))
    const otherHolders = [
      { ...own, startedAt: '1' },
      { ...own, bootId: 'another' },
      { ...own, processNamespace: 'another' },
      { ...own, processId: 2 ** 22 + 1 },
    ]
    for (const other of [
      ...otherHolders.map((holder) => JSON.stringify(holder)),
      '',
      '{"processId":',
      '7',
    ]) {
      await writeFile(join(folder, 'lock'), other)
      const release = await lockFolder(folder)
      await release()
    }
  })
})

test('of many that find the same stale lock, exactly one gets the folder', async () => {
  // Copies of the module know as little of each other as processes do.
  const module = new URL('../../src/host/storage/folder-lock.ts', import.meta.url).href
  const rivals = await Promise.all(
    Array.from(
      { length: 12 },
      (_, copy) => import(`${module}?${copy}`) as Promise<{ lockFolder: typeof lockFolder }>,
    ),
  )
  await withFolder(async (folder) => {
    for (let round = 0; round < 30; round++) {
      await writeFile(join(folder, 'lock'), '')
      const ends = await Promise.allSettled(
        rivals.map(async (rival, lag) => {
          for (let step = 0; step < lag; step++) await readdir(folder)
          return rival.lockFolder(folder)
        }),
      )
      const holders = ends.filter((end) => end.status === 'fulfilled')
      assert.equal(holders.length, 1)
      await holders[0]?.value()
      assert.deepEqual(await readdir(folder), [])
    }
  })
})
