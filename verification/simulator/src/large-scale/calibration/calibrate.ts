import {
  COSTS,
  describePlan,
  FACTORS,
  type LargeScalePlan,
  lineOf,
  upkeepMsOf,
} from '@shardnet/large-scale/parts'
import { InputError } from '@shardnet/node/config'
import { SIGNATURE_THREAD } from '@shardnet/node/bench'
import { percentOf } from '../compare.ts'
import { createRealNetwork } from './real-keys.ts'
import { record, type Recording } from './record.ts'
import { replay, type Replayed, runningMsOf } from './replay.ts'

type Group = keyof typeof FACTORS

/** Milliseconds of CPU time a second, of one member. */
interface Compared {
  readonly simulated: number
  readonly replayed: number
}

/** The result of `--calibrate`, as `--json` writes it. */
export interface Calibration extends Omit<Replayed, 'threads'> {
  readonly format: 'shardnet-calibration/1'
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
export const GROUP_NAMES: Record<Group, string> = {
  events: 'steps, frames and log writes',
  wakeUps: 'wake-ups and all else',
  upkeep: 'timers and pings',
  validators: "validators' signatures",
  clients: "clients' signatures",
}

/**
 * Records one member of a simulation with real signatures, replays its inputs into a real
 * validator, and compares their CPU time after the warm-up. Linux only.
 * @throws InputError as `record` does, or on another system.
 */
export async function calibrate(
  plan: LargeScalePlan,
  log: (line: string) => void,
): Promise<Calibration> {
  if (process.platform !== 'linux')
    throw new InputError([`--calibrate: expected Linux, got ${process.platform}`])
  for (const line of describePlan(plan)) log(line)
  const progress = (text: string) => process.stderr.write(`${text}\n`)
  progress('making real keys')
  const network = createRealNetwork(plan)
  progress('recording a member')
  const recording = record(plan, network)
  progress(`replaying ${recording.frames.length.toLocaleString('en')} frames`)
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
    upkeep: atFactor('upkeep', did.silentMs / upkeepMsOf(did.connections)),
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
    format: 'shardnet-calibration/1',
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
      value: `${both(all)} (${percentOf(all.simulated / all.replayed - 1)})`,
    },
    ...parts,
    {
      name: 'threads',
      value: Object.entries(threads)
        .map(([kind, ms]) => `${kind} ${ms.toFixed(1)}`)
        .join(', '),
    },
  ].map(lineOf)
}
