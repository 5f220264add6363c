import { PROJECT_ROOT } from '@shardnet/cli'
import { execFileSync } from 'node:child_process'

/** Runs git in this repository and returns its trimmed output. @throws Error when git fails. */
export function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: PROJECT_ROOT, encoding: 'utf8' }).trim()
}
