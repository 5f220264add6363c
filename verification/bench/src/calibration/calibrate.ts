/**
 * The bench `calibration` compares the CPU time that the large-scale model charges a member with
 * that of a real validator. A committee of hundreds does not fit on one machine as processes. So
 * `record.ts` simulates it with real signatures (`real-keys.ts`), and records what one member
 * receives. `replay.ts` then plays the recording to one real validator (`real-validator.ts`), with
 * a connection for each sender (`replay-peer.ts`), and reads the CPU time of its threads.
 *
 * The recording must end before that member's turn to propose, because the real validator would
 * propose another block. This file divides the measured time into the model's groups of costs, and
 * estimates the factors at which model and validator would agree. It does not change the model's
 * `FACTORS`.
 */

import {
  COSTS,
  describePlan,
  FACTORS,
  type LargeScalePlan,
  formatFactLine,
  planLargeScale,
  estimateUpkeepMs,
} from '@shardnet/model/parts'
import { SIGNATURE_THREAD } from '@shardnet/node/bench'
import { mustBeLinux } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { createRealNetwork } from './real-keys.ts'
import { record, type Recording } from './record.ts'
import { replay, type Replayed, runningMsOf } from './replay.ts'

/** From 21 shards on, a member gets as many bundles a second as with 112. */
const REPLAYED = { shards: 21, size: 370, rate: 22_500, wholeShards: 1, warmUpMs: 30_000 }

type Group = keyof typeof FACTORS

/** Milliseconds of CPU time a second, of one member. */
interface Compared {
  readonly simulated: number
  readonly replayed: number
}

/** The model's CPU times beside those of a real validator. */
interface Calibration extends Omit<Replayed, 'threads'> {
  readonly all: Compared
  /** Of the real validator, by the kind of thread. */
  readonly threads: Record<string, number>
  /**
   * `factor` is the value in `FACTORS` at which the two would agree. It is null without such work,
   * or if noise makes `replayed` negative, which for some groups is a difference of measurements.
   */
  readonly groups: Record<Group, Compared & { readonly factor: number | null }>
}

/** The display name of each group of CPU costs that a calibration measures. */
const GROUP_NAMES: Record<Group, string> = {
  events: 'steps, frames and log writes',
  wakeUps: 'wake-ups and all else',
  upkeep: 'timers and pings',
  validators: "validators' signatures",
  clients: "clients' signatures",
}

/** Replays a member of a large committee into a real validator. */
export async function measureCalibration({ log, tables, warn }: BenchContext): Promise<Figures> {
  const { all, groups, blocks, votes, lateMs } = await calibrate(planLargeScale(REPLAYED), log)
  if (votes < blocks || lateMs > 3_000) warn('the real validator did not keep up')
  const parts = Object.entries(groups).map(
    ([name, part]) => [GROUP_NAMES[name as Group], part] as const,
  )
  for (const [work, { simulated, replayed }] of [['all', all] as const, ...parts]) {
    const percent = 100 * (simulated / replayed - 1)
    tables.calibration.push({ work, simulated, replayed, percent })
  }
  return {}
}

/**
 * Records one member of a simulation with real signatures, replays its inputs into a real
 * validator, and compares their CPU time after the warm-up. Linux only.
 * @throws {BenchError} as `record` does, and {InputError} on another system.
 */
export async function calibrate(
  plan: LargeScalePlan,
  log: (line: string) => void,
): Promise<Calibration> {
  mustBeLinux()
  for (const line of describePlan(plan)) log(line)
  log('making real keys')
  const network = createRealNetwork(plan)
  log('recording a member')
  const recording = record(plan, network)
  log(`replaying ${recording.frames.length.toLocaleString('en')} frames`)
  const calibration = calibrationOf(recording, await replay(network, recording))
  for (const line of describeCalibration(calibration)) log(line)
  return calibration
}

/** Four groups are measured by themselves. What they leave unexplained counts for the wake-ups. */
function calibrationOf({ first, last }: Recording, { threads, ...did }: Replayed): Calibration {
  const seconds = (last.atMs - first.atMs) / 1_000
  const charged = (name: Group | 'all') => (last.charged[name] - first.charged[name]) / seconds
  const atFactor = (group: Group, factor: number) => (charged(group) * factor) / FACTORS[group]
  const all = runningMsOf(threads) / seconds
  const measured = {
    events: atFactor('events', did.burstFrameMs / (COSTS.frameMs + COSTS.stepMs)),
    upkeep: atFactor('upkeep', did.silentMs / estimateUpkeepMs(did.connections)),
    validators: (last.signaturesMs - first.signaturesMs) / seconds,
    clients: (threads.get(SIGNATURE_THREAD)?.running ?? 0) / 1_000 / seconds,
  }
  let wakeUps = charged('wakeUps') + all - charged('all')
  for (const [group, ms] of Object.entries(measured)) wakeUps += charged(group as Group) - ms
  const groups = Object.entries({ ...measured, wakeUps }).map(([name, replayed]) => {
    const simulated = charged(name as Group)
    const factor =
      simulated > 0 && replayed > 0 ? (FACTORS[name as Group] * replayed) / simulated : null
    return [name, { simulated, replayed, factor }]
  })
  const byThread = [...threads].map(([kind, { running }]) => [kind, running / 1_000 / seconds])
  return {
    all: { simulated: charged('all'), replayed: all },
    groups: Object.fromEntries(groups),
    threads: Object.fromEntries(byThread),
    ...did,
  }
}

function describeCalibration(calibration: Calibration): string[] {
  const { all, groups, threads, blocks, votes, refusedMessages, lateMs } = calibration
  const both = ({ simulated, replayed }: Compared) =>
    `simulated ${simulated.toFixed(1)}, replayed ${replayed.toFixed(1)}`
  const parts = Object.entries(groups).map(([name, group]) => ({
    name,
    value: `${GROUP_NAMES[name as Group]}: ${both(group)}; factor ${FACTORS[name as Group]}, here ${group.factor?.toFixed(2) ?? 'unknown'}`,
  }))
  return [
    {
      name: 'replay',
      value: `a real validator executed ${blocks} blocks after the warm-up, voted ${votes} times, refused ${refusedMessages} messages, and ended ${Math.round(lateMs)} ms late`,
    },
    {
      name: 'CPU ms/s',
      value: both(all),
    },
    ...parts,
    {
      name: 'threads',
      value: Object.entries(threads)
        .map(([kind, ms]) => `${kind} ${ms.toFixed(1)}`)
        .join(', '),
    },
  ].map(formatFactLine)
}
