/** By meter: the reading that came nearest to its limit, with that limit. */
export type PeakReadings = Record<string, readonly [reading: number, limit: number]>

/** Keeps the highest reading of each meter, as a share of its limit. */
export class Peaks {
  readonly readings: PeakReadings = {}

  /** Notes a reading; true when it is beyond its limit. */
  exceeds(meter: string, reading: number, limit: number): boolean {
    const known = this.readings[meter]
    if (known === undefined || reading * known[1] > known[0] * limit)
      if (limit > 0) this.readings[meter] = [reading, limit]
    return reading > limit
  }
}

/** The higher reading of each meter. */
export function mergedPeaks(...all: readonly PeakReadings[]): PeakReadings {
  const peaks = new Peaks()
  for (const [meter, [reading, limit]] of all.flatMap((readings) => Object.entries(readings)))
    peaks.exceeds(meter, reading, limit)
  return peaks.readings
}
