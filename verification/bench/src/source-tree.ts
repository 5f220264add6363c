import { InputError, PROJECT_ROOT, resolveUserPath } from '@shardnet/cli'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { BenchError } from './bench-error.ts'
import { git } from './git.ts'

const LAUNCHER = join('cli', 'launch.cjs')

/** The other version of shardnet in a comparison. */
export interface Baseline {
  readonly tree: string
  /** Its short hash, with `-dirty` if a checkout has changes. */
  readonly commit: string
}

/** A source tree, and the folder for its testnets and results. */
export interface Side {
  readonly tree: string
  readonly home: string
  readonly signal: AbortSignal
}

/**
 * Hands the checkout in a folder to `work`, or a commit of this repository, which is cloned into a
 * temporary folder. Its launcher installs packages and bundles the programs in its first run.
 * @throws {InputError} when `typed` is neither.
 */
export async function withBaseline<Result>(
  typed: string,
  work: (baseline: Baseline) => Promise<Result>,
): Promise<Result> {
  const folder = resolveUserPath(typed)
  if ([LAUNCHER, '.git'].every((path) => existsSync(join(folder, path))))
    return work(baselineIn(folder))
  const hash = resolveCommit(typed)
  const clone = await mkdtemp(join(tmpdir(), 'shardnet-commit-'))
  try {
    git('clone', '--quiet', '--no-checkout', PROJECT_ROOT, clone)
    git('-C', clone, 'checkout', '--quiet', '--detach', hash)
    return await work(baselineIn(clone))
  } finally {
    await rm(clone, { recursive: true, force: true })
  }
}

function baselineIn(tree: string): Baseline {
  const hash = git('-C', tree, 'rev-parse', '--short=7', 'HEAD')
  const changes = git('--no-optional-locks', '-C', tree, 'status', '--porcelain', '-uno')
  return { tree, commit: changes === '' ? hash : `${hash}-dirty` }
}

function resolveCommit(commit: string): string {
  try {
    return git('rev-parse', '--verify', '--quiet', `${commit}^{commit}`)
  } catch {
    throw new InputError([
      `--against: expected a commit of this repository or the folder of a checkout, got ${commit}`,
    ])
  }
}

/**
 * Runs the launcher of a side until it exits, and returns all that it printed.
 * @param onOutput is called with its standard output so far, whenever that grows.
 * @throws {BenchError} when it fails.
 */
export async function launch(
  { tree, home, signal }: Side,
  args: readonly string[],
  onOutput?: (text: string) => void,
): Promise<string> {
  signal.throwIfAborted()
  const child = spawn(process.execPath, [join(tree, LAUNCHER), ...args], {
    cwd: tree,
    env: { ...process.env, SHARDNET_HOME: home },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  // Not spawn's own `signal`: the child has to stop its testnet before its folder is removed.
  const stop = (): void => void child.kill('SIGTERM')
  signal.addEventListener('abort', stop)
  let output = ''
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    output += chunk
    onOutput?.(output)
  })
  const [errors] = await Promise.all([text(child.stderr), once(child, 'close')])
  signal.removeEventListener('abort', stop)
  signal.throwIfAborted()
  const printed = errors + output
  // `start` exits with 1 when a load misses its criteria, which still leaves a latency to compare.
  if (child.exitCode === 0 || (child.exitCode === 1 && args[0] === 'start')) return printed
  throw new BenchError(`${args.join(' ')} failed in ${tree}:\n${printed.slice(-2_000)}`)
}

/** The flags that choose a mode. A version without modes has separate processes, and no flag. */
export async function modeFlagsOf(side: Side, mode: 'processes' | 'dense'): Promise<string[]> {
  const hasModes = (await launch(side, ['up', '--help'])).includes('--mode')
  return hasModes || mode === 'dense' ? ['--mode', mode] : []
}
