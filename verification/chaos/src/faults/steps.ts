import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import type { LocalTestnet } from '@shardnet/cli/testing'
import { expectedExitOf, EXIT_MESSAGES } from '../testnet/expected-exits.ts'
import { killAll, killOne, killProposer } from './kill-steps.ts'
import { flipInTheMiddle, keepLog, restoreLog, tearTail, truncateTail } from './log-damage.ts'
import {
  type StepRunner,
  selectorOf,
  type StepOutcome,
  type StepContext,
  victimOf,
} from './step.ts'
import { stateOfProcess } from '../testnet/process-state.ts'
import type { FaultClass, Step } from './schedule.ts'
import { readMetric, shapedFrames, untilInSync } from '../testnet/probes.ts'
import { type FaultRequest, faultStatus, keepDown, putFault } from '../testnet/inject.ts'
import { LogSince } from '../testnet/log-since.ts'

/** A validator did not react to a damaged log or a failing disk as specified. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation'
}

const PRESSURE_METRIC = 'shardnet_log_disk_pressure'
const EXHAUSTED = 3
const SMALL_DISK_BYTES = 512 * 1_048_576

/**
 * Runs one step until its victim is in sync again.
 * @throws {InvariantViolation} if the victim reacts wrongly.
 * @throws {StuckError} if it does not recover.
 */
export async function runStep(step: Step, tools: StepContext): Promise<StepOutcome> {
  const order = expectedExitOf(step)
  const release = order === null ? null : tools.exits.expect(order)
  try {
    return await runners[step.fault](step, tools)
  } finally {
    release?.()
  }
}

/** Every action of the `Fault` kind, plus the faults that need access to local disks and logs. */
const runners: Readonly<Record<FaultClass | FaultRequest['action'], StepRunner>> = {
  kill: killOne,
  killProposer,
  killAll,
  pause,
  partition: (step, tools) => onLinks(step, tools, { action: 'partition' }),
  delay: (step, tools) => {
    const latency = `${20 + Math.round(step.draws[0] * 280)}ms`
    const jitter = `${1 + Math.round(step.draws[1] * 100)}ms`
    return onLinks(step, tools, { action: 'delay', latency, jitter })
  },
  loss: (step, tools) => {
    const share = `${(1 + step.draws[0] * 39).toFixed(1)}%`
    return onLinks(step, tools, { action: 'loss', share })
  },
  bandwidth: (step, tools) => {
    const bytesPerSecond = String(300 + Math.round(step.draws[0] * 4_000))
    return onLinks(step, tools, { action: 'bandwidth', bytesPerSecond })
  },
  tearTail: (step, tools) =>
    onLog(step, tools, (dataDirectory) => tearTail(dataDirectory, step.draws[0])),
  truncateTail: (step, tools) =>
    onLog(step, tools, (dataDirectory) => truncateTail(dataDirectory, step.draws[0])),
  corruptMiddle,
  fillDisk,
  failSync,
}

async function pause(step: Step, { testnet }: StepContext): Promise<StepOutcome> {
  const seat = victimOf(step)
  const { pid } = await testnet.validator(seat)
  const { id } = await putFault(testnet, {
    action: 'pause',
    for: `${step.lengthMs}ms`,
    selector: selectorOf(seat),
  })
  const stoppedAtMs: number[] = []
  await testnet.until('the pause is over', async () => {
    // Ask the operating system: that the supervisor sent a signal does not prove its effect.
    if (pid !== null && stateOfProcess(pid) === 'stopped') stoppedAtMs.push(performance.now())
    return (await faultStatus(testnet, id)).endedAtMs !== null
  })
  const startedMs = performance.now()
  await untilInSync(testnet, seat)
  const stoodMs = Math.round((stoppedAtMs.at(-1) ?? 0) - (stoppedAtMs[0] ?? 0))
  return {
    victims: [seat],
    hasFired: stoppedAtMs.length > 0,
    seen: `seen stopped ${stoppedAtMs.length} times within ${stoodMs} of ${step.lengthMs} ms`,
    inSyncMs: performance.now() - startedMs,
  }
}

async function onLinks(
  step: Step,
  { testnet }: StepContext,
  fault: FaultRequest,
): Promise<StepOutcome> {
  const seat = victimOf(step)
  const framesBefore = await shapedFrames(testnet, seat)
  const { id } = await putFault(testnet, {
    ...fault,
    for: `${step.lengthMs}ms`,
    selector: selectorOf(seat),
  })
  await testnet.until(
    'the fault is over',
    async () => (await faultStatus(testnet, id)).endedAtMs !== null,
  )
  const startedMs = performance.now()
  await untilInSync(testnet, seat)
  const frames = (await shapedFrames(testnet, seat)) - framesBefore
  return {
    victims: [seat],
    hasFired: frames > 0,
    seen: `${frames} frames shaped`,
    inSyncMs: performance.now() - startedMs,
  }
}

/**
 * Damage at the end of a log: the validator has to drop exactly what is no whole group, and to go
 * on.
 */
