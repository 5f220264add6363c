/**
 * The command `npm run bench -- --operator`, which measures the operator with a large Testnet on
 * fake nodes, in one cluster or in three. `scale-run.ts` runs the bundled operator as a process,
 * and measures its calls, writes, CPU time and memory until the Testnet is ready, and its calls
 * after that. The time until pods run depends on Kubernetes' own controllers too, so the same
 * objects are also applied to fresh clusters without an operator, for comparison.
 *
 * `--check` leaves that comparison out, and fails if the operator exceeds a limit of `limits.ts`.
 * `layout.ts` has the sizes, and `scale-text.ts` makes the table for the terminal and the
 * benchmarks page. With `--load`, `load/` runs LoadTests against `stand-in/` instead.
 */

import { committedHead, saveRecording } from '@shardnet/bench/record'
import { InputError } from '@shardnet/cli'
import { Testnet } from '@shardnet/operator/api'
import { NOTHING_OBSERVED, planTestnet } from '@shardnet/operator/plan'
import { CommanderError } from 'commander'
import { writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { StuckError } from '@shardnet/node/until'
import { E2eError } from '../cluster/e2e-error.ts'
import { ensureTools } from '../cluster/build/build-tools.ts'
import { kubernetesTools, kwokTools } from '../cluster/build/tool-set.ts'
import { buildApplicationTree } from '../image/application-tree.ts'
import { prometheusProgram } from '../monitoring/prometheus-programs.ts'
import { formatLoadRow, listMissedLoadLimits, type LoadRow } from './load/load-row.ts'
import { resolveName, runLoadsAtScale } from './load/load-run.ts'
import { isIsolated, prepareNetwork, runIsolated } from './load/network.ts'
import { type ScaleOptions, parseOptions } from './options.ts'
import { type Layout, layouts } from './layout.ts'
import { missedLimits } from './limits.ts'
import { runAtScale, BaselineRun } from './scale-run.ts'
import { cellsOf, COLUMNS, type ScaleRow, sizeOf, textOf } from './scale-text.ts'
import type { PodTimes } from './sets.ts'

const PROCESSOR = `${cpus().length} x ${cpus()[0]?.model ?? 'unknown'}`

const say = (line: string): void => void process.stderr.write(`${line}\n`)
const stop = new AbortController()
const stopWith = (): void => {
  say('Ending in good order; press Ctrl-C again to end at once.')
  stop.abort()
}

/** Time of one plan of that many validators: the pure part of the operator. */
function planSeconds({ shards, validatorsPerShard }: Layout): number {
  const testnet = Testnet.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'scale' },
    spec: { shards, validatorsPerShard },
  })
  const startMs = performance.now()
  planTestnet(testnet, NOTHING_OBSERVED)
  return (performance.now() - startMs) / 1_000
}

/**
 * So many pods fit the memory of a small machine twice: those by hand are made while the Testnet's
 * cluster stands still for a minute, which takes less than a tenth of a core.
 */
const PODS_MAX_TWICE = 1_000

/**
 * Both halves of a scale run, or the first one; whoever stops the second one of many pods keeps the
 * figures of the first.
 */
async function* rowsOf(
  layout: Layout,
  clusters: 1 | 3,
  isCompared: boolean,
): AsyncGenerator<ScaleRow> {
  const run = { ...layout, clusters, say, signal: stop.signal }
  await using byHand = new BaselineRun(run)
  const fitsTwice = layout.shards * layout.validatorsPerShard <= PODS_MAX_TWICE
  let timesByHand: PodTimes | null = null
  const { manifests, operator, ...times } = await runAtScale(run, async (made) => {
    if (!isCompared) return
    await byHand.bringUp()
    if (fitsTwice) timesByHand = await byHand.measure(made)
  })
  const row = { ...layout, clusters, planSeconds: planSeconds(layout), ...times, operator }
  yield { ...row, byHand: timesByHand }
  if (!isCompared || fitsTwice) return
  stop.signal.throwIfAborted()
  yield { ...row, byHand: await byHand.measure(manifests) }
}

