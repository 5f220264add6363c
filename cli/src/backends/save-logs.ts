import type { LoadResult } from '@shardnet/load-generator'
import {
  findFailureLogLines,
  findFailureTime,
  type LogPart,
  parseLogLine,
  sortBySuspicion,
} from '@shardnet/operator/logs'
import { LOG_MARK } from '@shardnet/operator/program'
import { commandMasks } from '../arguments/private-texts.ts'
import { validatorNameToId } from '../arguments/typed-validator.ts'
import { writeLogFile } from '../results/report-files.ts'
import type { Backend, Load, Logs, RunContext } from './backend.ts'

const LOGS_MAX = 64
const LINES_MAX = 20_000
/**
 * The time before a validator's crash or last block from which its log is searched for the cause.
 */
const MARGIN_MS = 2_000

/** A run that has ended, and the folder of its report. */
interface EndedRun {
  readonly load: Load
  readonly result: LoadResult
  readonly folder: string
}

/**
 * Copies the logs of shardnet's own validators into the folder of a failed run, and returns the
 * result with log quotes from the validators that crashed or are stuck. The result is unchanged if
 * the run did not fail, or the logs cannot be read.
 */
export async function saveFailureLogs(
  backend: Backend,
  { load, result, folder }: EndedRun,
  { view }: RunContext,
): Promise<LoadResult> {
  const isOwn = (load.chain ?? load.targets ?? load.loadTest.spec.chain) === undefined
  if (result.verdict.kind !== 'failed' || !isOwn) return result
  try {
    for await (const logs of backend.logs?.(load.loadTest.spec.testnet) ?? []) {
      const quotes = findFailureLogLines(await copyLogs(logs, result, folder))
      // A program's run has its own quotes.
      return quotes.length === 0 || result.chain?.program
        ? result
        : { ...result, verdict: { ...result.verdict, quotes } }
    }
  } catch (error) {
    if (!(error instanceof Error)) throw error
    view.say(`Warning: the logs were not saved. ${error.message}`)
  }
  return result
}

/**
 * Copies the validators' logs into a report's folder, those of failed validators first. Returns the
 * log ranges in which to search for the failure's cause.
 */
async function copyLogs({ sources }: Logs, result: LoadResult, folder: string) {
  const all = sources.map((source) => ({ ...source, id: validatorNameToId(source.name) }))
  const parts: LogPart[] = []
  for (const { name, id, open } of sortBySuspicion(all, result).slice(0, LOGS_MAX)) {
    const troubleMs = findFailureTime({ name, id }, result)
    const lines = [`${LOG_MARK}the last lines of ${name}`, ...(await open(LINES_MAX)())]
    const file = await writeLogFile(folder, name, commandMasks.maskText(`${lines.join('\n')}\n`))
    if (troubleMs === Infinity) continue
    const sinceMs = Date.parse(result.startedAt) + troubleMs - MARGIN_MS
    const last = lines.findLastIndex(
      (line) => (parseLogLine(name, line).timeMs ?? Infinity) < sinceMs,
    )
    const from = lines
      .slice(0, last + 1)
      .reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0)
    parts.push({ validator: id, file, from })
  }
  return parts
}
