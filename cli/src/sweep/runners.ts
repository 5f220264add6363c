/** The runners of a sweep: local, simulated and in a cluster. Each imports only what it needs. */

import type { LoadResult } from '@shardnet/load-generator'
import type { RunDocuments } from '@shardnet/operator/api'
import type { ClusterFlags } from '../arguments/cluster-flags.ts'
import { localPlace } from '../process/place.ts'
import { versionFacts } from '../backends/facts.ts'
import type { RunView } from '../view/run-view.ts'
import { trialText } from '../view/search-text.ts'
import type { PlannedRun } from './plan.ts'
import type { SweepMode } from './sweep.ts'

/** The command line, display and abort signal that a runner gets for each run. */
export interface RunContext {
  /** The command line to record in the run's result. */
  readonly command: string
  readonly view: RunView
  /** The signal that the first Ctrl-C aborts. */
  readonly signal: AbortSignal
}

/** Makes the runs of a sweep, each on a new testnet. */
export interface Runner {
  /** Checks a point's documents, and throws a bad-input error if this runner cannot run them. */
  readonly check: (documents: RunDocuments) => void
  /** Submits the runs to the cluster as a dry run, and throws if it refuses one. */
  tryOut?(runs: readonly PlannedRun[]): Promise<void>
  /** Says where the runs take place, such as "on this machine, in mode dense". */
  place(runs: readonly PlannedRun[]): string
  /** Makes one run, and throws if it fails without a result. After Ctrl-C it may return null. */
  run(run: PlannedRun, context: RunContext): Promise<LoadResult | null>
  /** Handles a second Ctrl-C. Without it, the process exits at once. */
  readonly onSecondInterrupt?: () => void
}

/** Loads the runner of a mode. @throws {AccessError} for a cluster without a usable kubeconfig. */
export async function createRunner(mode: SweepMode, flags: ClusterFlags): Promise<Runner> {
  if (mode === 'cluster') return (await import('./cluster-runner.ts')).createClusterRunner(flags)
  return mode === 'simulated' ? createSimulatedRunner() : createLocalRunner()
}

async function createSimulatedRunner(): Promise<Runner> {
  const { planOfDocuments, simulate } = await import('@shardnet/large-scale')
  return {
    check: (documents) => void planOfDocuments(documents),
    place: () => 'in the simulator, with a modelled t3.micro for each validator',
    run: ({ documents, search }, { command, view, signal }) =>
      simulate(documents, {
        command,
        facts: versionFacts(),
        search,
        signal,
        onTrial: (trial) => view.say(trialText(trial)),
        onProgress: (nowMs) => view.flash(`${(nowMs / 1_000).toFixed(0)} s simulated`),
      }),
  }
}

async function createLocalRunner(): Promise<Runner> {
  const { commandsFor, takeDown } = await import('@shardnet/operator/local')
  const { startRun } = await import('../backends/start-run.ts')
  return {
    check: () => undefined,
    place: (runs) =>
      `on this machine, in mode ${[...new Set(runs.map(({ localMode }) => localMode))].join(' and ')}`,
    // The run in progress kills its validators first, and then exits.
    onSecondInterrupt: () => undefined,
    async run({ documents: { testnet, loadTest }, search, localMode, id }, { command, view }) {
      // Each run's testnet has its own name, so that later runs keep the files of a failed one.
      const name = `sweep-${id}`
      const metadata = { ...testnet.metadata, name }
      const finished = await startRun({
        documents: { testnet: { ...testnet, metadata }, loadTest },
        search: search && { request: search, onTrial: (trial) => view.say(trialText(trial)) },
        isNamed: true,
        mode: localMode,
        startMs: performance.now(),
        command,
        view: { ...view, say: () => undefined, phase: view.flash, close: () => undefined },
      })
      const result = finished?.result ?? null
      const { removeData } = commandsFor(name)
      if (result === null || result.safety.kind === 'passed')
        await takeDown(localPlace(), name, true)
      else view.say(`The testnet's data stays. To remove it: ${removeData}`)
      return result
    },
  }
}
