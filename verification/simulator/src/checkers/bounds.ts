import type { Replica } from '@shardnet/protocol/consensus'
import type { Machine } from '../world/machine.ts'
import type { Verdict } from './verdict.ts'

/**
 * What a member may make another one keep, written down once more: the core's own numbers are what
 * is checked.
 */
const WANTS_MAX = 4_096
const VIEWS_AHEAD_PER_MEMBER = 4
const VIEWS_BEHIND = 8
const ANNOUNCED_PER_MEMBER = 64
const BATCHES_PER_AUTHOR = 8
const BUNDLES_PER_SOURCE = 256
const BUNDLES_PER_BLOCK = 32
const BLOCKS_KEPT = 2 * 64
const BLOCKS_PER_ANSWER = 64
const EVIDENCE_PER_MEMBER = 25

/**
 * I12: a validator's memory is bounded by the committee's size and the undecided blocks, whatever
 * its peers send.
 */
export function checkBounds(verdict: Verdict, machine: Machine): void {
  const replica = machine.process?.replica
  if (replica === undefined) return
  for (const [name, size, limit] of sizesOf(replica)) {
    verdict.check(size <= limit, 'I12 bounded', () => {
      return `${machine.name} keeps ${size} ${name}, ${limit} at most are its own doing`
    })
  }
}

function sizesOf(replica: Replica): readonly (readonly [string, number, number])[] {
  const { size, committees } = replica.parameters
  const shards = committees.length
  const openViews = replica.view - replica.committedView
  const views = openViews + VIEWS_AHEAD_PER_MEMBER * size + VIEWS_BEHIND + 1
  const openBlocks = replica.tip.height - replica.final.deliveredHeight
  const ownBatches = size * BATCHES_PER_AUTHOR
  // Each member of the source and each of ours has one acknowledgement beside the messages.
  const bundles =
    shards * (BUNDLES_PER_SOURCE + 2 * size) + (openBlocks + openViews) * BUNDLES_PER_BLOCK
  return [
    ['views of votes', replica.votes.size, views],
    ['views of partials', replica.partials.size, 2 * Math.ceil(views / size) + 2],
    ['views of proposals', replica.tree.ofView.size, views],
    ['blocks', replica.blocks.size, BLOCKS_KEPT + BLOCKS_PER_ANSWER + openBlocks + views],
    ['batches', replica.batches.size, ownBatches * (2 + openBlocks + openViews)],
    ['batches in chunks', replica.chunks.size, ownBatches * (1 + openBlocks)],
    ['bundles', replica.imports.size, bundles],
    ['announced batches of one author', replica.batchAcks.mostOfMember, ANNOUNCED_PER_MEMBER],
    ['wants', replica.fetches.size, WANTS_MAX],
    ['hints', replica.hints.size, WANTS_MAX],
    ['announced bundles of one source', replica.importAcks.mostOfMember, ANNOUNCED_PER_MEMBER],
    ['pieces of evidence', replica.evidence.size, size * EVIDENCE_PER_MEMBER],
  ]
}
