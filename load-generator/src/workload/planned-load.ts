import type { LoadProblem } from '../common/network.ts'
import {
  type Arrivals,
  arrivalsOf,
  type ArrivalsSpec,
  countMaxOf,
  scheduleMs,
} from './arrivals/arrivals.ts'
import { problemsOfModule, readModule } from './profiles/module.ts'
import type { AccountSpace, Replay } from './api/profile.ts'
import { problemsOfReplay, REPLAY_ROWS_MAX } from './profiles/replay.ts'
import { readReplay } from './replay/read-replay.ts'
import type { OpenFile } from './replay/transfer-reader.ts'
import {
  isEvmWorkload,
  usesCells,
  type Workload,
  workloadOf,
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
}

/**
 * Converts the workload and arrivals of a LoadTest, and reads the files that the workload names. A
 * replay with recorded send times is cut off at the end of the schedule.
 * @throws {WorkloadError} when the content of a file is invalid, and whatever `open` throws.
 */
export function plannedLoadOf(spec: LoadSpec, open: OpenFile): PlannedLoad {
  const workload = workloadOf(spec.workload)
  const arrivals = arrivalsOf(spec.arrivals)
  if (workload.profile === 'module') {
    const module = { ...readModule(workload.file ?? '', open), arrivals }
    return { workload: { ...workload, module }, arrivals }
  }
  if (workload.profile === 'signed') {
    const signed = Buffer.concat([...open(workload.file ?? '')]).toString()
    return { workload: { ...workload, signed }, arrivals }
  }
  if (workload.profile !== 'replay') return { workload, arrivals }
  const { files = [], rows = 0, seed } = workload
  const transfersMax = rows > 0 ? rows : Math.min(REPLAY_ROWS_MAX, countMaxOf(arrivals))
  const timed = { transfersMax: rows > 0 ? rows : REPLAY_ROWS_MAX, forMs: scheduleMs(arrivals) }
  return replayedLoadOf(spec, readReplay({ files, seed, transfersMax, timed }, open))
}

/** Combines a spec with a parsed replay, whose send times, if it has any, replace the schedule. */
export function replayedLoadOf(spec: LoadSpec, replay: Replay): PlannedLoad {
  const { timesMs } = replay
  return {
    workload: { ...workloadOf(spec.workload), replay },
    arrivals:
      timesMs === null ? arrivalsOf(spec.arrivals) : { process: 'recorded', schedule: [], timesMs },
  }
}

/** The facts of a testnet that decide which workloads it can take. */
export interface WorkloadPlace extends AccountSpace {
  /** Whether it has Ethereum chains; false if left out. */
  readonly hasEvm?: boolean
}

/** Checks a workload's profile, and its replay or JavaScript file, against a testnet. */
export function problemsOfWorkload(
  workload: Workload,
  space: WorkloadPlace,
): readonly LoadProblem[] {
  const { profile, replay, module, options = {} } = workload
  if (isEvmWorkload(workload) && space.hasEvm !== true) {
    const expected = `Ethereum chains (--evm) for the profile ${profile}`
    return [{ path: 'spec.genesis.evm', expected, got: 'none', suggested: '{}' }]
  }
  if (usesCells(workload) && space.hasEvm === true) {
    const expected =
      'a profile without put, compareAndSet and get, which a testnet with Ethereum chains refuses because they could overwrite the state of contracts'
    return [{ path: 'spec.workload.profile', expected, got: profile, suggested: 'payments' }]
  }
  if (module !== undefined) return problemsOfModule(options, { ...workload, space })
  return replay === undefined ? [] : problemsOfReplay(replay, space)
}
