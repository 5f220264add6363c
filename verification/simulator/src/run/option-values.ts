import { InvalidArgumentError } from 'commander'

/** The largest seed, and the largest number of a Twins scenario. */
export const SEED_MAX = 2 ** 40

/** A commander parser for an integer from `min` to `max`. */
export function integerIn(min: number, max = SEED_MAX): (text: string) => number {
  return (text) => {
    if (/^\d{1,13}$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
    throw new InvalidArgumentError(`Expected a whole number from ${min} to ${max}.`)
  }
}

/** Refuses a flag in the place of a value, which commander would take as that value. */
export function parseText(text: string): string {
  if (text === '-' || /^[^-]/.test(text)) return text
  throw new InvalidArgumentError('Expected a value.')
}
