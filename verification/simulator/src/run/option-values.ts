import { InvalidArgumentError } from 'commander'

/** The largest seed, and the largest number of a Twins scenario. */
export const SEED_MAX = 2 ** 40

/**
 * A commander parser for a number within bounds.
 * @param units the suffixes that are accepted, each with the factor that it stands for.
 */
export function numberIn(
  expected: string,
  [min, max, step]: readonly [min: number, max: number, step?: number],
  units: Readonly<Record<string, number>> = { '': 1 },
): (text: string) => number {
  return (text) => {
    const [, digits, unit = ''] = /^(\d{1,13}(?:\.\d{1,6})?)(ms|s|m|%|)$/.exec(text) ?? []
    const value = Number(digits) * (units[unit] ?? Number.NaN)
    if (value >= min && value <= max && (step === undefined || value % step === 0)) return value
    throw new InvalidArgumentError(`Expected ${expected}.`)
  }
}

/** A commander parser for an integer from `min` to `max`. */
export function integerIn(min: number, max = SEED_MAX): (text: string) => number {
  return numberIn(`a whole number from ${min} to ${max}`, [min, max, 1])
}

/** Refuses a flag in the place of a value, which commander would take as that value. */
export function parseText(text: string): string {
  if (text === '-' || /^[^-]/.test(text)) return text
  throw new InvalidArgumentError('Expected a value.')
}
