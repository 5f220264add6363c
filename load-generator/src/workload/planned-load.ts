import { hash } from 'node:crypto'
import type { LoadProblem } from '../common/network.ts'
import { WorkloadError } from '../common/workload-error.ts'
import {
  type Arrivals,
  resolveArrivals,
  type ArrivalsSpec,
  computeArrivalCountMax,
  scheduleMs,
} from './arrivals/arrivals.ts'
import { findModuleProblems, readUserModule } from './profiles/module.ts'
import { epochField, percentToShare } from './api/fields.ts'
import type { AccountSpace, PlacedAccounts, Replay } from './api/profile.ts'
import { hasAccountMoves } from './moves.ts'
import {
  placeAccountsAsRecorded,
  type PlacementCode,
  placeAccounts,
  readPlacement,
} from './placement.ts'
import { findReplayProblems, REPLAY_ROWS_MAX } from './profiles/replay.ts'
import { resolveFieldSettings } from './profiles/simple-sources.ts'
import { drawSyntheticTrace, syntheticEthereum } from './profiles/synthetic-ethereum.ts'
import { createReplay, findReplayEndIndex, readTrace, type Trace } from './replay/read-replay.ts'
import { type OpenFile, readWholeText } from './replay/unpacked.ts'
import {
  isEvmWorkload,
  usesCells,
  type Workload,
  resolveWorkload,
  type WorkloadSpec,
} from './workload.ts'

/** A workload with its arrivals: which transactions are sent, and when. */
export interface PlannedLoad {
  readonly workload: Workload
  readonly arrivals: Arrivals
}

/** The fields of a LoadTest that say which transactions are sent, and when. */
export interface LoadSpec {
  readonly workload: WorkloadSpec
  readonly arrivals: ArrivalsSpec
  readonly search?: { readonly rateMax?: number | undefined } | null | undefined
  readonly generators?: number | undefined
}

/** The options of `resolvePlannedLoad`. */
export interface PlanOptions {
  /**
   * The number of shards to place accounts in. Without it the workload's files are only checked,
   * and nothing is drawn.
   */
  readonly shards?: number | undefined
  /** A cache of parsed traces, so that several loads read the same files only once. */
  readonly traces?: Map<string, Trace>
}

/** The number of earlier transfers of `synthetic-ethereum` that a placement learns from. */
const SYNTHETIC_TRAINING = 150_000
/**
 * The limits on the synthetic transfers that are placed for a search: a number, and seconds at its
 * highest rate.
 */
const SYNTHETIC_SEARCH = { transfers: 600_000, seconds: 60 }

/**
 * Converts the workload and arrivals of a LoadTest, reads the files that the workload names, and
 * runs its placement. A replay with recorded send times is cut off at the end of the schedule.
 * @throws {WorkloadError} when the content of a file is invalid or a search has a mix of several
 * phases, and whatever `open` throws.
 */
export function resolvePlannedLoad(
  spec: LoadSpec,
  open: OpenFile,
  options: PlanOptions = {},
): PlannedLoad {
  const workload = resolveWorkload(spec.workload)
  const arrivals = resolveArrivals(spec.arrivals)
  if (spec.search) refusePhases(workload)
  if (workload.profile === 'module') {
    const module = { ...readUserModule(workload.file ?? '', open), arrivals }
    return { workload: { ...workload, module }, arrivals }
  }
  if (workload.profile === 'signed') {
    const signed = readWholeText(workload.file ?? '', open)
    return { workload: { ...workload, signed }, arrivals }
  }
  const code = workload.accountPlacement ? readPlacement(workload.accountPlacement, open) : null
  refuseUnusedOptions(workload, code)
  const { shards } = options
  if (workload.profile === 'replay')
    return refuseSharedMoves(spec, planReplay(spec, code, open, options))
  if (code === null || shards === undefined) return { workload, arrivals }
  return refuseSharedMoves(spec, placeSynthetic(spec, code, shards))
}

/**
 * Rejects account moves in a load of several generators. They do not talk to each other, so none
 * would learn when another's move is confirmed.
 */
function refuseSharedMoves({ generators = 1 }: LoadSpec, load: PlannedLoad): PlannedLoad {
  if (generators === 1 || !hasAccountMoves(load.workload.replay)) return load
  const expected = '1 for a load that moves accounts'
  throw new WorkloadError([{ path: 'spec.generators', expected, got: String(generators) }])
}

function placeSynthetic(spec: LoadSpec, code: PlacementCode, shards: number): PlannedLoad {
  const workload = resolveWorkload(spec.workload)
  const { seed, options = {}, epoch = epochField.fallback } = workload
  const count = spec.search
    ? Math.min(
        SYNTHETIC_SEARCH.transfers,
        SYNTHETIC_SEARCH.seconds * (spec.search.rateMax ?? Infinity),
      )
    : Math.min(REPLAY_ROWS_MAX, computeArrivalCountMax(resolveArrivals(spec.arrivals)))
  const settings = resolveFieldSettings(syntheticEthereum.fields, workload)
  const trace = drawSyntheticTrace(settings, seed, { earlier: SYNTHETIC_TRAINING, sent: count })
  const learned = { first: 0, end: SYNTHETIC_TRAINING }
  const sent = { first: learned.end, end: learned.end + count }
  const task = { trace, learned, sent, shards, seed, options, epoch, trainedOn: 'earlier' as const }
  const { transfers, placement } = placeAccounts(code, task)
  return buildReplayLoad(spec, { ...transfers, timesMs: null, shardMax: null }, placement)
}

