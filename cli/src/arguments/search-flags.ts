import {
  durationMs,
  P99_MAX,
  type SearchRequest,
  searchRequestOf,
  SearchSpec,
  TRIAL_MS_MIN,
} from '@shardnet/load-generator/schema'
import { refuse } from '../process/input-error.ts'
import { DURATION, latencyLimitsOf } from './slo.ts'

/** The flags of a search, as unparsed text. */
export interface SearchFlags {
  readonly search?: boolean
  readonly slo?: string
  readonly trial?: string
  readonly rate?: string
  readonly rateMax?: string
  readonly duration?: string
  /** False after `--no-overload`. */
  readonly overload?: boolean
}

/** The search parameters of an empty `spec.search`. */
const DEFAULTS = searchRequestOf(SearchSpec.parse({}))

/**
 * The search of a command line; null when none is asked for.
 * @throws {InputError} with every problem.
 */
export function searchOf(flags: SearchFlags): SearchRequest | null {
  const problems: string[] = []
  if (flags.search !== true) {
    for (const [name, value] of [
      ['--trial', flags.trial],
      ['--rate-max', flags.rateMax],
    ] as const)
      if (value !== undefined)
        problems.push(`${name}: expected --search as well, got ${value} alone`)
    refuse(problems)
    return null
  }
  const limits = latencyLimitsOf(flags.slo ?? `p99=${P99_MAX}`, problems)
  const rateMin = parseRate('--rate', flags.rate, DEFAULTS.rateMin, problems)
  const rateMax = parseRate('--rate-max', flags.rateMax, DEFAULTS.rateMax, problems)
  if (rateMin >= rateMax)
    problems.push(`--rate-max: expected more than the first rate ${rateMin}, got ${rateMax}`)
  if (flags.duration !== undefined)
    problems.push('--duration: expected --trial TIME with --search, got --duration')
  const trial = flags.trial ?? `${DEFAULTS.trialMs}ms`
  const trialMs = DURATION.test(trial) ? durationMs(trial) : 0
  if (trialMs < TRIAL_MS_MIN)
    problems.push(
      `--trial: expected a duration of at least ${TRIAL_MS_MIN / 1_000}s, got ${JSON.stringify(trial)}`,
    )
  refuse(problems)
  const request = { limits, rateMin, rateMax, trialMs, hasOverload: flags.overload !== false }
  return flags.slo === undefined ? { ...request, hasDefaultLimits: true } : request
}

/**
 * The search of a document, where nobody asks for another one; null when it has none.
 * @throws {InputError} for flags that would change nothing of it.
 */
export function searchOfDocument(
  spec: SearchSpec | undefined,
  flags: SearchFlags,
): SearchRequest | null {
  if (spec === undefined) return null
  const problems = (['rate', 'duration', 'slo'] as const).flatMap((name) => {
    const got = flags[name]
    if (got === undefined) return []
    return `--${name}: expected --search as well, which overrides spec.search, got ${got}`
  })
  refuse(problems)
  const request = searchRequestOf(spec)
  return flags.overload === false ? { ...request, hasOverload: false } : request
}

function parseRate(
  flag: string,
  text: string | undefined,
  otherwise: number,
  problems: string[],
): number {
  if (text === undefined) return otherwise
  const rate = Number(text)
  if (/^\d{1,7}$/.test(text) && rate >= 1 && rate <= 1_000_000) return rate
  problems.push(`${flag}: expected a whole number from 1 to 1000000, got ${text}`)
  return otherwise
}
