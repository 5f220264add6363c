import type { Replica } from '@shardnet/protocol/consensus'
import type { Proposal, Vote } from '@shardnet/protocol/wire'
import type { ValidatorProcess } from '../world/validator-process.ts'
import { walkHeap } from './heap-walk.ts'
import type { Peaks } from './peaks.ts'

/** The figures of verification/docs/bounds.md#memory. */
const VIEWS_AHEAD_PER_MEMBER = 4
const BLOCKS_KEPT = 3 * 64
const BATCHES_PER_AUTHOR = 8
const BUNDLES_PER_SOURCE = 256
const BUNDLES_PER_BLOCK = 32
const ANNOUNCED_PER_MEMBER = 64
const TABLE_BYTES = 2 * 2 ** 20
const TABLE_BYTES_PER_MEMBER = 64 * 1_024
const BYTES_PER_HEIGHT = 1_024
const RECENT_HEIGHTS = 4_096
const JOIN_BYTES_PER_MEMBER = 16 * 1_024
const JOIN_STATES = 4

/** What the other validators of the shard know, and this one may not know yet. */
interface ShardFacts {
  /** Of the newest final block. */
  readonly view: number
  readonly height: number
  /** Of the largest snapshot. */
  readonly snapshotBytes: number
}

/** The objects of the wire format in a heap, wherever they are kept. */
interface Census {
  readonly blocks: Proposal[]
  readonly batches: object[]
  readonly bundles: object[]
  readonly votes: Vote[]
}

type Reading = readonly [name: string, held: number, limit: number]

/** I12: what a process holds beyond its limit; null when nothing is. */
export function heapExcessOf(
  process: ValidatorProcess,
  facts: ShardFacts,
  peaks: Peaks,
): string | null {
  const readings = [...readingsOf(process.replica, facts), ...joinReadingsOf(process, facts)]
  const over = readings.find(([name, held, limit]) => peaks.exceeds(`memory: ${name}`, held, limit))
  return over === undefined ? null : `${over[1]} ${over[0]}, of at most ${over[2]}`
}

function readingsOf(replica: Replica, facts: ShardFacts): readonly Reading[] {
  const { size, committees } = replica.parameters
  const { blocks, batches, bundles, votes, otherBytes } = censusOf(replica)
  const ahead = VIEWS_AHEAD_PER_MEMBER * size + 1
  const openViews = replica.view - replica.committedView
  const finalView = Math.max(facts.view, replica.committedView)
  const undecided = blocks.filter(({ header }) => header.view > finalView).length
  const behind = Math.max(0, facts.height - replica.final.deliveredHeight)
  const open = 1 + openViews + behind
  const voted = new Set(
    votes.map(({ view }) => view).filter((view) => view > replica.committedView),
  )
  const acknowledged = Math.max(replica.batchAcks.mostOfMember, replica.importAcks.mostOfMember)
  // Checked bundles and the queue each have a table, in which each member of the source and each of
  // ours may keep one bundle beyond the capacity. Each also has one checked acknowledgement.
  const waiting = (committees.length - 1) * (2 * Math.max(BUNDLES_PER_SOURCE, 2 * size) + 2 * size)
  const heights = Math.min(facts.height, RECENT_HEIGHTS)
  const tables = TABLE_BYTES + size * TABLE_BYTES_PER_MEMBER + heights * BYTES_PER_HEIGHT
  return [
    ['undecided blocks', undecided, 2 * Math.max(0, replica.view - finalView) + ahead],
    ['blocks', blocks.length, BLOCKS_KEPT + 2 * open + ahead],
    // The newest vote of each other member stays, whatever its view, for the check of its log.
    ['views of votes', voted.size, openViews + ahead - 1 + (size - 1)],
    ['batches', batches.length, size * BATCHES_PER_AUTHOR * (2 + open)],
    ['bundles', bundles.length, waiting + open * BUNDLES_PER_BLOCK],
    ['acknowledgements of one member', acknowledged, ANNOUNCED_PER_MEMBER],
    ['bytes of other tables', otherBytes, tables],
  ]
}

/** Blocks, batches and bundles are limited in number here, and in length by their formats. */
function censusOf(replica: Replica): Census & { readonly otherBytes: number } {
  const census: Census = { blocks: [], batches: [], bundles: [], votes: [] }
  const bytes = walkHeap([replica], sharedOf(replica), (plain) => {
    if ('skipCertificates' in plain) census.blocks.push(plain as Proposal)
    else if ('bodyHash' in plain && 'author' in plain) census.batches.push(plain)
    else if ('pairPath' in plain) census.bundles.push(plain)
    else if ('executedHeight' in plain && 'signature' in plain) census.votes.push(plain as Vote)
  })
  const bodies = [census.blocks, census.bundles]
  const batchBytes = census.batches.length * replica.parameters.batchBytesMax
  return { ...census, otherBytes: bytes - walkHeap(bodies, [], () => {}) - batchBytes }
}

function joinReadingsOf({ join, replica, ledger }: ValidatorProcess, facts: ShardFacts): Reading[] {
  if (join === null) return []
  const { size } = replica.parameters
  const bytes = walkHeap([join], [...sharedOf(replica), ledger.parameters.evm ?? {}], () => {})
  const limit = size * JOIN_BYTES_PER_MEMBER + (JOIN_STATES + size) * facts.snapshotBytes
  return [['bytes for a join', bytes, limit]]
}

/** What belongs to the host. */
function sharedOf({ parameters: { committees, configurations } }: Replica): object[] {
  return configurations ? [committees, configurations] : [committees]
}
