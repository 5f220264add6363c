/** Words a result's `breakdown` for the report, the command's summary and the files for CI. */
import type {
  Breakdown,
  LateSign,
  Standout,
  StepName,
  ValidatorFigures,
} from './breakdown-shape.ts'
import { formatCount, formatMs, formatPercent } from './number-text.ts'

type ValidatorStandout = Extract<Standout, { kind: 'validator' }>

const STEP_HINTS: Readonly<Record<StepName, string>> = {
  admission: 'transactions waited until a validator had room for them and had checked them',
  batching: 'transactions waited for their batch to leave; see protocol.batchAgeMs',
  ordering: 'batches waited for a committed block',
  execution: 'committed blocks waited for their execution',
  relay: 'credits waited for a block of the payee’s shard',
}

/** Names the slow part without its figures, so that runs with the same one are alike. */
export function nameStandout(standout: Standout | null): string {
  if (standout === null) return 'none'
  if (standout.kind === 'validator') return `validator ${standout.name} (${standout.cause})`
  if (standout.kind === 'step') return `the step ${standout.step}`
  return `shard ${standout.shard}${standout.isHot ? ' (hot)' : ''}`
}

/** Says in one sentence which part of a testnet was slow; null if none stands out. */
export function describeStandout(breakdown: Breakdown | undefined): string | null {
  if (breakdown === undefined || breakdown.standout === null) return null
  const { standout, validators, stepsMs } = breakdown
  switch (standout.kind) {
    case 'validator': {
      const row = validators.find(({ name }) => name === standout.name) ?? standout.usual
      const more = standout.alike === 0 ? '' : `, like ${formatCount(standout.alike)} more,`
      return `Validator ${standout.name}${more} ${describeValidator(standout, row)}.`
    }
    case 'shard': {
      const { shard, isHot, loadShare, latencyMs, usualLatencyMs } = standout
      const load = `it had ${formatShare(loadShare)} of the load`
      const latency = `its transactions took ${formatMs(latencyMs)}, against ${formatMs(usualLatencyMs)} in the others`
      return `Shard ${shard} was ${isHot ? 'hot' : 'slow'}: ${load}, and ${latency}.`
    }
    case 'step': {
      const { step } = standout
      const totalMs = Object.values(stepsMs ?? {}).reduce((sum, ms) => sum + ms, 0)
      const part = `${formatMs(stepsMs?.[step] ?? null)} of the mean latency of ${formatMs(totalMs)}`
      return `The step “${step}” took ${part}: ${STEP_HINTS[step]}.`
    }
  }
}

function describeValidator({ cause, signs, usual }: ValidatorStandout, own: ValidatorFigures) {
  const compare = (name: keyof ValidatorFigures, format: (value: number) => string, unit = '') =>
    `${format(own[name] ?? 0)}${unit}, against ${format(usual[name] ?? 0)} at the others`
  const words: Readonly<Record<LateSign, string>> = {
    roundTrip: `its round trip to a quorum took ${compare('roundTripMs', formatMs)}`,
    skips: `${formatCount(own.turnsSkipped ?? 0)} of its ${formatCount(own.turns ?? 0)} turns to propose were skipped`,
    latency: `transactions that entered there took ${compare('latencyMs', formatMs)}`,
    lag: `it was ${formatCount(own.lagBlocks ?? 0)} blocks behind its shard`,
  }
  const late = signs.map((sign) => words[sign]).join('; ')
  switch (cause) {
    case 'cpu':
      return `was short of CPU: it waited for a processor for ${compare('cpuWaitShare', formatShare, ' of the time')}`
    case 'disk':
      return `had a slow disk: one sync took ${compare('fsyncMs', formatMs)}`
    case 'absent':
      return `was down, out of reach or overwhelmed: it left ${formatShare(own.unansweredShare ?? 0)} of the requests for its metrics unanswered`
    case 'busy':
      return `was late and busy: it used ${compare('cpuCores', (cores) => cores.toFixed(2), ' cores')}; ${late}`
    case 'network':
      return `was late, and its CPU and disk were not the cause, which points to its network: ${late}`
    case 'stopped':
      return `was stopped or cut off for a time${late && `: ${late}`}`
    case 'unknown':
      return `was late: ${late}`
  }
}

/** Formats a share as a whole percentage. */
export function formatShare(share: number): string {
  return formatPercent(Math.round(100 * share) / 100)
}
