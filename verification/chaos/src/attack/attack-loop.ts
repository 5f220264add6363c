import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { HalfCore } from './half-core.ts'

/** What an attacker says of itself. */
export interface AttackReport {
  /** Processor time over time, while it attacked. */
  readonly cores: number
  /** How often it did each thing. */
  readonly done: Readonly<Record<string, number>>
}

/** One thing that an attacker does over and over. Returns how often it did it this time. */
export type AttackAction = () => number

const POLL_EVERY_MS = 50
const REPORT_EVERY_MS = 500

/** An attacker attacks as long as this file lies in its folder. */
export function triggerFileOf(folder: string): string {
  return join(folder, 'attack.json')
}

function reportFileOf(folder: string): string {
  return join(folder, 'attack-report.json')
}

/** What the attacker of a folder said last; null before it began. */
export function reportOf(folder: string): AttackReport | null {
  const file = reportFileOf(folder)
  // Written by `runAttackLoop` alone.
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as AttackReport) : null
}

/**
 * Waits for the order, then does all actions by turns, on half a core, until the order is taken
 * away.
 */
export async function runAttackLoop(
  folder: string,
  prepare: (order: string) => Promise<ReadonlyMap<string, AttackAction>>,
): Promise<void> {
  const triggerFile = triggerFileOf(folder)
  while (!existsSync(triggerFile)) await delay(POLL_EVERY_MS)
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

/** In one move, so that nobody reads a half. */
function report(folder: string, said: AttackReport): void {
  const file = reportFileOf(folder)
  writeFileSync(`${file}.new`, JSON.stringify(said))
  renameSync(`${file}.new`, file)
}
