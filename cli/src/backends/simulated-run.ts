import { describePlan, planOfDocuments, simulate } from '@shardnet/large-scale'
import type { RunDocuments } from '@shardnet/operator/api'
import { commandText } from '../process/command-text.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { textStream, writeJson } from '../arguments/output.ts'
import { summaryText } from '../view/summary.ts'
import { versionFacts } from './facts.ts'
import { exitCodeOfRun, reportFilesFor, writeReport } from '../results/results.ts'

const PROGRESS_MS = 10_000

/**
 * `start --simulate`: simulates the run, prints its summary and writes its report. Ctrl-C ends the
 * process at once, since nothing has to be stopped.
 */
export async function startSimulated(
  documents: RunDocuments,
  flags: { readonly out?: string; readonly json?: string },
): Promise<ExitCode> {
  const stream = textStream(flags.json)
  const plan = planOfDocuments(documents)
  const chosen = flags.out === undefined ? undefined : await reportFilesFor(flags.out)
  stream.write(`${describePlan(plan).join('\n')}\n`)
  let shownMs = performance.now()
  const load = await simulate(documents, {
    command: commandText(process.argv.slice(2)),
    facts: versionFacts(),
    onProgress(nowMs) {
      if (performance.now() - shownMs < PROGRESS_MS) return
      shownMs = performance.now()
      stream.write(`${(nowMs / 1_000).toFixed(1)} s simulated\n`)
    },
  })
  stream.write(`\nThese figures are simulated, not measured:\n${summaryText(load, stream)}\n\n`)
  const files = chosen ?? (await reportFilesFor(undefined))
  await writeReport(files, load)
  stream.write(`Report ${files.reportFile}\n`)
  if (flags.json !== undefined) writeJson(flags.json, load)
  return exitCodeOfRun(load)
}
