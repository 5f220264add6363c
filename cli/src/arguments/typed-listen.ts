import { splitAddress } from '@shardnet/node/config'
import { flagProblem, InputError } from '../process/input-error.ts'

/** Adds to `problems` if `--listen` is given and is no `host:port`. */
export function checkListen(text: string | undefined, problems: string[]): void {
  if (text === undefined || (splitAddress(text)?.port ?? 0) > 0) return
  const expected = 'a host and a port from 1 to 65535, such as 0.0.0.0:7400'
  problems.push(flagProblem('--listen', expected, JSON.stringify(text)))
}

/** @throws {InputError} if `--listen` is given and this machine cannot listen there. */
export async function refuseUnavailableListen(address: string | undefined): Promise<void> {
  if (address === undefined) return
  const { listenProblemOf } = await import('@shardnet/operator/local')
  const problem = await listenProblemOf(address)
  if (problem === null) return
  throw new InputError([flagProblem('--listen', 'a free address', `${address}, which ${problem}`)])
}
