/**
 * This folder formats the output of commands. Most of its files are functions from a status or a
 * result to text, which the caller writes. This file is the live display of a run: a `RunView`,
 * which `../backends/run.ts` opens and backends report their progress to. On a terminal it redraws
 * a few lines in place. In a log or a pipe that would be unreadable, so there it prints a line of
 * progress about every five seconds.
 *
 * `summary.ts` is the summary at the end of a run, with `search-text.ts` for a search.
 * `status-text.ts` and `cluster-status-text.ts` are the output of `status`, and `launch-text.ts`
 * that of `up`. `phase-log.ts` follows a resharding, and `outcome-text.ts` and `ethereum-text.ts`
 * describe transactions. `explained-yaml.ts` is
 * `config print`, and `completion-script.ts` is `completion`. The other files named `*-text.ts`
 * each format one subject. `format.ts` has numbers and tables, and `wrap.ts` breaks lines.
 */

import type { LoadProgress } from '@shardnet/load-generator'
import { styleText } from 'node:util'
import { needsKindLabels } from '@shardnet/load-generator/schema'
import {
  formatProgressBar,
  formatClockTime,
  getOutputWidth,
  formatWholeNumber,
  formatLatencyMs,
  formatShardCount,
  formatColumns,
} from './format.ts'
import { fitToTerminal } from './wrap.ts'

/**
 * The live display of a run. It is redrawn in place on a terminal, and prints an occasional line
 * elsewhere.
 */
export interface RunView {
  /** Prints a line that stays on the screen, unlike the live progress display. */
  say(text: string): void
  /** Shows a run's current activity in the live display while there are no figures yet. */
  phase(text: string): void
  /** Shows a fast-changing status on a terminal. A log or a pipe does not get it. */
  readonly flash: (text: string) => void
  /**
   * Shows a line of progress in the live display, at most as often as a load's progress is shown.
   */
  status(text: string): void
  progress(progress: LoadProgress, totalMs: number): void
  /** Removes the live display and keeps the permanent lines. */
  close(): void
}

const DRAW_EVERY_MS = 200
const LINE_EVERY_MS = 5_000
/**
 * Minimum time after the end of a load's schedule before the progress line mentions the wait for
 * the last transactions.
 */
const WAIT_SHOWN_MS = 1_000
/**
 * The shortest time without a block that the progress display reports as a stall; a view change
 * takes less.
 */
const STALL_SHOWN_MS = 10_000
const PAUSED = 'paused for a resharding'

/**
 * Creates the live display that suits a stream. The drawing library is loaded on terminals only.
 */
export async function openRunView(
  stream: NodeJS.WriteStream,
  { hasShards = true } = {},
): Promise<RunView> {
  if (!stream.isTTY) return createLineView(stream, hasShards)
  const { createLogUpdate } = await import('log-update')
  return createTerminalView(stream, createLogUpdate(stream), hasShards)
}

interface Drawing {
  (text: string): void
  clear(): void
  done(): void
}

function createTerminalView(
  stream: NodeJS.WriteStream,
  draw: Drawing,
  hasShards: boolean,
): RunView {
  let drawnAt = Number.NEGATIVE_INFINITY
  const describeStall = createStallDetector(hasShards)
  const phase = (text: string) => draw(applyTextStyle(stream, 'dim', text))
  return {
    say(text) {
      draw.clear()
      stream.write(`${fitToTerminal(text, stream)}\n`)
    },
    phase,
    flash: phase,
    status(text) {
      if (performance.now() - drawnAt < DRAW_EVERY_MS) return
      drawnAt = performance.now()
      phase(text)
    },
    progress(progress, totalMs) {
      const now = performance.now()
      const stall = describeStall(progress)
      if (now - drawnAt < DRAW_EVERY_MS) return
      drawnAt = now
      draw(renderProgressPanel(stream, progress, totalMs, hasShards) + (stall ?? ''))
    },
    close() {
      draw.clear()
      draw.done()
    },
  }
}

function createLineView(stream: NodeJS.WriteStream, hasShards: boolean): RunView {
  let saidAt = performance.now()
  let wasPaused = false
  const describeStall = createStallDetector(hasShards)
  const say = (text: string) => void stream.write(`${text}\n`)
  return {
    say,
    phase: say,
    flash: () => undefined,
    status(text) {
      if (performance.now() - saidAt < LINE_EVERY_MS) return
      saidAt = performance.now()
      say(text)
    },
    progress(progress, totalMs) {
      const now = performance.now()
      const stall = describeStall(progress)
      if (now - saidAt < LINE_EVERY_MS && progress.isPaused === wasPaused) return
      wasPaused = progress.isPaused
      saidAt = now
      say(formatProgressLine(progress, totalMs, hasShards))
      if (stall !== null) say(stall)
    },
    close: () => undefined,
  }
}

/**
 * Returns a function that takes each progress report and names the shards whose height has stood
 * still for ten seconds while transactions waited. It returns null if there are none.
 */
