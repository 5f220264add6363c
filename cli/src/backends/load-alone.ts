import { claimFolder, releaseClaim } from '@shardnet/operator/claim'
import { LocalError, type TestnetStatus } from '@shardnet/operator/local'
import { join } from 'node:path'

/**
 * Runs `load` under the load lock of a local testnet, since two loads would spend from the same
 * accounts. A remote testnet (null) is not locked.
 * @throws {LocalError} `alreadyRunning`, with the process that holds the lock.
 */
export async function loadAlone<T>(
  testnet: Pick<TestnetStatus, 'name' | 'folder'> | null,
  load: () => Promise<T>,
): Promise<T> {
  if (testnet === null) return load()
  const folder = join(testnet.folder, 'load')
  const holder = claimFolder(folder)
  if (holder !== null) {
    const text = `Testnet ${testnet.name} is already under load (process ${holder.pid}). Two loads at once would pay from the same accounts: wait until it ends, or load another testnet.`
    throw new LocalError('alreadyRunning', text)
  }
  try {
    return await load()
  } finally {
    releaseClaim(folder)
  }
}
