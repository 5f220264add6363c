import type { RunRequest } from '../analysis/assemble.ts'
import { SLOW_DRAIN_MS_MAX, PAUSE_MS_MAX, type Measurement } from '../engine/measure.ts'
import type { LoadFigures } from '../result/result.ts'
import { figuresOfParts } from './part-report.ts'

/** A run of several generators that ended before there was a result of all of them. */
export class RunAborted extends Error {
  override readonly name = 'RunAborted'
}

/** How the generators of one load synchronise their start and merge their counts. */
export interface Rendezvous {
  /** Resolves when all have been started, with the note of the first. */
  present(note?: string): Promise<string>
  /** Resolves at the start that all have in common, once all are ready. */
  start(): Promise<void>
  /**
   * The figures of all parts for the first generator, null for the others, whose parts are in it.
   */
  finish(request: RunRequest, measured: Measurement): Promise<LoadFigures | null>
}

/** The delay from "all are ready" to the start, longer than that message takes to anybody. */
export const START_AHEAD_MS = 1_000
/** Longest wait for all to be started: images are pulled meanwhile. */
export const PRESENT_MS_MAX = 300_000
/** Longest wait for all to be ready after that: they sign meanwhile. */
export const READY_MS_MAX = 180_000
/**
 * The longest wait for the other generators' reports after one's own run has ended. They may still
 * be waiting for the end of a pause and for final statuses.
 */
export const REPORT_MS_MAX = PAUSE_MS_MAX + SLOW_DRAIN_MS_MAX + 30_000
/**
 * How long a stopped generator tries to deliver its report. With the wait for final statuses before
 * it, this stays below a pod's grace period of 30 seconds.
 */
export const REPORT_STOPPED_MS_MAX = 5_000

/** The rendezvous of a single generator, which waits for nobody. */
export const alone: Rendezvous = {
  present: (note = '') => Promise.resolve(note),
  start: () => Promise.resolve(),
  finish: (request, measured) => Promise.resolve(figuresOfParts(request, measured, [])),
}
