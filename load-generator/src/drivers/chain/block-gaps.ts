import { timeText } from '../../report/figures.ts'
import type { ResultMark } from '../../result/series-shape.ts'

const NO_BLOCK = 'No block was seen for'
const LATE_BLOCKS = 'Blocks were seen late or in bursts for'
/** Gaps that are at most this far apart belong to one event. */
const APART_MS_MAX = 1_000

/** The event for a time in which no block was seen. */
export function gapMark(atMs: number, untilMs: number): ResultMark {
  return { kind: 'note', atMs, untilMs, text: `${NO_BLOCK} ${timeText(untilMs - atMs)}` }
}

/** Whether an event is about missing or late blocks. */
export function isGap({ text }: ResultMark): boolean {
  return text.startsWith(NO_BLOCK) || text.startsWith(LATE_BLOCKS)
}

/** Joins two gaps, in the order of their starts, into one event; null if they are far apart. */
export function joinedGaps(first: ResultMark, second: ResultMark): ResultMark | null {
  const [firstEndMs, secondEndMs] = [first.untilMs ?? 0, second.untilMs ?? 0]
  if (second.atMs > firstEndMs + APART_MS_MAX) return null
  // One stall begins and ends at about the same time on each chain.
  const isOneStall =
    [first, second].every(({ text }) => text.startsWith(NO_BLOCK)) &&
    second.atMs - first.atMs <= APART_MS_MAX &&
    Math.abs(secondEndMs - firstEndMs) <= APART_MS_MAX
  if (isOneStall) return gapMark(second.atMs, Math.min(firstEndMs, secondEndMs))
  const untilMs = Math.max(firstEndMs, secondEndMs)
  return { ...first, untilMs, text: `${LATE_BLOCKS} ${timeText(untilMs - first.atMs)}` }
}

/** The events of several chains, each named after its chains. Overlapping gaps become one event. */
export function marksOfChains(
  chains: readonly { readonly index: number; readonly marks: readonly ResultMark[] }[],
): ResultMark[] {
  const events: { mark: ResultMark; readonly indices: Set<number> }[] = []
  const all = chains.flatMap(({ index, marks }) => marks.map((mark) => ({ index, mark })))
  for (const { index, mark } of all.sort((one, other) => one.mark.atMs - other.mark.atMs)) {
    const last = isGap(mark) ? events.findLast((each) => isGap(each.mark)) : undefined
    const joined = last && joinedGaps(last.mark, mark)
    if (last && joined) {
      last.mark = joined
      last.indices.add(index)
    } else events.push({ mark, indices: new Set([index]) })
  }
  return events.map(({ mark, indices }) => {
    const names = [...indices].sort((one, other) => one - other).join(', ')
    return { ...mark, text: `${indices.size > 1 ? 'Chains' : 'Chain'} ${names}: ${mark.text}` }
  })
}
