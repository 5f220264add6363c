/** What every load generator's pod does around its load; `main.ts` explains it. */
import { ConfigError, InputError, parseJson, parseWithSchema } from '@shardnet/node/config'
import { writeFile } from 'node:fs/promises'
import { resolveCriteria } from '../analysis/criteria.ts'
import { LoadError } from '../common/network.ts'
import { WorkloadError } from '../common/workload-error.ts'
import { LoadMeter } from '../metrics/load-meter.ts'
import type { Trial } from '../result/search-shape.ts'
import { runChainLoadShare } from '../runs/chain-load.ts'
import { alone, type Rendezvous, RunAborted } from '../runs/rendezvous.ts'
import type { LoadOptions } from '../runs/runs.ts'
import type { ChainLoadOptions } from '../runs/session.ts'
import { listSearchDefaults, resolveSearchRequest } from '../search/search-spec.ts'
import { resolveArrivals } from '../workload/arrivals/arrivals.ts'
import {
  ChainInputError,
  type ChainInputs,
  type ChainSpec,
} from '../workload/profiles/chain-spec.ts'
import type { Share } from '../workload/share.ts'
import { Coordinator } from './coordinator.ts'
import { LOAD_METRICS_PORT, LOAD_PORT, loadExitCode as exitCode, LoadPod } from './load-pod.ts'
import { Member } from './member.ts'
import { PodServer } from './pod-server.ts'
import { encodeResultLines } from './result-lines.ts'

/** The file whose text Kubernetes shows as the reason for a container's end. */
const TERMINATION_LOG = '/dev/termination-log'
/** The longest wait of a finished pod for a last scrape; Prometheus scrapes every 15 seconds. */
const END_SHOWN_WITHIN_MS = 20_000

/** A pod's load, its place among the generators, and the options that it adds to any load. */
export interface PodRun {
  readonly pod: LoadPod
  readonly team: { readonly share: Share; readonly rendezvous: Rendezvous }
  readonly host: Host
}

/** A pod's part of a load. In the first pod it gives the text for the operator, in others null. */
type Work = (run: PodRun) => Promise<string | null>

async function serve(work: Work): Promise<void> {
  const pod = parseWithSchema(
    'SHARDNET_LOAD',
    LoadPod,
    parseJson('SHARDNET_LOAD', process.env['SHARDNET_LOAD'] ?? ''),
  )
  const share: Share = { index: readPodIndex(pod), of: pod.generators }
  const stop = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort())
  const { signal } = stop
  const { run, coordinator } = pod
  const first =
    share.of > 1 && share.index === 0 ? new Coordinator({ run, of: share.of, signal }) : null
  const server = new PodServer(run, first)
  await server.listen(LOAD_PORT)
  const meter = new LoadMeter()
  await meter.start(LOAD_METRICS_PORT)
  const rendezvous =
    share.of === 1 ? alone : (first ?? new Member({ coordinator, run, index: share.index, signal }))
  const place = share.of === 1 ? 'a pod of the cluster' : `${share.of} pods of the cluster`
  const peers = Array.from({ length: share.of }, (_, index) =>
    coordinator.replace('-0.', `-${index}.`),
  )
  const host: Host = {
    exchange: share.of === 1 ? undefined : server.exchangeBlocks(peers.toSpliced(share.index, 1)),
    facts: [{ name: 'place', value: place }],
    findSuccessor: server.findSuccessor,
    listTargets: server.listTargets,
    signal,
    onProgress: (progress) => {
      meter.onProgress(progress)
      reportProgress(progress.elapsedMs)
    },
    beforeStart: async () => {
      await rendezvous.start()
      server.started()
    },
  }
  const result = await work({ pod, team: { share, rendezvous }, host })
  if (result === null) return
  for (const line of encodeResultLines(result)) process.stdout.write(`${line}\n`)
  server.ended()
  meter.onEnd()
  if (meter.isWatched) await meter.waitForScrape(END_SHOWN_WITHIN_MS)
}

/** The options that a pod adds to a load of any kind. */
type Host = Pick<
  LoadOptions,
  'exchange' | 'facts' | 'findSuccessor' | 'listTargets' | 'signal' | 'onProgress' | 'beforeStart'
>

/**
 * Sends a pod's part of a load on another chain; the first pod gets the figures of all.
 * @throws as `runChainLoad`.
 */
export function sendChainLoad({ pod, team, host }: PodRun, spec: ChainSpec, inputs: ChainInputs) {
  const { workload, arrivals, criteria, search } = pod
  const options: ChainLoadOptions = {
    ...host,
    spec,
    inputs,
    onTrial,
    say: (text) => void process.stdout.write(`${text}\n`),
    seed: workload.seed,
    arrivals: resolveArrivals(arrivals),
    criteria: resolveCriteria(criteria),
    search: search
      ? { ...resolveSearchRequest(search), defaults: listSearchDefaults(search) }
      : null,
    command: 'LoadTest',
  }
  return runChainLoadShare(options, team)
}

/** Prints the outcome of a search's trial. */
export function onTrial({ number, rate, outcome, reason }: Trial): void {
  process.stdout.write(`trial ${number}: ${rate}/s ${outcome}: ${reason}\n`)
}

/** This pod's index among the generators, which its Job assigns. */
function readPodIndex({ generators }: LoadPod): number {
  const text = process.env['JOB_COMPLETION_INDEX'] ?? '0'
  const index = Number(text)
  if (Number.isInteger(index) && index >= 0 && index < generators) return index
  const expected = `a number from 0 to ${generators - 1}`
  throw new ConfigError('environment', [{ path: 'JOB_COMPLETION_INDEX', expected, got: text }])
}

let reportedAtMs = Number.NEGATIVE_INFINITY
const REPORT_EVERY_MS = 10_000

function reportProgress(elapsedMs: number): void {
  if (elapsedMs - reportedAtMs < REPORT_EVERY_MS) return
  reportedAtMs = elapsedMs
  process.stdout.write(`${Math.round(elapsedMs / 1_000)} s of load\n`)
}

/** Runs a pod's part of a LoadTest, prints its output for the operator, and ends the process. */
export async function runLoadPod(work: Work): Promise<never> {
  try {
    await serve(work)
    process.exit(exitCode.ok)
  } catch (error) {
    const [code, text] = describeExit(error)
    process.stderr.write(`${text}\n`)
    // Outside of a pod there is no such file.
    await writeFile(TERMINATION_LOG, text, { flag: 'r+' }).catch(() => undefined)
    process.exit(code)
  }
}

function describeExit(error: unknown): readonly [code: number, text: string] {
  if (!(error instanceof Error)) return [exitCode.failed, String(error)]
  if (error instanceof RunAborted) return [exitCode.aborted, error.message]
  if (error.name === 'AbortError') return [exitCode.aborted, 'stopped before the start']
  if (
    [ConfigError, InputError, ChainInputError, WorkloadError].some((kind) => error instanceof kind)
  )
    return [exitCode.badInput, error.message]
  if (error instanceof LoadError) return [exitCode.platform, error.message]
  return [exitCode.failed, error.stack ?? error.message]
}
