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
import { resultText } from './result-text.ts'
import { runBenches } from './run-benches.ts'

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

async function measure(command: MeasureCommand, signal: AbortSignal): Promise<number> {
  // Before the run, so that nobody waits for figures that cannot be recorded.
  const commit = command.isRecorded ? committedHead() : null
  const result = await runBenches({ ...command, signal, log })
  textStream(command.json).write(resultText(result))
  if (command.json !== undefined) writeJson(command.json, result)
  if (commit !== null) {
    for (const file of record(command, result, commit)) log(`Recorded ${file}`)
    log('Run `npm run generate` to update docs/reference/benchmarks.md.')
  }
  return result.problems.length === 0 ? exitCode.passed : exitCode.failed
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--operator')) return runScaleTest(args)
  const command = parseCommand(args)
  const interrupt = watchInterrupts(
    () => log('Shutting down; press Ctrl-C again to exit at once.'),
    () => process.exit(exitCode.interrupted),
  )
  try {
    if (command.kind === 'measure') return await measure(command, interrupt.signal)
    await compareWithCommit(command, interrupt.signal, log)
    return exitCode.passed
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
