import { must } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import type { BlockBody } from '../../wire/block.ts'
import { type Certificate, signersOf } from '../../wire/certificate.ts'
import { RANGE_SYNC_GAP, RECENT_BLOCKS } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { BlockEntry } from '../state/block-tree.ts'
import { missingOf, orderingOf, wantMissing } from './block-body.ts'

/**
 * R6: walks from a certified block (by default the newest) down to the final chain; what connects
 * is final.
 */
export function connectCommitted(
  replica: Replica,
  target: Hash = replica.certificates.committedHash,
): void {
  if (target === replica.tip.hash) return
  const path: BlockEntry[] = []
  let hash = target
  while (hash !== replica.tip.hash) {
    const entry = replica.blocks.get(hash)
    if (entry === undefined) return wantAncestor(replica, hash, path.at(-1))
    if (entry.height <= replica.tip.height) return haltOnFork(replica, hash)
    path.push(entry)
    hash = entry.parentHash
  }
  for (const entry of path.toReversed()) {
    must(orderingOf(replica, entry), 'a certified block follows its parent in order')
    replica.logBlock(entry)
    entry.certify(certificateFor(replica, entry))
    replica.final.extend({ hash: entry.hash, view: entry.view, height: entry.height })
  }
  replica.own.forgetThrough(replica.tip.view)
}

function certificateFor(replica: Replica, entry: BlockEntry): Certificate | null {
  const certificate = replica.certificates.of('commit').get(entry.view)
  return certificate?.value === entry.hash ? certificate : entry.certificate
}

function haltOnFork(replica: Replica, hash: Hash): void {
  const tip = replica.certificates.of('commit').get(replica.tip.view)
  const other = replica.certificates.of('commit').get(replica.committedView)
  replica.halt(
    `block ${hash} is certified but not on the final chain`,
    [tip, other].flatMap((one) => one ?? []),
  )
}

/** A short gap is closed parent by parent, a long one by ranges of blocks. */
function wantAncestor(replica: Replica, hash: Hash, child: BlockEntry | undefined): void {
  const certificate = replica.certificates.of('commit').get(replica.committedView)
  const holders = certificate === undefined ? [] : signersOf(certificate.signers)
  const others = holders.filter((holder) => holder !== replica.parameters.self)
  if (child === undefined || child.height - replica.tip.height <= RANGE_SYNC_GAP) {
    return replica.fetches.want('proposal', hash, others)
  }
  askForRange(replica, others)
}

/** Requests the blocks above the tip from one peer; the next peer is asked after a pause. */
export function askForRange(replica: Replica, holders: readonly number[]): void {
  const pauseMs = 5 * replica.parameters.timing.networkDelayMs
  const { catchUp } = replica
  if (catchUp.range !== null || holders.length === 0) return
  if (!catchUp.ranges.take(replica.nowMs, pauseMs)) return
  replica.send([catchUp.nextOf(holders)], 'sync', {
    kind: 'fetchBlocks',
    fromHeight: replica.tip.height + 1,
  })
}

/** Hands final blocks to the ledger in order, each once everything it names is on our disk. */
export function deliverCommitted(replica: Replica): void {
  for (;;) {
    const hash = replica.final.undelivered[0]
    if (hash === undefined) return
    const entry = must(replica.blocks.get(hash), 'an undelivered block is in the tree')
    if (!isOnDisk(replica, entry.body)) return wantUndelivered(replica)
    replica.final.deliver()
    deliver(replica, entry)
  }
}

function isOnDisk(replica: Replica, body: BlockBody): boolean {
  const isLogged = ({ digest }: { digest: Hash }) =>
    replica.imports.get(digest)?.status === 'durable'
  return missingOf(replica, body).length === 0 && body.imports.every(isLogged)
}

/** Blocks whose bodies are fetched ahead of the one that is delivered next. */
const PREFETCHED_BLOCKS = 16

function wantUndelivered(replica: Replica): void {
  const everybody = replica.parameters.committee.members.map((_, index) => index)
  for (const hash of replica.final.undelivered.slice(0, PREFETCHED_BLOCKS)) {
    const entry = must(replica.blocks.get(hash), 'an undelivered block is in the tree')
    replica.logBlock(entry)
    wantMissing(
      replica,
      entry.body,
      entry.certificate ? signersOf(entry.certificate.signers) : everybody,
    )
  }
}

function deliver(replica: Replica, entry: BlockEntry): void {
  const proposal = must(entry.proposal, 'only the genesis block has no proposal')
  const ordering = must(orderingOf(replica, entry), 'a final block has its ordering')
  replica.emit({ kind: 'commit', hash: entry.hash, proposal, certificate: entry.certificate })
  for (const [author, sequence] of ordering.lastSequence.entries()) {
    replica.batches.dropThrough(author, sequence)
    replica.batchAcks.dropBelow(author, sequence + 1)
  }
  replica.imports.dropTaken(ordering, replica.hints)
  forgetBlocks(replica)
}

/** Keeps the last delivered blocks and every block that may still become final. */
function forgetBlocks(replica: Replica): void {
  const heightMin = replica.final.deliveredHeight - RECENT_BLOCKS
  if (replica.blocks.size <= 2 * RECENT_BLOCKS) return
  for (const [hash, entry] of [...replica.blocks]) {
    const isOld = entry.height < heightMin
    const isPassed = entry.view < replica.tip.view
    // The height is what the block says of itself: above the tip's, in a view below the tip's, it
    // is never reached.
    const isImpossible = isPassed && entry.height > replica.tip.height
    const isDead = isPassed && replica.final.recent.get(entry.height)?.hash !== hash
    if (isOld || isImpossible || (isDead && entry.height <= replica.final.deliveredHeight))
      replica.tree.remove(hash)
  }
}
