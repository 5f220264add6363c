import type { Mode } from '@shardnet/operator/local'
import { flagProblem } from '../process/input-error.ts'

/** What `--mode` says; without it the size decides. A wrong word is added to `problems`. */
export function parseMode(text: string | undefined, problems: string[]): Mode | 'bySize' {
  if (text === 'dense' || text === 'processes') return text
  if (text !== undefined)
    problems.push(flagProblem('--mode', 'dense or processes', JSON.stringify(text)))
  return 'bySize'
}
