/**
 * A backend is a place where testnets run: this machine, a Kubernetes cluster, or the performance
 * model. The commands, sweeps and the library create, load and stop testnets only through this
 * interface. `open-backend.ts` chooses the form, and `run.ts` puts the steps together.
 *
 * Every form takes the same documents and returns the same result, with its safety check and its
 * verdict. What a form cannot do, it refuses in `check`, before anything starts.
 */

import type { LoadResult } from '@shardnet/load-generator'
import type { RunPrices } from '@shardnet/load-generator/cost'
import type { LoadTest, Testnet } from '@shardnet/operator/api'
import type { LaunchOptions, Mode } from '@shardnet/operator/local'
import type { readChain } from '../arguments/chain-input.ts'
import type { RunView } from '../view/run-view.ts'

/** A testnet to create. Only this machine uses `mode`, `listen` and `origin`. */
export interface Launch extends Omit<LaunchOptions, 'document'> {
  readonly testnet: Testnet
  /** Whether the backend may add a suffix to a name that is taken. A cluster always does. */
  readonly mayRename?: boolean
  /** The only load that the testnet will take, if it is created for one. */
  readonly load?: Load
}

/** A load on the testnet that its LoadTest names, or on what `targets` or `chain` describe. */
export interface Load {
  readonly loadTest: LoadTest
  readonly prices?: RunPrices | undefined
  /** Addresses of a testnet that runs anywhere. */
  readonly targets?: readonly string[] | undefined
  /** A chain that is not shardnet's, with the endpoints and keys that this machine has for it. */
  readonly chain?: ReturnType<typeof readChain>
  /** Whether a search on a chain begins at `search.rateMin` even if that is the field's default. */
  readonly hasFirstRate?: boolean
}

/** A load on a testnet that is created for it. */
export interface Run extends Launch {
  readonly load: Load
}

/** Where a backend reports progress, and what interrupts it. */
export interface RunContext {
  /** The command line that the result records. */
  readonly command: string
  readonly view: RunView
  /** Gets the routine steps of a run, which a sweep leaves out. */
  readonly steps: Pick<RunView, 'say' | 'phase'>
  /** The first Ctrl-C aborts it. */
  readonly signal: AbortSignal
}

/** The files that a stopped testnet leaves on this machine. */
export interface TestnetData {
  readonly name: string
  readonly folder: string
  /** Removes them, and returns the paths that stay because shardnet did not write them. */
  readonly remove: () => Promise<readonly string[]>
}

/** Where the figures of a run come from, as a sweep records it. */
export type BackendKind = 'local' | 'simulated' | 'cluster'

/** The steps of a run in one place. */
export interface Backend {
  readonly kind: BackendKind
  /** Whether validators run in pods, so that fields such as `resources` have an effect. */
  readonly hasPods: boolean
  /** Says where runs in these modes take place, such as "on this machine, in mode dense". */
  place(modes: readonly Mode[]): string
  /** Throws a bad-input error if the documents show that the run cannot be made here. */
  check(run: Run): void
  /** Asks the place itself whether it would take the run, and throws if not. It changes nothing. */
  tryOut?(run: Run): Promise<void>
  /** Creates a testnet, and returns the name that it got without waiting for its validators. */
  create(launch: Launch, context: RunContext): Promise<{ readonly name: string }>
  /**
   * Waits until the testnet takes load, runs the load with its faults or its search, and checks the
   * testnet's safety. After Ctrl-C it returns what was measured, or throws the signal's reason.
   */
  load(load: Load, context: RunContext): Promise<LoadResult>
  /** Ends a testnet, and waits until it has ended. Returns null if nothing of it stays. */
  stop(name: string, context: RunContext): Promise<TestnetData | null>
  /** Kills at once what this process has launched, before it exits at a second Ctrl-C. */
  kill?(): Promise<void>
}
