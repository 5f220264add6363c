import { monitorEventLoopDelay } from 'node:perf_hooks'
import { cpuWaitShare, readCpuWaitMs } from './cpu-wait.ts'
import type { NodeCatalogue } from './catalogue.ts'
import type { Metrics } from './create-metrics.ts'

const EVENT_LOOP_RESOLUTION_MS = 20

/**
 * The processor time and memory attributed to one validator: all of its process's, or in the dense
 * mode an equal share.
 */
export interface ProcessUse {
  /** The number of validators that run in the process. */
  validators(): number
  cpuSeconds(): { readonly user: number; readonly system: number }
  /** The memory in use, in bytes. */
  memory(): Pick<NodeJS.MemoryUsage, 'rss' | 'heapUsed' | 'external'>
}

export const wholeProcess: ProcessUse = {
  validators: () => 1,
  cpuSeconds: () => {
    const { user, system } = process.cpuUsage()
    return { user: user / 1e6, system: system / 1e6 }
  },
  memory: () => process.memoryUsage(),
}

/**
 * Updates the process metrics at every scrape. Returns a function that switches the event-loop
 * probe on or off. The probe is on at first, and wakes the process 50 times a second.
 */
export function trackProcessMetrics(
  { handles, onScrape }: Metrics<NodeCatalogue>,
  use = wholeProcess,
): (isOn: boolean) => void {
  const delay = monitorEventLoopDelay({ resolution: EVENT_LOOP_RESOLUTION_MS })
  const delaySeconds = () => (Number.isFinite(delay.mean) ? delay.percentile(99) / 1e9 : 0)
  let earlierSeconds = 0
  delay.enable()
  handles.cpuWait.set(cpuWaitShare())
  // Not the start of the process: after a join the validator and its counters begin anew in it.
  handles.startTimeSeconds.set(Date.now() / 1000)
  onScrape(() => {
    handles.processValidators.set(use.validators())
    const { user, system } = use.cpuSeconds()
    handles.cpuSeconds.total(user, { mode: 'user' })
    handles.cpuSeconds.total(system, { mode: 'system' })
    handles.cpuWait.set(cpuWaitShare())
    handles.cpuWaitSeconds.total(readCpuWaitMs() / 1000)
    const memory = use.memory()
    handles.residentBytes.set(memory.rss)
    handles.heapBytes.set(memory.heapUsed)
    handles.externalBytes.set(memory.external)
    handles.eventLoopDelaySeconds.set(Math.max(earlierSeconds, delaySeconds()))
    earlierSeconds = 0
    delay.reset()
  })
  return (isOn) => {
    if (isOn) return void delay.enable()
    delay.disable()
    // Without a reset the probe would take the time that it was off for a delay.
    earlierSeconds = Math.max(earlierSeconds, delaySeconds())
    delay.reset()
  }
}
