import { captureOf } from '@shardnet/protocol/membership'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import { durationText } from '../common/duration.ts'
import { countText, timeText } from './number-text.ts'
import { type Reconfiguration, RECONFIGURATIONS_MAX } from './reconfiguration-shape.ts'
import { type LoadResult, shownMsOf } from './result.ts'
import type { RunEvent } from './event-shape.ts'
import type { ResultFact } from './shapes.ts'

/** How long a reconfiguration may be overdue before it is reported as missing. */
const LATE_MS_MAX = 20_000

type Run = Pick<
  LoadResult,
  'reconfigurations' | 'elapsedMs' | 'resharding' | 'search' | 'series'
> & {
  readonly configuration: { readonly facts: readonly ResultFact[] }
}

/** The longest pause that was measured in any shard; null if none was. */
export function longestPauseMsOf({ pausesMs }: Reconfiguration): number | null {
  const measured = pausesMs.filter((each) => each !== null)
  return measured.length === 0 ? null : Math.max(...measured)
}

/** A reconfiguration on the time line. */
export function reconfigurationEventOf(one: Reconfiguration): RunEvent {
  const text = `Configuration ${one.configuration}: ${costText([one])}`
  return { atMs: one.atMs, kind: 'reconfiguration', text }
}

/** Such as `3 times: 4 moves, ordering paused for up to 640 ms`. */
export function reconfigurationsText(all: readonly Reconfiguration[]): string {
  return `${all.length === 1 ? 'once' : `${countText(all.length)} times`}: ${costText(all)}`
}

/** The testnet's period; 0 if it does not reconfigure, or the run was not told. */
function periodMsOf(facts: readonly ResultFact[]): number {
  return Number(facts.find(({ name }) => name === 'reconfigureEveryMs')?.value) || 0
}

/** Describes the reconfigurations during a run, and overdue ones; null if there were neither. */
export function reconfiguredText(run: Run): string | null {
  const parts = [run.reconfigurations && reconfigurationsText(run.reconfigurations), gapText(run)]
  return parts.filter((part) => part !== undefined).join('; ') || null
}

/** The longest time without a new configuration, if it is too long. A resharding pauses draws. */
function gapText({ reconfigurations: all = [], ...run }: Run): string | undefined {
  const everyMs = periodMsOf(run.configuration.facts)
  if (everyMs === 0 || run.resharding !== null) return undefined
  const ends = all.map(({ atMs }) => atMs)
  if (all.length < RECONFIGURATIONS_MAX) ends.push(shownMsOf(run))
  const gapsMs = ends.map((endMs, at) => endMs - (ends[at - 1] ?? 0))
  const gapMs = Math.max(...gapsMs)
  if (gapMs <= everyMs + LATE_MS_MAX) return undefined
  const last = all[gapsMs.indexOf(gapMs) - 1]
  const since = last === undefined ? 'the start' : `configuration ${last.configuration}`
  return `none seen for ${timeText(gapMs)} after ${since}, although one is due every ${durationText(everyMs)}`
}

function costText(all: readonly Reconfiguration[]): string {
  const moves = `${countText(all.reduce((sum, { moved }) => sum + moved, 0))} moves`
  const longest = all.flatMap((one) => longestPauseMsOf(one) ?? [])
  if (longest.length === 0) return `${moves}, pause unknown`
  const pauses = all.flatMap(({ pausesMs }) => pausesMs)
  const unknown = pauses.filter((each) => each === null).length
  const doubt = unknown === 0 ? '' : ` (${unknown} of ${pauses.length} pauses unknown)`
  return `${moves}, ordering paused for up to ${timeText(Math.max(...longest))}${doubt}`
}

/**
 * The probability of a captured committee at these sizes if a fifth of all validators, rounded up,
 * are faulty. One sentence without its full stop.
 */
export function captureText(shards: number, size: number): string {
  const faulty = Math.ceil((shards * size) / 5)
  const { anyLog10 } = captureOf({ shards, size, faulty })
  const bound = `${anyLog10 === -Infinity ? '' : 'at most '}${probabilityText(anyLog10)}`
  return `If ${countText(faulty)} of ${countText(shards * size)} validators were faulty, random seats would let them capture a committee (more than ${faultyMaxOf(size)} of ${size}) with probability ${bound}`
}

/** Formats a probability, given as its base-10 logarithm, with three digits: `6.61e-10`. */
export function probabilityText(log10: number): string {
  if (log10 === -Infinity) return '0'
  if (log10 >= -3) return String(Number((10 ** log10).toPrecision(3)))
  const exponent = Math.floor(log10)
  const [digits, carry] = (10 ** (log10 - exponent)).toExponential(2).split('e')
  return `${digits}e${exponent + Number(carry)}`
}
