/**
 * A backend is a place where testnets run: this machine (`local.ts`), a Kubernetes cluster
 * (`cluster.ts`), the performance model (`simulated.ts`), or another chain's nodes on this machine
 * (`program.ts`). Each takes a Testnet and a LoadTest and returns a `LoadResult`, so a command or a
 * sweep is written once for all places that it supports. `open-backend.ts` chooses the backend from
 * the flags, and `run.ts` puts the steps of a run together.
 *
 * `Backend` has those steps. `start` and `sweep` call `check` first, so that a place can refuse the
 * documents before anything runs. `PersistentBackend` adds the operations that make sense only if
 * testnets and results outlast the command, such as status, logs, faults, changes and reports. The
 * model and programs do not implement it. `up`, `down` and the library work only on this machine,
 * and use `LocalBackend` directly.
 *
 * On this machine a supervisor process runs the validators, and the command's own process makes the
 * load (`local-load.ts`) and records what happens meanwhile (`run-watch.ts`). `change-testnet.ts`
 * and `follow-change.ts` send the supervisor a new document and follow the change. In a cluster the
 * operator does the work, and the backend writes objects and reads their status.
 *
 * A failed run explains itself from its folder: `save-logs.ts` copies the validators' logs there,
 * and has the verdict quote them.
 *
 * The folder also holds the work of `dump` (`dump.ts`, `dump-local.ts`), `validator replace`
 * (`replace.ts`), `profile` (`profile.ts`) and `doctor` (`machine-checks.ts`).
 */

import type { LoadResult } from '@shardnet/load-generator'
import type { RunPrices } from '@shardnet/load-generator/cost'
import type { NamedResult } from '@shardnet/load-generator/report'
import type { FaultPlan, LoadTest, Testnet } from '@shardnet/operator/api'
import type { FaultStatus, LaunchOptions, Mode } from '@shardnet/operator/local'
import type { DumpTarget } from '@shardnet/operator/user'
import type { readChainInput } from '../arguments/chain-input.ts'
import type { TestnetLookup } from '../arguments/fault-flags.ts'
import type { RunView } from '../view/run-view.ts'
import type { ChangeOptions } from './change-testnet.ts'
import type { StatusReport } from '../testnet/status-report.ts'

/** A testnet to create. Only this machine uses `mode`, `listen` and `origin`. */
export interface Launch extends Omit<LaunchOptions, 'document'> {
  readonly testnet: Testnet
  /**
   * Whether the backend may add a suffix to a new testnet's name if that is taken. A cluster always
   * does.
   */
  readonly mayRename?: boolean
  /** The working directory of the scripts of a `spec.program`; by default that of the command. */
  readonly manifestFolder?: string | undefined
  /** The folder of the run's report, into which a `spec.program` writes its logs. */
  readonly reportFolder?: string
  /** The only load that a new testnet will take, if it is created for one. */
  readonly load?: Load
}

/**
 * A load to run. Its target is the testnet that its LoadTest names, unless `targets` or `chain` is
 * given.
 */
export interface Load {
  readonly loadTest: LoadTest
  readonly prices?: RunPrices | undefined
  /** The addresses of a load's target testnet, which may run anywhere. */
  readonly targets?: readonly string[] | undefined
  /** A chain that is not shardnet's, with the endpoints and keys that this machine has for it. */
  readonly chain?: ReturnType<typeof readChainInput>
  /**
   * Whether a search for another chain's highest rate begins at `search.rateMin` even if that is
   * the field's default.
   */
  readonly hasFirstRate?: boolean
}

/** A load on a testnet that is created for it. */
export interface Run extends Launch {
  readonly load: Load
}

/** The progress display, interrupt signal and command line that a backend uses during a run. */
export interface RunContext {
  /** The command line that started a run, which its result records. */
  readonly command: string
  readonly view: RunView
  /** The display for the routine steps of a run, which a sweep leaves out. */
  readonly steps: Pick<RunView, 'say' | 'phase'>
  /** The signal that the first Ctrl-C aborts. */
  readonly signal: AbortSignal
}

/** The files that a stopped testnet leaves on this machine. */
export interface TestnetData {
  readonly name: string
  readonly folder: string
  /**
   * Removes the testnet's files, and returns the paths that stay because shardnet did not write
   * them.
   */
  readonly remove: () => Promise<readonly string[]>
}

/** The kind of backend that produced a run's figures, as a sweep records it. */
export type BackendKind = 'local' | 'simulated' | 'cluster'

