import { RateLimit } from './rate-limit.ts'
import { RoundTimes } from './round-times.ts'

/**
 * The replica's timing: its view, when the view began, and how long to wait before proposing,
 * repeating or skipping.
 */
export class Pacemaker {
  readonly rounds = new RoundTimes()
  #view = 1
  #enteredAtMs = 0
  #ticks = 0
  #proposeAtMs = 0
  #stretch = 1
  #announcedView = 0
  #askedView = 0
  #rarelyAskedView = 0
  readonly #rareRequests = new RateLimit()

  get view(): number {
    return this.#view
  }

  /** Monotonic time from which the current view's timers count; ahead of now during a sleep. */
  get enteredAtMs(): number {
    return this.#enteredAtMs
  }

  /**
   * The number of times that the resend timer has fired in the current view. Each pause is longer
   * than the one before.
   */
  get ticks(): number {
    return this.#ticks
  }

  /** The factor, 1 or more, by which a busy replica lengthens the block interval of the genesis. */
  get stretch(): number {
    return this.#stretch
  }

  /** Whether a member has asked us for the current view's block, and whether that is rare. */
  get blockRequest(): 'none' | 'rare' | 'frequent' {
    if (this.#rarelyAskedView === this.#view) return 'rare'
    return this.#askedView === this.#view ? 'frequent' : 'none'
  }

  /** Records a member's request for a view's block. One request in `pauseMs` counts as rare. */
  askForBlock(view: number, nowMs: number, pauseMs: number): void {
    this.#askedView = view
    if (this.#rareRequests.take(nowMs, pauseMs)) this.#rarelyAskedView = view
  }

  /** Enters a view (R0). Views only rise. */
  enter(view: number, nowMs: number): void {
    this.#view = view
    this.#enteredAtMs = nowMs
    this.rounds.end(nowMs)
    this.#proposeAtMs = 0
  }

  beginAt(atMs: number): void {
    this.#enteredAtMs = atMs
    this.#ticks = 0
  }

  /** Sets the view to continue in, after the log was read or an epoch has begun. */
  resumeIn(view: number): void {
    this.#view = view
  }

  countTick(): void {
    this.#ticks++
  }

  restartTicks(): void {
    this.#ticks = 0
  }

  setStretch(stretch: number): void {
    this.#stretch = Math.max(1, stretch)
  }

  /** Records the time of the next proposal. Returns whether a timer has to be set for it. */
  planProposal(atMs: number): boolean {
    if (this.#proposeAtMs === atMs) return false
    this.#proposeAtMs = atMs
    return true
  }

  /**
   * Marks a view's proposer as having our announcements of batches and bundles. Returns true if it
   * did not have them yet.
   */
  markAnnounced(view: number): boolean {
    if (this.#announcedView === view) return false
    this.#announcedView = view
    return true
  }

  /**
   * Makes the next proposer get all our announcements of batches and bundles again, after a skipped
   * view.
   */
  forgetAnnounced(): void {
    this.#announcedView = 0
  }

  /** Clears the planned time of the proposal when its timer fires. */
  onProposalDue(): void {
    this.#proposeAtMs = 0
  }
}
