import { type Problem, refusalText } from '@shardnet/node/config'

/** One line for one problem. */
export function problemLine(problem: Problem): string {
  return `${problem.path}: ${refusalText(problem)}`
}