async function runAll(
  { validators, clusters, json, isChecked }: ScaleOptions,
  machine: string,
): Promise<readonly ScaleRow[]> {
  const startedAt = new Date().toISOString()
  const done: ScaleRow[] = []
  const write = (rows: readonly ScaleRow[]): void => {
    if (json === null) return
    const text = `${JSON.stringify({ format: 1, startedAt, machine, rows }, null, 2)}\n`
    if (json !== '-') writeFileSync(json, text)
    else if (rows === done) process.stdout.write(text)
  }
  for (const layout of validators.flatMap((count) => layouts[count] ?? [])) {
    for (const servers of clusters) {
      let last: ScaleRow | null = null
      try {
        for await (const row of rowsOf(layout, servers, !isChecked)) {
          last = row
          write([...done, row])
        }
      } catch (error) {
        if (!stop.signal.aborted) throw error
      }
      if (last !== null) done.push(last)
      if (stop.signal.aborted) break
    }
    if (stop.signal.aborted) break
  }
  write(done)
  return done
}

/** Replaces the operator's table of verification/docs/parts.md. */
function record(row: ScaleRow, commit: string): void {
  const { shards, validatorsPerShard, clusters, versions } = row
  const kubernetes = process.env['SHARDNET_KUBERNETES']
  const words = [
    ...(kubernetes === undefined ? [] : [`SHARDNET_KUBERNETES=${kubernetes}`]),
    `npm run bench -- --operator --validators ${shards * validatorsPerShard}`,
    ...(clusters === 1 ? [] : [`--clusters ${clusters}`]),
  ]
  const file = saveRecording('operator', {
    command: words.join(' '),
    commit,
    date: new Date().toISOString().slice(0, 10),
    machine: `${PROCESSOR}, ${versions}`,
    columns: COLUMNS,
    rows: cellsOf(row),
    notes: [`${sizeOf(row)}.`],
  })
  say(`Recorded ${file}. Run \`npm run generate\` to update verification/docs/parts.md.`)
}

async function runLoads({ validators, json, isFederated }: ScaleOptions): Promise<number> {
  const [count = 0, ...more] = validators
  const layout = layouts[count]
  if (layout === undefined || more.length > 0) throw new E2eError('--load takes one size.')
  if (!isIsolated()) {
    // Nothing can be downloaded from within.
    await Promise.all([ensureTools(kubernetesTools()), ensureTools(kwokTools)])
    await prometheusProgram('prometheus')
    return runIsolated(buildApplicationTree)
  }
  await using _names = await prepareNetwork((name) => resolveName(name, layout))
  const row: LoadRow = await runLoadsAtScale({ ...layout, isFederated, say, signal: stop.signal })
  const missed = listMissedLoadLimits(row).map((each) => `MISSED: ${each}\n`)
  const people = json === '-' ? process.stderr : process.stdout
  people.write(`${PROCESSOR}\n\n${formatLoadRow(row)}${missed.join('')}`)
  const text = `${JSON.stringify({ format: 1, machine: PROCESSOR, ...row }, null, 2)}\n`
  if (json !== null) writeFileSync(json === '-' ? process.stdout.fd : json, text)
  return missed.length > 0 ? 1 : 0
}

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2))
  if (options.hasLoads) return runLoads(options)
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, stopWith)
  // Uncommitted changes are refused before the run, because its figures could not be recorded.
  const commit = options.isRecorded ? committedHead() : null
  const rows = await runAll(options, PROCESSOR)
  const people = options.json === '-' ? process.stderr : process.stdout
  people.write(`${PROCESSOR}\n\n${rows.map(textOf).join('\n')}`)
  if (stop.signal.aborted) return 130
  const last = rows.at(-1)
  if (commit !== null && last !== undefined) record(last, commit)
  const missed = options.isChecked ? rows.flatMap(missedLimits) : []
  for (const each of missed) people.write(`MISSED: ${each}\n`)
  return missed.length > 0 ? 1 : 0
}

try {
  process.exitCode = await main()
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode && 2
  else if (
    error instanceof E2eError ||
    error instanceof StuckError ||
    error instanceof InputError
  ) {
    say(error.message)
    process.exitCode = 3
  } else throw error
}
