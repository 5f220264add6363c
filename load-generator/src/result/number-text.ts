import { formatDuration } from '../common/duration.ts'
import type { Estimate } from './shapes.ts'

const BYTE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'] as const

/** The number formats by their decimals. Each is made at its first use, since that is slow. */
const formats: Intl.NumberFormat[] = []

/** Formats a number with thousands separators and at most the given number of decimals. */
function formatDigits(value: number, maximumFractionDigits: 0 | 1): string {
  formats[maximumFractionDigits] ??= new Intl.NumberFormat('en-US', { maximumFractionDigits })
  return formats[maximumFractionDigits].format(value)
}

/** Formats a count with thousands separators, such as `12,345`. */
export function formatCount(value: number): string {
  return formatDigits(value, 0)
}

/**
 * Formats a rate without a unit: whole from 100, to one decimal from 1, and to three digits below.
 */
export function formatRate(value: number): string {
  if (value !== 0 && Math.abs(value) < 1) return String(Number(value.toPrecision(3)))
  return Math.abs(value) < 100 ? formatDigits(value, 1) : formatDigits(value, 0)
}

/** Formats a measured time, such as `0.42 ms`, `87 ms` or `1.92 s`; a dash for null. */
export function formatMs(ms: number | null): string {
  if (ms === null) return '–'
  if (ms < 1) return `${ms.toFixed(2)} ms`
  if (ms < 10) return `${ms.toFixed(1)} ms`
  if (ms < 1_000) return `${Math.round(ms)} ms`
  const seconds = ms / 1_000
  return seconds < 100
    ? `${seconds.toFixed(seconds < 10 ? 2 : 1)} s`
    : formatDuration(Math.round(seconds) * 1_000)
}

/** Formats a share from 0 to 1 as a percentage, such as `12.5 %`. */
export function formatPercent(share: number): string {
  return `${formatDigits(share * 100, 1)} %`
}

/** Formats bytes with three digits and a decimal unit, such as `1.25 MB`. */
export function formatBytes(bytes: number): string {
  let value = bytes
  let unit = 0
  while (value >= 999.5 && unit < BYTE_UNITS.length - 1) {
    value /= 1_000
    unit += 1
  }
  return `${Number(value.toPrecision(3))} ${BYTE_UNITS[unit]}`
}

/** Formats US dollars: with cents from $1 on, and with two significant digits below. */
export function formatDollars(dollars: number): string {
  if (dollars === 0) return '$0'
  return dollars >= 1 ? `$${dollars.toFixed(2)}` : `$${Number(dollars.toPrecision(2))}`
}

/**
 * Formats the confidence interval of a rate or time, clamped at zero, such as `498 to 501 (95 %)`.
 */
export function formatInterval(
  { low, high, confidence, isOpen }: Estimate & { readonly isOpen?: true | undefined },
  text: (value: number) => string,
): string {
  const end = isOpen ? 'or more' : `to ${text(high)}`
  return `${text(Math.max(0, low))} ${end} (${formatPercent(confidence)})`
}

/** Formats an ISO timestamp as `YYYY-MM-DD HH:MM UTC`. */
export function formatUtcMinute(iso: string): string {
  return `${iso.slice(0, 10)} ${iso.slice(11, 16)} UTC`
}

/** Makes the first letter of a text a capital, as at the start of a sentence. */
export function capitalize(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`
}