export function createStallDetector(hasShards: boolean) {
  let risen: readonly { readonly height: number; readonly atMs: number }[] = []
  type Seen = Pick<LoadProgress, 'elapsedMs' | 'heights' | 'inFlight' | 'isPaused'>
  return ({ elapsedMs, heights, inFlight, isPaused }: Seen): string | null => {
    risen = heights.map((height, shard) => {
      const last = risen[shard]
      // Each trial of a search starts its clock at zero.
      const stands = last?.height === height && last.atMs <= elapsedMs && inFlight > 0 && !isPaused
      return stands ? last : { height, atMs: elapsedMs }
    })
    const stoodMs = risen.map(({ atMs }) => elapsedMs - atMs)
    const shards = [...stoodMs.keys()].filter((shard) => (stoodMs[shard] ?? 0) >= STALL_SHOWN_MS)
    if (shards.length === 0) return null
    const which = shards.length === 1 ? `shard ${shards[0]}` : `shards ${shards.join(', ')}`
    const forMs = Math.min(...stoodMs.filter((ms) => ms >= STALL_SHOWN_MS))
    return `No block ${hasShards ? `of ${which} ` : ''}has been seen for ${formatClockTime(forMs)}.`
  }
}

/**
 * Formats a run's elapsed time against its schedule, and after that the time spent waiting for the
 * last transactions.
 */
export function formatRunProgress(elapsedMs: number, totalMs: number): string {
  const done = `${formatClockTime(Math.min(elapsedMs, totalMs))} of ${formatClockTime(totalMs)}`
  const waitedMs = elapsedMs - totalMs
  return waitedMs < WAIT_SHOWN_MS
    ? done
    : `${done}, waiting ${formatClockTime(waitedMs)} for the last transactions`
}

/**
 * Formats a running load's latencies: one text with p50 and p99 for each kind of transaction, so at
 * most three.
 */
function formatLatencies({ latencies }: LoadProgress): readonly string[] {
  if (latencies.length === 0) return ['p50 –  p99 –']
  return latencies.map(({ kind, p50Ms, p99Ms }) => {
    const name = needsKindLabels(latencies) ? `${kind} ` : ''
    return `${name}p50 ${formatLatencyMs(p50Ms)}  p99 ${formatLatencyMs(p99Ms)}`
  })
}

/**
 * Formats a running load's progress in one line: time, rate and counts. The median latencies follow
 * if they fit.
 */
function formatProgressLine(progress: LoadProgress, totalMs: number, hasShards: boolean): string {
  const { elapsedMs, heights, committedPerSecond, committed, inFlight, latencies } = progress
  const isSending = elapsedMs - totalMs < WAIT_SHOWN_MS
  const line = [
    formatRunProgress(elapsedMs, totalMs),
    ...(isSending && hasShards ? [formatShardCount(heights.length)] : []),
    ...(isSending ? [`${formatWholeNumber(committedPerSecond)} committed/s`] : []),
    `${formatWholeNumber(committed)} committed`,
    `${formatWholeNumber(inFlight)} in flight`,
    ...(progress.isPaused ? [PAUSED] : []),
  ].join('  ')
  const medians = latencies.map(
    ({ kind, p50Ms }) => `${kind === 'inside' ? '' : `${kind} `}${formatLatencyMs(p50Ms)}`,
  )
  const whole = `${line}  p50 ${medians.join(', ')}`
  return medians.length > 0 && whole.length <= getOutputWidth() ? whole : line
}

function renderProgressPanel(
  stream: NodeJS.WriteStream,
  progress: LoadProgress,
  totalMs: number,
  hasShards: boolean,
): string {
  const { elapsedMs, heights, committedPerSecond, committed, inFlight, failed } = progress
  const latencies = formatLatencies(progress)
  const leftMs = totalMs - elapsedMs
  const left = leftMs > 0 ? `${formatClockTime(leftMs)} left` : 'waiting for the last transactions'
  const bar = applyTextStyle(stream, 'cyan', formatProgressBar(elapsedMs / totalMs))
  const rows = [
    [
      ...(hasShards
        ? ['Shards', String(heights.length)]
        : ['Sent', formatWholeNumber(progress.sent)]),
      'Committed/s',
      formatWholeNumber(committedPerSecond),
      latencies[0] ?? '',
    ],
    ['Height', heights.join(' '), 'Committed', formatWholeNumber(committed), latencies[1] ?? ''],
    [
      'In flight',
      formatWholeNumber(inFlight),
      'Failed',
      formatWholeNumber(failed),
      latencies[2] ?? '',
    ],
  ]
  return `\n${formatColumns(rows)}\n${bar} ${progress.isPaused ? `${left}, ${PAUSED}` : left}\n`
}

/** Styles text, unless NO_COLOR, FORCE_COLOR or the kind of stream rules colours out. */
export function applyTextStyle(
  stream: NodeJS.WriteStream,
  style: 'bold' | 'dim' | 'cyan' | 'green' | 'red' | 'yellow',
  text: string,
): string {
  return styleText(style, text, { stream, validateStream: true })
}
