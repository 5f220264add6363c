/**
 * The command `npm run bench`, which also records the figures of docs/reference/benchmarks.md. Some
 * of them come from scripts of `shardnet` commands: `manifest-sections.ts` has the scripts, and
 * `record-manifests.ts` runs them. Others come from the benches of `benches.ts`, which measure for
 * example the parts of a validator, peak throughput, and other systems. Each returns single figures
 * (`figures.ts`) or appends rows to a table (`tables.ts`).
 *
 * The speed of a machine drifts, so `run-benches.ts` interleaves the repetitions, and `against.ts`
 * runs another commit and the working tree in pairs. A bench can warn that its figures are
 * unreliable, and the warning is recorded with them.
 *
 * `record.ts` saves a table in `results/` with its command and commit, and refuses uncommitted
 * changes to the code. `page.ts` makes the page from those files, and measures nothing.
 * `--operator` is handed to verification/e2e/scale, which needs Kubernetes.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import {
  describeError,
  exitCode,
  isInterruption,
  textStream,
  watchInterrupts,
  writeJson,
} from '@shardnet/cli'
import { compareWithCommit } from './against.ts'
import { type MeasureCommand, parseCommand } from './flags.ts'
import { committedHead, record } from './record.ts'
import { recordManifests } from './record-manifests.ts'
import { resultText } from './result-text.ts'
import { runBenches } from './run-benches.ts'
import { type Baseline, withBaseline } from './source-tree.ts'

/** The operator's scale test needs Kubernetes, so it lives in e2e and parses its own flags. */
const SCALE = join(import.meta.dirname, '..', '..', 'e2e', 'scale', 'main.ts')

const log = (line: string): void => void process.stderr.write(`${line}\n`)

async function runScaleTest(args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [SCALE, ...args], { stdio: 'inherit' })
  // A terminal signals the child too. Either way we wait until it has shut down.
  for (const name of ['SIGINT', 'SIGTERM'] as const)
    process.on(name, () => {
      if (!process.stdin.isTTY) child.kill(name)
    })
  const [code] = (await once(child, 'exit')) as readonly unknown[]
  return typeof code === 'number' ? code : exitCode.failed
}

async function measure(
  command: MeasureCommand,
  baseline: Baseline | null,
  signal: AbortSignal,
): Promise<number> {
  // Before the run, so that nobody waits for figures that cannot be recorded.
  const commit = command.isRecorded ? committedHead() : null
  const result = await runBenches({ ...command, baseline, signal, log })
  textStream(command.json).write(resultText(result))
  if (command.json !== undefined) writeJson(command.json, result)
  if (commit !== null) {
    // The page names the baseline by its commit: a branch moves, and a folder is this machine's.
    const options = { ...command.options, ...(baseline && { against: baseline.commit }) }
    for (const file of record({ ...command, options }, result, commit)) log(`Recorded ${file}`)
    log('Run `npm run generate` to update docs/reference/benchmarks.md.')
  }
  return result.problems.length === 0 ? exitCode.passed : exitCode.failed
}

async function run(command: ReturnType<typeof parseCommand>, signal: AbortSignal): Promise<number> {
  if (command.kind === 'manifests')
    return (await recordManifests(command.names, signal, log)) ? exitCode.passed : exitCode.failed
  if (command.kind === 'against') {
    await withBaseline(command.commit, (other) => compareWithCommit(command, other, signal, log))
    return exitCode.passed
  }
  const { against } = command.options
  if (against === undefined) return measure(command, null, signal)
  return withBaseline(against, (baseline) => measure(command, baseline, signal))
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--operator')) return runScaleTest(args)
  const command = parseCommand(args)
  const interrupt = watchInterrupts(
    () => log('Shutting down; press Ctrl-C again to exit at once.'),
    () => process.exit(exitCode.interrupted),
  )
  try {
    return await run(command, interrupt.signal)
  } catch (error) {
    if (isInterruption(error, interrupt.signal)) return exitCode.interrupted
    throw error
  } finally {
    interrupt.release()
  }
}

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  const { code, text } = describeError(error)
  if (text !== '') log(`shardnet bench: ${text}`)
  process.exitCode = code
}
