import { InputError, PROJECT_ROOT } from '@shardnet/cli'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { BenchError } from '../bench-error.ts'

/** Has a folder for each program, whose module or lock pins it. */
export const PINS_FOLDER = join(PROJECT_ROOT, 'verification', 'e2e', 'cluster')

/**
 * Returns the folder of a pinned program, and builds or installs it first if it is missing.
 * @throws {InputError} without Go; {BenchError} when the build fails.
 */
export async function toolFolder(
  name:
    | 'CometBFT'
    | 'CometBFT-old'
    | 'Cosmos'
    | 'geth'
    | 'geth-clique'
    | 'anvil'
    | 'hardhat'
    | 'ethereum-clients'
    | 'Kubernetes',
  signal: AbortSignal,
): Promise<string> {
  if (
    !['anvil', 'hardhat', 'ethereum-clients'].includes(name) &&
    spawnSync('go', ['version']).status !== 0
  )
    throw new InputError([
      `${name}: expected Go 1.27 or newer on the PATH, to build it (https://go.dev/dl)`,
    ])
  // In a process group of its own, so that the compilers can be ended with it.
  const child = spawn(
    process.execPath,
    [join(PINS_FOLDER, 'build', 'main.ts'), name.toLowerCase()],
    {
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  )
  const end = (): void => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL')
  }
  signal.addEventListener('abort', end)
  const [folder] = await Promise.all([text(child.stdout), once(child, 'exit')])
  signal.removeEventListener('abort', end)
  signal.throwIfAborted()
  if (child.exitCode !== 0) throw new BenchError(`${name} could not be built; see above`)
  // Kubernetes has a second set, which is compiled.
  return folder.trim().replace(/\n.*/s, '')
}