function refusePhases({ phases = [] }: Workload): void {
  if (phases.length <= 1) return
  const expected = 'one phase in a search, since every trial would begin with the first'
  throw new WorkloadError([{ path: 'spec.workload.phases', expected, got: String(phases.length) }])
}

/**
 * Rejects workload options that the account placement's code does not mention. The placement `hash`
 * takes any, so that it can be the baseline of a placement that has some.
 */
function refuseUnusedOptions({ options = {} }: Workload, code: PlacementCode | null): void {
  const words = new Set(code?.text.match(/[\w$]+/g))
  const unused = Object.keys(options).filter((name) => !words.has(name))
  if (unused.length === 0 || code?.file === 'hash') return
  const expected = code ? `only options that ${code.file} uses` : 'none without accountPlacement'
  throw new WorkloadError([{ path: 'spec.workload.options', expected, got: unused.join(', ') }])
}

/**
 * Reads a replay's trace and places its accounts. With a placement that learns from earlier
 * transfers, the whole trace is read, so that neither its training nor the first sent transfer
 * depends on the schedule.
 */
function planReplay(
  spec: LoadSpec,
  code: PlacementCode | null,
  open: OpenFile,
  { shards, traces = new Map<string, Trace>() }: PlanOptions,
): PlannedLoad {
  const workload = resolveWorkload(spec.workload)
  const { files = [], rows = 0, seed, trainOn = 'sent', options = {} } = workload
  const arrivals = resolveArrivals(spec.arrivals)
  const rowsMax = rows > 0 ? rows : REPLAY_ROWS_MAX
  const all = { transfersMax: rowsMax, timed: { transfersMax: rowsMax, forMs: Number.MAX_VALUE } }
  const scheduled = {
    transfersMax: rows > 0 ? rows : Math.min(rowsMax, computeArrivalCountMax(arrivals)),
    timed: { transfersMax: rowsMax, forMs: scheduleMs(arrivals) },
  }
  const limits = spec.search ? all : scheduled
  const isSplit = code !== null && trainOn !== 'sent'
  const request = { files, hasOwnShards: code === null, ...(isSplit ? all : limits) }
  const key = JSON.stringify(request)
  const trace = traces.get(key) ?? readTrace(request, open)
  traces.set(key, trace)
  const first = isSplit ? Math.floor((percentToShare(trainOn) * trace.pairs.length) / 2) : 0
  const sent = { first, end: findReplayEndIndex(trace, first, limits) }
  if (code === null || shards === undefined)
    return buildReplayLoad(
      spec,
      createReplay(trace, first, placeAccountsAsRecorded(trace, sent, seed)),
    )
  const { transfers, placement } = placeAccounts(code, {
    trace,
    learned: isSplit ? { first: 0, end: first } : sent,
    sent,
    shards,
    seed,
    options,
    epoch: workload.epoch ?? epochField.fallback,
    trainedOn: isSplit ? 'earlier' : 'sent',
  })
  return buildReplayLoad(spec, createReplay(trace, first, transfers), placement)
}

/** Combines a spec with a parsed replay, whose send times, if it has any, replace the schedule. */
export function buildReplayLoad(
  spec: LoadSpec,
  replay: Replay,
  placement?: PlacedAccounts,
): PlannedLoad {
  const { timesMs } = replay
  return {
    workload: { ...resolveWorkload(spec.workload), replay, ...(placement && { placement }) },
    arrivals:
      timesMs === null
        ? resolveArrivals(spec.arrivals)
        : { process: 'recorded', schedule: [], timesMs },
  }
}

/** Computes a SHA-256 of all content that a workload took from files, whatever their names. */
export function hashWorkloadFiles({ module, signed, replay, placement }: Workload): string {
  const columns = [replay?.pairs, replay?.homes, replay?.timesMs, replay?.moves]
  const parts = [module?.text, signed, placement?.facts.sha256, ...columns]
  return hash('sha256', parts.map((part) => hash('sha256', part ?? '')).join())
}

/** The facts of a testnet that decide which workloads it can take. */
export interface WorkloadPlace extends AccountSpace {
  /** Whether the testnet has Ethereum chains; false if left out. */
  readonly hasEvm?: boolean
}

/** Checks a workload's profile, and its replay or JavaScript file, against a testnet. */
export function findWorkloadMismatches(
  workload: Workload,
  space: WorkloadPlace,
): readonly LoadProblem[] {
  const { profile, replay, module, placement, options = {} } = workload
  if (isEvmWorkload(workload) && space.hasEvm !== true) {
    const expected = `Ethereum chains (--evm) for the profile ${profile}`
    return [{ path: 'spec.genesis.evm', expected, got: 'none', suggested: '{}' }]
  }
  if (usesCells(workload) && space.hasEvm === true) {
    const expected =
      'a profile without put, compareAndSet and get, which a testnet with Ethereum chains refuses because they could overwrite the state of contracts'
    return [{ path: 'spec.workload.profile', expected, got: profile, suggested: 'payments' }]
  }
  if (placement !== undefined && placement.shards !== space.shards) {
    const expected = `a placement for the ${space.shards} shards that take load`
    return [{ path: placement.facts.name, expected, got: `one for ${placement.shards}` }]
  }
  if (module !== undefined) return findModuleProblems(options, { ...workload, space }, space.hasEvm)
  return replay === undefined ? [] : findReplayProblems(replay, space)
}