async function onLog(
  step: Step,
  { testnet }: StepContext,
  damage: (dataDirectory: string) => number,
): Promise<StepOutcome> {
  const seat = victimOf(step)
  const { dataDirectory, logFile } = await testnet.validator(seat)
  const release = await keepDown(testnet, seat)
  const log = new LogSince(logFile)
  const bytes = damage(dataDirectory)
  const startedMs = performance.now()
  await release()
  await untilInSync(testnet, seat)
  const inSyncMs = performance.now() - startedMs
  const reported = /"bytes":(\d+),"msg":"dropped a cut-off write/.exec(log.text())
  if (Number(reported?.[1]) !== bytes) {
    const said = reported === null ? 'dropped nothing' : `dropped ${reported[1]} bytes`
    throw new InvariantViolation(`${seatName(seat)}: ${bytes} bytes were cut off, it ${said}`)
  }
  return { victims: [seat], hasFired: true, seen: `${bytes} bytes dropped`, inSyncMs }
}

/**
 * Damage in the middle: the validator has to refuse to run, and to say why. Then its log is put
 * back from a copy.
 */
async function corruptMiddle(step: Step, { testnet, copies }: StepContext): Promise<StepOutcome> {
  const seat = victimOf(step)
  const { dataDirectory } = await testnet.validator(seat)
  const release = await keepDown(testnet, seat)
  const copy = join(copies, `${seat.shard}-${seat.validator}`)
  keepLog(dataDirectory, copy)
  const at = flipInTheMiddle(dataDirectory, step.draws)
  await expectExit(testnet, seat, release, EXIT_MESSAGES.corruptMiddle)
  const releaseRestored = await keepDown(testnet, seat)
  restoreLog(dataDirectory, copy)
  const startedMs = performance.now()
  await releaseRestored()
  await untilInSync(testnet, seat)
  return {
    victims: [seat],
    hasFired: true,
    seen: `refused to start on a flipped bit at byte ${at}`,
    inSyncMs: performance.now() - startedMs,
  }
}

async function fillDisk(step: Step, { testnet, disks }: StepContext): Promise<StepOutcome> {
  const seat = victimOf(step)
  if (disks === null) return { victims: [], hasFired: false, seen: 'no disk of its own here' }
  const { dataDirectory } = await testnet.validator(seat)
  const release = await keepDown(testnet, seat)
  disks.mount(dataDirectory, SMALL_DISK_BYTES)
  await release()
  await untilInSync(testnet, seat)
  const { restarts, httpAddress } = await testnet.validator(seat)
  disks.fill(dataDirectory)
  // A write fails, unless the validator notices first and pauses.
  let seen = 'paused on a full disk'
  try {
    await testnet.until(`${seatName(seat)} ends or pauses`, async () => {
      const now = await testnet.validator(seat)
      if (now.restarts === restarts)
        return (await readMetric(httpAddress, PRESSURE_METRIC)) === EXHAUSTED
      mustHaveEndedWith(seat, now.lastEnd, EXIT_MESSAGES.fillDisk)
      seen = 'stopped on a full disk'
      return true
    })
  } finally {
    disks.clear(dataDirectory)
  }
  const startedMs = performance.now()
  await untilInSync(testnet, seat)
  const inSyncMs = performance.now() - startedMs
  return {
    victims: [seat],
    hasFired: true,
    seen,
    inSyncMs,
  }
}

async function failSync(step: Step, { testnet }: StepContext): Promise<StepOutcome> {
  const seat = victimOf(step)
  const { dataDirectory } = await testnet.validator(seat)
  const order = join(dirname(dataDirectory), 'fail-sync')
  try {
    const fail = async () => writeFileSync(order, '')
    await expectExit(testnet, seat, fail, EXIT_MESSAGES.failSync)
  } finally {
    if (existsSync(order)) rmSync(order)
  }
  const startedMs = performance.now()
  await untilInSync(testnet, seat)
  const inSyncMs = performance.now() - startedMs
  return { victims: [seat], hasFired: true, seen: 'stopped on a failed fsync', inSyncMs }
}

/** Runs `cause`, and waits until the validator exits with the expected message. */
async function expectExit(
  testnet: LocalTestnet,
  seat: Seat,
  cause: () => Promise<void>,
  exitMessage: RegExp,
): Promise<void> {
  const { restarts } = await testnet.validator(seat)
  await cause()
  let last: string | null = null
  await testnet.until(`${seatName(seat)} ends by itself`, async () => {
    const now = await testnet.validator(seat)
    last = now.lastEnd
    return now.restarts > restarts
  })
  mustHaveEndedWith(seat, last, exitMessage)
}

function mustHaveEndedWith(seat: Seat, last: string | null, exitMessage: RegExp): void {
  if (!exitMessage.test(last ?? ''))
    throw new InvariantViolation(
      `${seatName(seat)} ended with ${JSON.stringify(last)}, not ${exitMessage}`,
    )
}
