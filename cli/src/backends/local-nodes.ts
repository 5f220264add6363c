import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import type { FaultPlan } from '@shardnet/operator/api'
import { listPlannedFaultEvents } from '@shardnet/operator/plan'
import type { EndedLoad, ProgramHost } from '@shardnet/operator/program'
import type { ProgramNodes } from '@shardnet/operator/program-run'
import { buildTimelineFault, rebaseFaultTimes } from './run-watch.ts'
import type { ScriptLogs } from './script-logs.ts'

/** A program's validators on this machine, and the faults that its load plans. */
interface LocalNetwork {
  readonly host: ProgramHost
  readonly urls: readonly string[]
  readonly logs: ScriptLogs
  readonly isIsolated: boolean
  readonly faults: readonly FaultPlan[]
}

/** Gives a run the validators of a host process, which also injects the faults. */
export function createLocalNodes({ host, urls, logs, isIsolated, faults }: LocalNetwork) {
  let injected: EndedLoad['faults'] = []
  const nodes: ProgramNodes = {
    urls,
    restarts: false,
    listRuns: async () => (await host.call('state')).runs,
    listHeard: async () => (isIsolated ? (await host.call('state')).heard : null),
    upgrade: (validator, env) => host.call('upgrade', { validator, env }),
    cut: (validator, isCut) => host.call('cut', { validator, isCut }),
    beginLoad: (elapsedMs) => host.call('beginLoad', rebaseFaultTimes(faults, elapsedMs)),
    async endLoad(measured) {
      const ended = await host.call('endLoad', measured)
      injected = ended.faults
      return ended
    },
    check: async (endpoints) => ({
      end: await host.call('check', endpoints),
      log: logs.open('check'),
    }),
    shutDown: () => host.call('shutDown'),
    listDeviations: () => [],
    countLogBytes: (validator) => logs.countBytes(`validator-${validator}`),
    openLog: async (name) => ({ file: logs.open(`validator-${name}`) }),
  }
  const listFaultEvents = (figures: LoadFigures): readonly TestnetEvent[] => {
    const planned = injected.length === 0 && figures.interrupted ? [] : faults
    const courses = injected.map((status) => buildTimelineFault(status, []).course)
    return listPlannedFaultEvents(planned, courses, figures)
  }
  return { nodes, listFaultEvents }
}
