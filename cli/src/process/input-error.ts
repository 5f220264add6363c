import { InputError, refusalText } from '@shardnet/node/config'

export { InputError }

/** One line about one flag or field. */
export function flagProblem(flag: string, expected: string, got: string): string {
  return `${flag}: ${refusalText({ expected, got })}`
}

/** @throws {InputError} if there is a problem. */
export function refuse(problems: readonly string[]): void {
  if (problems.length > 0) throw new InputError(problems)
}
