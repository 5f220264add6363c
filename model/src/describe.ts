import { availableParallelism, cpus, release, totalmem, type } from 'node:os'
import type { LoadResult } from '@shardnet/load-generator/counting'
import { CALIBRATION, MACHINE_TYPES } from './costs.ts'
import { type LargeScalePlan, computeExtrapolationFactor } from './plan.ts'
import type { LargeScaleResult } from './result.ts'

/** A named line of text about a run. */
export type Fact = LoadResult['configuration']['facts'][number]

const formatInteger = (value: number) => Math.round(value).toLocaleString('en')
const formatRounded = (value: number) => Number(value.toPrecision(3)).toLocaleString('en')
const percent = (share: number) => `${Math.round(100 * share)} %`
const seconds = (ms: number) => `${formatRounded(ms / 1_000)} s`
const fact = (name: string, value: string): Fact => ({ name, value })
/** Formats a fact as an indented line of the terminal summary. */
export const formatFactLine = ({ name, value }: Fact) => `  ${name.padEnd(12)}${value}`

/** Formats the settings of a run as lines for the terminal. */
export function describePlan(plan: LargeScalePlan): string[] {
  const { shards, size, seed } = plan
  const title = `SIMULATED${computeExtrapolationFactor(plan) > 1 ? ' BY SAMPLING' : ''}: ${shards} x ${size} = ${formatInteger(shards * size)} validators, seed ${seed}`
  return [title, ...describeSettings(plan).map(formatFactLine)]
}

const describeWholeShards = ({ wholeShards }: LargeScalePlan) =>
  wholeShards === 1 ? 'whole shard' : `${wholeShards} whole shards`

/**
 * Lists the facts for a run's result: the host, the settings, and the simulation's observations.
 */
export function listRunFacts(run: LargeScaleResult): Fact[] {
  return [...describeMachine(), ...describeSettings(run.plan), ...describeInternals(run)]
}

/** Describes the machine that ran the simulation, under the names that real runs use. */
function describeMachine(): Fact[] {
  return [
    fact('Node.js', process.versions.node),
    fact('system', `${type()} ${release()} ${process.arch}`),
    fact('processor', `${availableParallelism()} x ${cpus()[0]?.model.trim() ?? 'unknown'}`),
    fact('memory', `${formatRounded(totalmem() / 2 ** 30)} GiB`),
  ]
}

/** Describes the settings of the model, for which the result of a real load has no fields. */
function describeSettings(plan: LargeScalePlan): Fact[] {
  const { timing, sharedCores, shards, wholeShards } = plan
  const sample = `${wholeShards} of ${shards} shards ${wholeShards === 1 ? 'is' : 'are'} simulated whole, and stand-ins replace the others. Counts are of the ${describeWholeShards(plan)}; the committed rate and a price are of all`
  const cores =
    sharedCores === null
      ? `${formatRounded(plan.cores)} cores each`
      : `${sharedCores} cores for all`
  return [
    ...(wholeShards < shards ? [fact('sample', sample)] : []),
    fact(
      'load',
      `${formatInteger(plan.rate)} transfers/s of the profile ${plan.workload.profile} for ${seconds(plan.loadMs)} (warm-up ${seconds(plan.warmUpMs)}), sent to ${plan.entries} of each shard’s validators`,
    ),
    fact(
      'machines',
      `${cores}, uplink ${formatInteger(plan.uplinkMbit)} Mbit/s, delay ${plan.sites === null ? '' : 'up to '}${plan.delayMs} ms`,
    ),
    fact(
      'protocol',
      `block interval ${timing.blockIntervalMs} ms, batch age ${plan.batchAgeMs} ms, assumed delay ${timing.networkDelayMs} ms, view timeout ${timing.viewTimeoutMs} ms, ${plan.routing} routing, no epochs`,
    ),
  ]
}

/** Describes the internals of the validators that only a simulation can observe. */
function describeInternals(result: LargeScaleResult): Fact[] {
  const { busy, effort, frames, refusals } = result
  const formatCounts = (counts: Record<string, number>) =>
    Object.entries(counts)
      .map(([name, count]) => `${formatInteger(count)} ${name}`)
      .join(', ')
  return [
    fact(
      'busiest',
      `processor ${percent(busy.processor)}, main thread ${percent(busy.thread)}, signatures ${percent(busy.signatures)}, uplink ${percent(busy.uplink)}, disk ${percent(busy.disk)}`,
    ),
    fact(
      'blocks',
      `${formatRounded(result.blocksPerSecondAndShard)}/s a shard, up to ${percent(busy.blockCapacity)} of them full; ${formatInteger(result.skippedViews)} views skipped`,
    ),
    fact('a validator', describeResourceUse(result)),
    fact('frames', formatCounts(frames)),
    fact('refused', formatCounts(refusals) || 'none'),
    fact('not modelled', 'agreement, balances, and the limit on the nonces of a busy payer'),
    fact('calibration', CALIBRATION),
    fact(
      'this run',
      `${formatInteger(result.steps)} steps, ${formatRounded(effort.processorSeconds)} s of processor time in ${formatRounded(effort.wallSeconds)} s, ${formatInteger(effort.megabytes)} MB, trace ${result.trace}`,
    ),
  ]
}

function describeResourceUse({ validator, plan }: LargeScaleResult): string {
  const { coresMean, coresMax, uplinkMbitMean, uplinkMbitMax } = validator
  const { cores, uplinkMbit } = MACHINE_TYPES['t3.micro-baseline']
  const isAbove = plan.sharedCores === null && (coresMax > cores || uplinkMbitMax > uplinkMbit)
  const use = `${formatRounded(coresMean)} cores and ${formatRounded(uplinkMbitMean)} Mbit/s, at most ${formatRounded(coresMax)} and ${formatRounded(uplinkMbitMax)}`
  const note = `; a t3.micro needs burst credit above ${cores} cores or ${uplinkMbit} Mbit/s`
  return use + (isAbove ? note : '')
}
