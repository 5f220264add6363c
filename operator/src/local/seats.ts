import { committeesOf, parseGenesis } from '@shardnet/node/config'
import { afterMoves, decodeMembershipFile } from '@shardnet/protocol/membership'
import { type Configuration, seatName } from '@shardnet/protocol/wire'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { hasMoves } from '../plan/network/network-plan.ts'
import { answerOf, type Observation, type Seats } from './observation.ts'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/**
 * Who sits where, by the longest file of configurations in the data folders. So it knows the seat
 * of a validator that is down. Validators verify what they store there; this verifies nothing.
 */
export async function loadSeats(
  status: Pick<TestnetStatus, 'validators'> & Partial<TestnetStatus>,
  histories: Observation['histories'],
): Promise<Seats> {
  const { validators } = status
  const chain = await loadLongestChain(validators, histories)
  const byId = validators.toSorted((a, b) => a.shard - b.shard || a.validator - b.validator)
  const first = [...Map.groupBy(byId, ({ shard }) => shard).values()]
  const before = chain.slice(0, -1).reduce(afterMoves, (await loadDrawnSeats(status)) ?? first)
  const after = chain.slice(-1).reduce(afterMoves, before)
  const names = new Map(validators.map((each) => [seatName(each), each.name]))
  const namesOf = (occupants: typeof before): string[][] =>
    occupants.map((ids) => ids.map((id) => names.get(seatName(id)) ?? seatName(id)))
  return { configuration: chain.length, committees: namesOf(after), before: namesOf(before) }
}

/** The names of the others that may share a committee with a validator: with moves, all of them. */
export async function loadFellowsOf(status: TestnetStatus, name: string): Promise<string[]> {
  const all = status.validators.map((each) => each.name)
  const isFixed = status.network !== null && !hasMoves(status.network)
  const committees = isFixed ? (await loadSeats(status, new Map())).committees : []
  return (committees.find((names) => names.includes(name)) ?? all).filter((each) => each !== name)
}

/** Who had each seat first. Null with a dealer, and without a genesis, which validators report. */
async function loadDrawnSeats({ network, genesisFile }: Partial<TestnetStatus>) {
  if (network?.keys !== 'Distributed' || !genesisFile) return null
  return readFile(genesisFile, 'utf8')
    .then((text) => committeesOf(parseGenesis(text)).map(({ ids = [] }) => ids))
    .catch(() => null)
}

/** The answers say whose file is the longest. Only without them are all files decoded. */
async function loadLongestChain(
  validators: readonly ValidatorStatus[],
  histories: Observation['histories'],
): Promise<Configuration[]> {
  const newestOf = ({ name }: ValidatorStatus) =>
    answerOf({ histories }, name)?.reconfiguration?.newest ?? -1
  let longest: Configuration[] = []
  for (const one of validators.toSorted((a, b) => newestOf(b) - newestOf(a))) {
    // A folder may be new, or wiped at any moment: the others tell.
    const bytes = await readFile(join(one.dataDirectory, 'configurations')).catch(() => null)
    const proofs = bytes === null ? [] : decodeMembershipFile(bytes, crc32).configurations
    if (proofs.length > longest.length)
      longest = proofs.flatMap(({ header }) => header.executed.roots.next ?? [])
    // One that is not ready may be far behind those that do not answer.
    if (answerOf({ histories }, one.name)?.notReady === null && longest.length >= newestOf(one))
      break
  }
  return longest
}
