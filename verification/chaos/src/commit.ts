import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

/** The Git commit of this clone, with `-dirty` if it has changes; `unknown` without Git. */
export function commitOfClone(): string {
  const root = fileURLToPath(new URL('../../../', import.meta.url))
  try {
    const words = ['-C', root, 'describe', '--always', '--dirty', '--exclude=*']
    return execFileSync('git', words, {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim()
  } catch {
    return 'unknown' // Not a clone, or no git: nothing that a run should end for.
  }
}
