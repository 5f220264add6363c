/** Checks that neither money nor a call between Ethereum chains was lost or made up. */
import { must } from '@shardnet/protocol/primitives'
import { measureChannel } from '../checks/channel-ends.ts'
import type { FindingSink } from '../findings/finding-log.ts'
import type { GenerationPiece, ShardEnd } from '../findings/piece-report.ts'
import type { SupplyReport } from '../findings/report.ts'

/**
 * Checks invariant I7 at the end of every shard's chain: balances (fee accounts included) + escrows
 * + money in flight = the first generation's supply. In the files of stopped validators, no shard
 * may have taken more messages than its source sent.
 *
 * Pieces copy running validators at different moments, so a shard may have taken what its source
 * sent after its own copy. That counts as negative money in flight, and the sum still holds.
 */
export function checkSupply(
  ends: readonly ShardEnd[],
  { supply: genesis, isRunning }: Pick<GenerationPiece, 'supply' | 'isRunning'>,
  findings: FindingSink,
): SupplyReport {
  let balances = 0n
  let escrows = 0n
  let inFlight = 0n
  // In one piece's copies, one shard's oldest snapshot may be newer than all data of another shard.
  let isApart = false
  for (const source of ends) {
    balances += BigInt(source.report.balances)
    escrows += BigInt(source.escrows)
    for (const destination of ends.filter((one) => one !== source)) {
      const channel = measureChannel(source, destination)
      const { sent, taken } = channel
      if (isRunning) isApart ||= channel.isApart && source.piece === destination.piece
      if (isRunning || taken <= sent) inFlight += channel.inFlight
      else {
        const message = `${taken} messages were imported from shard ${source.report.shard}, which sent only ${sent}`
        findings.add({ code: 'importedMoreThanSent', shard: destination.report.shard, message })
      }
    }
  }
  const isKnown = !isApart && ends.every(({ isWhole }) => isWhole)
  const isExcused =
    !isKnown && ends.every(({ isWhole, isStateless }) => isRunning || isWhole || isStateless)
  const holds = isExcused ? null : isKnown && balances + escrows + inFlight === BigInt(genesis)
  if (holds === false) {
    const message = isKnown
      ? `balances ${balances} + escrows ${escrows} + in flight ${inFlight} are not the genesis supply ${genesis}`
      : 'the supply is not proved: the replay of a shard ended before its chain'
    findings.add({ code: 'supplyBroken', shard: 0, message })
  }
  return {
    genesis,
    balances: String(balances),
    escrows: String(escrows),
    inFlight: String(inFlight),
    holds,
  }
}

/**
 * Returns the number of calls between chains that have not had their first attempt, and checks that
 * each is in an inbox or may be in an outbox. It is null if two replays end too far apart to tell.
 */
export function checkCallsUnderWay(
  ends: readonly ShardEnd[],
  findings: FindingSink,
): number | null {
  let total = 0
  let isApart = false
  for (const { name, origin, target, sent, taken, waiting } of pairCalls(ends)) {
    const channel = measureChannel(origin, target)
    const arrived = taken + waiting
    total += Math.max(0, sent - taken)
    if (arrived === sent || (arrived < sent && channel.hasFragmentsInFlight)) continue
    if (channel.isApart && origin.piece !== target.piece) isApart = true
    else {
      const message = `chain ${name[0]} has posted ${sent} calls to chain ${name[1]}, but ${arrived} were delivered or are under way`
      findings.add({ code: 'callWrong', shard: target.report.shard, message })
    }
  }
  return isApart ? null : total
}

interface CallPair {
  readonly name: readonly [source: number, destination: number]
  readonly origin: ShardEnd
  readonly target: ShardEnd
  sent: number
  taken: number
  waiting: number
}

/** Puts the counts of both ends together, for each direction between two chains. */
function pairCalls(ends: readonly ShardEnd[]): Iterable<CallPair> {
  const pairs = new Map<string, CallPair>()
  const find = (name: CallPair['name'], origin: ShardEnd, target: ShardEnd) =>
    pairs.getOrInsert(name.join(), { name, origin, target, sent: 0, taken: 0, waiting: 0 })
  for (const own of ends) {
    for (const { chain, other, otherShard, sent, taken, waiting } of own.calls) {
      const theirs = must(ends[otherShard], 'a chain has a shard')
      find([chain, other], own, theirs).sent = sent
      Object.assign(find([other, chain], theirs, own), { taken, waiting })
    }
  }
  return pairs.values()
}
