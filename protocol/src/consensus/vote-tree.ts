/**
 * The tree of votes, after ByzCoinX of OmniLedger (Kokoris-Kogias et al., S&P 2018). Two
 * collectors, the proposers of this view and the next, gather the votes. Reading hundreds of
 * votes can take them longer than two more network hops. So the others form groups of up to ⌈√n⌉,
 * and the first of each, its head, adds up the group's votes. The groups follow from the view and
 * the committee's size alone, so they rotate and need no agreement.
 *
 * This file has that layout, the waits, and the rule for when a tree is faster. rules/tree-up.ts
 * takes PREPARE and COMMIT votes to the collectors, and rules/tree-down.ts brings the certificates
 * back. Proposals, SKIP votes and acknowledgements do not take the tree.
 */
import { proposerOf } from '../wire/committee.ts'

/** The largest committee that never uses the tree of votes, however short the delay. */
const STAR_SIZE_MAX = 64
/**
 * CPU time that one more member costs a collector in a round: its vote's frame, the addition of its
 * signature, and the certificate's frame. An estimate for a slow core.
 */
const VOTE_MS = 1.2
/** What a head's sum and its check add to a round. */
const HEAD_MS = 30
/** An allowance for members voting at different times, as their disks and processors differ. */
const SPREAD_MS = 10

/**
 * Whether the two more hops of a tree take less time than a collector needs for single votes. The
 * assumed delay is a bound: a usual hop takes half of it.
 */
export function isTreeFaster(size: number, networkDelayMs: number): boolean {
  return size > STAR_SIZE_MAX && size * VOTE_MS > networkDelayMs + HEAD_MS
}

/** How long a head waits for more votes of an incomplete group before it sends their sum. */
export function groupWaitMsOf(networkDelayMs: number): number {
  return 2 * networkDelayMs + SPREAD_MS
}

/** How long a voter waits for the certificate before it sends its vote to the collectors itself. */
export function fallbackMsOf(networkDelayMs: number, viewTimeoutMs: number): number {
  return Math.max(groupWaitMsOf(networkDelayMs) + 4 * networkDelayMs, Math.ceil(viewTimeoutMs / 8))
}

/** The proposers of this view and the next one. They are in no group. */
export function collectorsOf(view: number, size: number): number[] {
  return [proposerOf(view, size), proposerOf(view + 1, size)]
}

/** The seats behind the collectors form groups of ⌈√n⌉; the first of each is its head. */
export function headsOf(view: number, size: number): number[] {
  const heads: number[] = []
  for (let place = 2; place < size; place += widthOf(size)) heads.push((view + place) % size)
  return heads
}

/** The head of a member's group; null for a collector. */
export function headOf(member: number, view: number, size: number): number | null {
  const place = placeOf(member, view, size)
  return place < 2 ? null : (member + size - ((place - 2) % widthOf(size))) % size
}

/** The members of a head's group, the head first. */
export function groupOf(head: number, view: number, size: number): number[] {
  const length = Math.min(widthOf(size), size - placeOf(head, view, size))
  return Array.from({ length }, (_, at) => (head + at) % size)
}

function widthOf(size: number): number {
  return Math.ceil(Math.sqrt(size))
}

/** A member's distance in seats from the view's proposer. */
function placeOf(member: number, view: number, size: number): number {
  return (member + size - proposerOf(view, size)) % size
}
