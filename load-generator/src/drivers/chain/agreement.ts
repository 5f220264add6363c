import type { Header } from './chain.ts'

/** The deepest reorganisation that a run follows, in blocks. */
export const DEPTH_MAX = 64
/** The depth from which a fork between endpoints is a finding, on a chain without finality. */
const FORK_BLOCKS = 3
const FINDINGS_MAX = 8

/** A header, and when its height was first seen. */
export interface Sighting {
  readonly header: Header
  readonly seenMs: number
}

/** What has to happen next to the confirmed chain. */
export type Step =
  | ({ readonly kind: 'confirm'; readonly endpoints: readonly number[] } & Sighting)
  /** The blocks above `height` are no longer the chain's. */
  | { readonly kind: 'rewind'; readonly height: number }

export interface AgreementOptions {
  readonly names: readonly string[]
  readonly quorum: number
  /** Whether the blocks that endpoints report must never change. */
  readonly isFinal: boolean
  readonly firstHeight: number
}

interface View {
  readonly name: string
  readonly blocks: Map<number, Sighting>
  next: number
}

/**
 * The chain that a quorum of endpoints shows, from the headers that each reports in order, and
 * where they contradict each other or themselves. It verifies no hash and no signature. Pure.
 */
export class Agreement {
  readonly findings: string[] = []
  /** Heights at which two endpoints showed the same hash. */
  compared = 0
  /** The height of the newest confirmed block. */
  height: number
  readonly #options: AgreementOptions
  readonly #views: readonly View[]
  readonly #confirmed = new Map<number, string>()
  #comparedHeight = -1
  /** The lowest height that is still known. */
  #floor: number

  constructor(options: AgreementOptions) {
    const { names, firstHeight } = options
    this.#options = options
    this.#views = names.map((name) => ({ name, blocks: new Map(), next: firstHeight }))
    this.height = firstHeight - 1
    this.#floor = firstHeight
  }

  /** The height that an endpoint has to report next. */
  nextOf(endpoint: number): number {
    return Math.max(this.#floor, this.#views[endpoint]?.next ?? 0)
  }

  /** Takes the header at `nextOf`, or an earlier one once more. */
  report(endpoint: number, sighting: Sighting): void {
    const view = this.#views[endpoint]
    const { height, hash, parent } = sighting.header
    if (view === undefined || height > this.nextOf(endpoint) || height < this.#floor) return
    const [before, below] = [hashIn(view, height), hashIn(view, height - 1)]
    if (before === hash) return
    if (before !== undefined) this.#replace(view, height, hash)
    if (below !== undefined && below !== parent) return this.#replace(view, height - 1, parent)
    view.blocks.set(height, sighting)
    view.next = height + 1
    for (const other of this.#views) if (other !== view) this.#compare(view, other, height)
  }

  /** The header that an endpoint has reported for a height. */
  headerAt(endpoint: number, height: number): Header | undefined {
    return this.#views[endpoint]?.blocks.get(height)?.header
  }

  /** The next change to the confirmed chain, or null. Only endpoints for which `isUp` count. */
  step(isUp: (endpoint: number) => boolean): Step | null {
    const tip = this.#confirmed.get(this.height)
    const next = this.#shownAt(this.height + 1, isUp).find(
      ({ header }) => tip === undefined || header.parent === tip,
    )
    if (next !== undefined) return { kind: 'confirm', ...next }
    for (const [height, hash] of this.#confirmed) {
      const shown = this.#shownAt(height, isUp)
      if (shown.length > 0 && shown.every(({ header }) => header.hash !== hash))
        return { kind: 'rewind', height: height - 1 }
    }
    return null
  }

  apply(step: Step): void {
    if (step.kind === 'rewind') {
      if (step.height < this.#floor)
        this.#find(
          `block ${this.#floor} was replaced, and the generator cannot follow a reorganisation ` +
            'that deep',
        )
      while (this.height > step.height) this.#confirmed.delete(this.height--)
      return
    }
    this.height = step.header.height
    this.#confirmed.set(this.height, step.header.hash)
    for (; this.#floor < this.height - DEPTH_MAX; this.#floor++) {
      this.#confirmed.delete(this.#floor)
      for (const view of this.#views) view.blocks.delete(this.#floor)
    }
  }

  /** A fork between endpoints that is too young to be a finding, in words; null without one. */
  openFork(isUp: (endpoint: number) => boolean): string | null {
    const views = this.#views.filter((_, endpoint) => isUp(endpoint))
    const forks = views.flatMap((one) => views.flatMap((other) => forkOf(one, other) ?? []))
    return forks[0]?.text ?? null
  }

  /** The blocks of a height that have a quorum, each with the time at which it got it. */
  #shownAt(height: number, isUp: (endpoint: number) => boolean) {
    const sightings = this.#views.flatMap(({ blocks }, endpoint) => {
      const sighting = blocks.get(height)
      return sighting === undefined || !isUp(endpoint) ? [] : { ...sighting, endpoint }
    })
    sightings.sort((a, b) => a.seenMs - b.seenMs)
    return [...Map.groupBy(sightings, ({ header }) => header.hash).values()].flatMap((same) => {
      const last = same[this.#options.quorum - 1]
      return last === undefined ? [] : { ...last, endpoints: same.map((each) => each.endpoint) }
    })
  }

  #replace(view: View, height: number, hash: string): void {
    if (this.#options.isFinal)
      this.#find(
        `final block ${height} changed at ${view.name}: ${hashIn(view, height)}, then ${hash}`,
      )
    while (view.next > height) view.blocks.delete(--view.next)
  }

  #compare(view: View, other: View, height: number): void {
    const theirs = hashIn(other, height)
    if (theirs === hashIn(view, height)) {
      if (height > this.#comparedHeight) this.compared += 1
      this.#comparedHeight = Math.max(this.#comparedHeight, height)
      return
    }
    const isFirst = this.#views.indexOf(view) < this.#views.indexOf(other)
    const [first, second] = isFirst ? [view, other] : [other, view]
    const fork = theirs === undefined ? null : forkOf(first, second)
    if (fork !== null && (this.#options.isFinal || height - fork.height >= FORK_BLOCKS))
      this.#find(fork.text)
  }

  #find(finding: string): void {
    const { findings } = this
    if (findings.length < FINDINGS_MAX && !findings.includes(finding)) findings.push(finding)
  }
}

function hashIn({ blocks }: View, height: number): string | undefined {
  return blocks.get(height)?.header.hash
}

function forkOf(one: View, other: View): { readonly height: number; readonly text: string } | null {
  for (const [height, { header }] of one.blocks) {
    const theirs = hashIn(other, height) ?? header.hash
    if (theirs === header.hash) continue
    const text = `block ${height} is ${header.hash} at ${one.name} and ${theirs} at ${other.name}`
    return { height, text }
  }
  return null
}
