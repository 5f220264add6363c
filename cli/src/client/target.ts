/**
 * This folder has the work of the commands that act as a testnet's client, and this file connects
 * them to it. With `--target` it takes the given URLs, and the network id of `--genesis` if there
 * is one. Otherwise it asks the supervisor of a testnet on this machine, which knows the network
 * id, and passes on the addresses of the validators beside that of the RPC node, in case that is
 * down. The result is a `Testnet` of `@shardnet/client`, which signs, sends and proves.
 *
 * `send.ts` turns flags into a `Sendable`, with `send-cell.ts` for cells and `deal-input.ts` for
 * deals. `outcome.ts` sends it, and prints the last known state also after a timeout or Ctrl-C,
 * because a user who sends again might pay twice. `transaction.ts` looks an id up later,
 * `balance.ts` reads accounts, and `verify.ts` checks proofs.
 *
 * Two commands here need no client: `snapshot.ts` exports, verifies and imports snapshots of a
 * shard's state, and `committees.ts` computes how large committees have to be. All these commands
 * are declared in `../commands`.
 */

import { connect, type Testnet } from '@shardnet/client'
import { BlsVerifier } from '@shardnet/node/client'
import { printWaits } from '@shardnet/node/waits'
import { commandsFor, statusOf, type TestnetStatus } from '@shardnet/operator/local'
import { flagProblem, InputError, refuse } from '../process/input-error.ts'
import { placeProblemsOf } from '../arguments/output.ts'
import { localPlace } from '../process/place.ts'
import { testnetName } from '../arguments/testnet-name.ts'
import { parseHash } from '../arguments/typed-hash.ts'
import { parseDuration } from '../arguments/typed-number.ts'
import { parseTargets, withoutSecrets } from '../arguments/typed-url.ts'
import { upNetworkOf } from '../testnet/load-network.ts'
import { mustServe } from '../backends/must-serve.ts'

/** The flags of every command that is a client of a testnet, as they were typed. */
export interface TargetFlags {
  readonly name?: string
  readonly target?: readonly string[]
  readonly genesis?: string
  readonly timeout?: string
  readonly json?: string
}

/** A testnet that has answered. */
export interface Target {
  readonly testnet: Testnet
  readonly timeoutMs: number | undefined
  /** The flags by which another command means the same testnet, without the secrets of a URL. */
  readonly words: readonly string[]
  /** The URL of the testnet's page; absent with `--target`, which may name validators. */
  readonly url?: string | null
  /** Where an RPC node may be: the testnet's URL, or the first address of `--target`. */
  readonly rpcNode: string | null
}

/**
 * Connects to the testnet of `--target`, or else to one of this machine, whose network id is known.
 * @param found the problems of the command's other arguments, to be told together with these.
 * @throws {InputError} with every problem; LocalError or ClientError if the testnet is not there.
 */
export async function openTarget(flags: TargetFlags, found: readonly string[]): Promise<Target> {
  const { name, target, genesis } = flags
  const problems = [...found, ...placeProblemsOf(flags)]
  const timeoutMs = parseDuration('--timeout', flags.timeout, problems)
  const networkId = genesis === undefined ? undefined : parseHash('--genesis', genesis, problems)
  const urls = parseTargets(target ?? [], problems)
  if (target !== undefined && name !== undefined)
    problems.push(flagProblem('--name', 'no name together with --target', name))
  refuse(problems)
  const bls = new BlsVerifier()
  using _ = printWaits('no validator of the testnet has sent its genesis')
  if (target !== undefined) {
    const pinned = networkId === undefined ? [] : ['--genesis', networkId]
    const words = ['--target', urls.map(withoutSecrets).join(','), ...pinned]
    const testnet = await connect(urls, { networkId, timeoutMs, bls })
    return { testnet, timeoutMs, words, rpcNode: urls[0] ?? null }
  }
  const status = await statusOf(localPlace(), testnetName(localPlace(), name))
  await mustServe(status)
  mustNotBePredecessor(status, networkId)
  const options = { networkId: networkId ?? upNetworkOf(status).networkId, timeoutMs, bls }
  const testnet = await connect(rpcAddresses(status), options)
  return {
    testnet,
    timeoutMs,
    words: ['--name', status.name],
    url: status.url,
    rpcNode: status.url,
  }
}

/** The RPC node, and in case it is down the validators: running ones first, and a successor's. */
function rpcAddresses({ url, validators, otherValidators }: TestnetStatus): readonly string[] {
  const isDown = ({ state }: (typeof validators)[number]) => Number(state !== 'running')
  const serving = validators.toSorted((a, b) => isDown(a) - isDown(b))
  const addresses = [...serving, ...otherValidators].map(({ httpAddress }) => httpAddress)
  return url === null ? addresses : [url, ...addresses]
}

/** @throws {InputError} for the id of a predecessor, whose validators are gone. */
function mustNotBePredecessor(status: TestnetStatus, networkId: string | undefined): void {
  const named = status.generations.find((each) => each.networkId === networkId)?.network
  if (named === undefined || named.generation >= (status.network?.generation ?? 0)) return
  const expected = `the network id since the resharding (see ${commandsFor(status.name).status})`
  throw new InputError([
    flagProblem('--genesis', expected, `that of generation ${named.generation}`),
  ])
}