/** A place where testnets run, with the operations of a run: check, create, load and stop. */
export interface Backend {
  readonly kind: BackendKind
  /** Whether validators run in pods, so that fields such as `resources` have an effect. */
  readonly hasPods: boolean
  /**
   * Describes where a backend runs testnets of the given process modes, such as "on this machine,
   * in mode dense".
   */
  place(modes: readonly Mode[]): string
  /** Throws a bad-input error if a run's manifests show that this backend cannot execute it. */
  check(run: Run): void
  /** Estimates the most transfers a second that a run's testnet can carry, if that is known. */
  estimateCapacity?(run: Run): number
  /** Submits the run as a dry run, which changes nothing, and throws if the backend refuses it. */
  dryRun?(run: Run): Promise<void>
  /** Creates a testnet, and returns the name that it got without waiting for its validators. */
  create(launch: Launch, context: RunContext): Promise<{ readonly name: string }>
  /**
   * Waits until the testnet takes load, runs the load with its faults or its search, and checks the
   * testnet's safety. After Ctrl-C it returns the measurements so far, or throws the signal's
   * reason.
   */
  load(load: Load, context: RunContext): Promise<LoadResult>
  /**
   * Stops a testnet, and waits until it has ended. Returns the files that it leaves on this
   * machine, or null.
   */
  stop(name: string, context: RunContext): Promise<TestnetData | null>
  /** Yields a testnet's logs, or those of one generation, now and again after every short pause. */
  logs?(name: string, generation?: number): AsyncIterable<Logs>
  /** Kills the testnets that this process has launched, before it exits at a second Ctrl-C. */
  kill?(): Promise<void>
}

/** Reads a log: its last lines at the first call, and the new lines at each later call. */
export type LogReader = () => readonly string[] | Promise<readonly string[]>

/** The logs that a testnet has at one time. A validator's is named like the validator. */
export interface Logs {
  /** The serving network, whose validators are shown by their ids; null if it is unknown. */
  readonly network: { readonly generation: number } | null
  readonly sources: readonly {
    readonly name: string
    readonly open: (lines: number) => LogReader
  }[]
  /** A sentence on where the logs of the other validators are; absent if none are elsewhere. */
  readonly elsewhere?: string | undefined
}

/** A validator whose CPU profile can be recorded. */
export interface Profiler {
  /** The validator's name. The validators of a dense process share a name and a profile. */
  readonly name: string
  readonly generation: number
  readonly shard: number
  readonly validator: number
  /** Records for a time, and returns the text of a `.cpuprofile` file. */
  readonly record: (forMs: number) => Promise<string>
}

/** One fault of a testnet. Times are Unix milliseconds. */
export interface FaultRow extends Pick<
  FaultStatus,
  'id' | 'fault' | 'targets' | 'startsAtMs' | 'endsAtMs' | 'notes'
> {
  /**
   * The fault's state. It is `unknown` while a cluster with selected validators does not report.
   */
  readonly state: FaultStatus['state'] | 'unknown'
  /**
   * The total number of validators that a fault hit, if its list of targets may name only the first
   * of them.
   */
  readonly hit?: number | undefined
}

/** A stored result, with its name and size. `result` is null if this version cannot read it. */
export interface ReportEntry {
  readonly name: string
  readonly bytes: number
  readonly result: LoadResult | null
  /** Why the result cannot be read. */
  readonly problem?: string
}

/** A backend whose testnets and results outlast a command: this machine, or a cluster. */
export interface PersistentBackend extends Backend, TestnetLookup {
  /** The flags that a suggested command needs to reach this backend, such as ` --cluster`. */
  readonly flagsText: string
  /** The folder or Kubernetes namespace in which a backend keeps the results of loads. */
  readonly reportsPlace: string
  status(name: string): Promise<StatusReport>
  logs(name: string, generation?: number): AsyncIterable<Logs>
  /** Saves diagnostic data of a testnet, such as its status and logs, without its keys. */
  dump(name: string, target: DumpTarget): Promise<void>
  /** Lists the validators that run here, of all generations. */
  profilers(name: string): Promise<readonly Profiler[]>
  /** Reads a testnet's document. Returns null if there is no such testnet. */
  document(name: string): Promise<Testnet | null>
  /** Gives a running testnet another document, and waits. Returns why that failed, or null. */
  change(testnet: Testnet, change: ChangeOptions): Promise<string | null>
  /** Schedules faults, and returns their state. */
  inject(name: string, faults: readonly FaultPlan[]): Promise<readonly FaultRow[]>
  faults(name: string): Promise<readonly FaultRow[]>
  /** Ends one fault early, or all if `id` is null, and returns the state of all. */
  clearFaults(name: string, id: string | null): Promise<readonly FaultRow[]>
  /** Lists the stored load results with the given names, or all if none is given, oldest first. */
  reports(names?: readonly string[]): Promise<readonly ReportEntry[]>
  /**
   * Reads a stored load result by its name, or else the newest, with the path of its report.html if
   * it has one.
   */
  report(typed?: string): Promise<{ readonly result: LoadResult; readonly page: string | null }>
  /**
   * Reads the stored load results that a name or a pattern selects. If there is none, or one cannot
   * be read, it adds a line on the argument `label` to `problems`.
   */
  matchReports(label: string, typed: string, problems: string[]): Promise<readonly NamedResult[]>
  /**
   * Removes the stored load results with the given names, or all if none is given, and yields a
   * text for each.
   */
  removeReports(names: readonly string[]): AsyncIterable<string>
}
