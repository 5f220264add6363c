import type { Download } from './download.ts'

/** States in memory: those of the two newest epochs, and one whose manifest has false counts. */
const ACTIVE_MAX = 3

/** Chooses which of the offered snapshots are fetched. Only these hold rows. */
export class DownloadQueue {
  readonly #patienceMs: number
  /** The offered downloads, in the order of their turns. */
  #offered: Download[] = []
  /** The active downloads, each with the time of its last new piece. */
  #active = new Map<Download, number>()

  /** @param patienceMs the time without a new piece after which a download goes to the end. */
  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs
  }

  get offered(): readonly Download[] {
    return this.#offered
  }

  get active(): Download[] {
    return [...this.#active.keys()]
  }

  isActive(download: Download | null): boolean {
    return download !== null && this.#active.has(download)
  }

  /** @param isTrue whether f + 1 peers offer it, so that one is honest; it then goes first. */
  add(download: Download, isTrue: boolean): void {
    if (isTrue) this.#offered = [download, ...this.#offered.filter((other) => other !== download)]
    else if (!this.#offered.includes(download)) this.#offered.push(download)
  }

  /** Forgets the downloads that no peer offers any more. Their rows last until `arrange`. */
  keep(offered: ReadonlySet<Download>): void {
    this.#offered = this.#offered.filter((download) => offered.has(download))
  }

  /** Takes checked rows. */
  onPiece(key: string, rows: Uint8Array, nowMs: number): void {
    for (const download of this.active) {
      const before = download.heldBytes
      download.add(key, rows)
      if (download.heldBytes > before) this.#active.set(download, nowMs)
    }
  }

  /** Gives the turn to the first ones from `epochMin` on, with all rows that are here already. */
  arrange(epochMin: number, restored: ReadonlyMap<string, Uint8Array>, nowMs: number): void {
    const before = this.#active
    const isStalled = (one: Download) => nowMs - (before.get(one) ?? nowMs) >= this.#patienceMs
    this.#offered.sort((a, b) => Number(isStalled(a)) - Number(isStalled(b)))
    const next = this.#offered.filter(({ epoch }) => epoch >= epochMin).slice(0, ACTIVE_MAX)
    this.#active = new Map(
      next.map((one) => [one, isStalled(one) ? nowMs : (before.get(one) ?? nowMs)]),
    )
    for (const download of next.filter((one) => !before.has(one)))
      for (const held of [restored, ...Array.from(before.keys(), ({ rows }) => rows)])
        for (const [key, rows] of held) download.add(key, rows)
    for (const download of before.keys()) if (!this.#active.has(download)) download.clear()
  }
}
