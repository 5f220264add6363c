import { durationMs } from '@shardnet/load-generator/schema'
import { flagProblem } from '../process/input-error.ts'

/** A whole number within bounds; null when the text is none. */
export function wholeOf(text: string, min: number, max: number): number | null {
  const value = Number(text)
  return /^[0-9]{1,16}$/.test(text) && value >= min && value <= max ? value : null
}

/** A flag's whole number, if it was typed; anything else adds a line to `problems`. */
export function parseWhole(
  flag: string,
  typed: string | undefined,
  [min, max]: readonly [number, number],
  problems: string[],
): number | undefined {
  const value = typed === undefined ? undefined : wholeOf(typed, min, max)
  if (value !== null) return value
  problems.push(flagProblem(flag, `a whole number from ${min} to ${max}`, JSON.stringify(typed)))
  return undefined
}

/** A TIME above zero in milliseconds, as `parseWhole`. */
export function parseDuration(
  flag: string,
  typed: string | undefined,
  problems: string[],
): number | undefined {
  if (typed === undefined) return undefined
  const lengthMs = /^(?:[0-9]{1,9}(?:ms|s|m|h))+$/.test(typed) ? durationMs(typed) : 0
  if (lengthMs > 0) return lengthMs
  problems.push(flagProblem(flag, 'a duration above zero, such as 30s', JSON.stringify(typed)))
  return undefined
}
