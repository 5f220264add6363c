import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { StuckError, until } from '@shardnet/node/until'
import { HalfCore } from './half-core.ts'

/** An attacker's report of its own activity. */
export interface AttackReport {
  /** CPU time divided by elapsed time, during the attack. */
  readonly cores: number
  /** How often it carried out each kind of attack. */
  readonly done: Readonly<Record<string, number>>
}

/** One repeatable kind of attack. Returns how many messages or connections this call produced. */
export type AttackAction = () => number

const POLL_EVERY_MS = 50
const REPORT_EVERY_MS = 500

/** The attack lasts as long as this file exists. */
export function triggerFileOf(folder: string): string {
  return join(folder, 'attack.json')
}

function reportFileOf(folder: string): string {
  return join(folder, 'attack-report.json')
}

/** The attacker's latest report; null before the attack. */
export function reportOf(folder: string): AttackReport | null {
  const file = reportFileOf(folder)
  // Written by `runAttackLoop` alone.
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as AttackReport) : null
}

/** The kinds of attack that the attacker has not carried out yet. */
export function untriedOf({ done }: AttackReport): readonly string[] {
  return Object.keys(done).filter((name) => done[name] === 0)
}

/**
 * Resolves when the attacker has tried every kind of attack, or after `waitMsMax`. A Byzantine
 * validator forges one proposal per view that it leads, and once its peers have skipped two of
 * those views they wait for it ever more rarely. So no fixed time is enough on every machine.
 */
export async function untilAllTried(
  folder: string,
  waitMsMax: number,
  signal: AbortSignal,
): Promise<void> {
  const hasTriedAll = () => {
    const latest = reportOf(folder)
    return latest !== null && untriedOf(latest).length === 0
  }
  const options = { withinMs: waitMsMax, everyMs: POLL_EVERY_MS, signal }
  await until('every kind of attack', hasTriedAll, options).catch((error: unknown) => {
    if (!(error instanceof StuckError)) throw error
  })
}

/**
 * Waits for the trigger file, then runs all actions round-robin on half a core until the file is
 * removed.
 */
export async function runAttackLoop(
  folder: string,
  prepare: (order: string) => Promise<ReadonlyMap<string, AttackAction>>,
): Promise<void> {
  const triggerFile = triggerFileOf(folder)
  await until('the trigger', () => existsSync(triggerFile), {
    withinMs: Infinity,
    everyMs: POLL_EVERY_MS,
  })
  const actions = await prepare(readFileSync(triggerFile, 'utf8'))
  const half = new HalfCore()
  const done = new Map([...actions.keys()].map((name) => [name, 0]))
  let reportedMs = 0
  while (existsSync(triggerFile)) {
    for (const [name, action] of actions) {
      done.set(name, (done.get(name) ?? 0) + action())
      half.rest()
    }
    if (performance.now() - reportedMs >= REPORT_EVERY_MS) {
      report(folder, { cores: half.cores, done: Object.fromEntries(done) })
      reportedMs = performance.now()
    }
    await delay(1)
  }
}

/** Writes atomically, so that no reader sees a partial report. */
function report(folder: string, said: AttackReport): void {
  const file = reportFileOf(folder)
  writeFileSync(`${file}.new`, JSON.stringify(said))
  renameSync(`${file}.new`, file)
}
