import { PROJECT_ROOT, formatColumns } from '@shardnet/cli'
import { listRunDoubts, LoadResult } from '@shardnet/load-generator'
import { findRunMetric } from '@shardnet/load-generator/report'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, globSync, readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { BenchError } from './bench-error.ts'
import { BenchResult } from './bench-result.ts'
import { refuseUnreliable } from './bench-table.ts'
import { benchHome } from './bench-testnet.ts'
import { type Question, ScaleFigures, type Written } from './question.ts'
import { questions } from './questions.ts'
import { committedHead, describeOccasion, saveRecording } from './record.ts'
import type { Recording } from './recording.ts'
import { launch } from './source-tree.ts'
import { OTHERS_SHARE_MAX } from './window.ts'

/** Defines the commands of a script. A run that has ended by itself is judged by its result. */
const PRELUDE = `set -e; shardnet() {
  touch began; "$NODE" "$LAUNCHER" "$@" ||
    { [ $? -le 3 ] && [ -n "$(find . -name result.json -newer began)" ]; }
}
npm() { shift 3; "$NODE" "$LAUNCHER" bench "$@"; }`

/**
 * Runs the scripts of these questions, and replaces the recording of each as soon as it has ended.
 * One that fails or is unreliable keeps its old recording. Returns whether all were recorded.
 * @throws {InputError} as `committedHead` does.
 */
export async function recordPage(
  names: readonly string[],
  signal: AbortSignal,
  log: (line: string) => void,
): Promise<boolean> {
  const commit = committedHead()
  const refusals: string[] = []
  for (const question of questions.filter(({ name }) => names.includes(name))) {
    const save = (written: Written, folder: string): void => {
      const recording = makeRecording(question, written, commit)
      for (const [name, { file }] of Object.entries(question.plots ?? {}))
        copyFileSync(join(folder, file), join(PROJECT_ROOT, 'docs', 'pictures', `${name}.svg`))
      log(formatColumns([recording.columns, ...recording.rows]))
      log(`Recorded ${saveRecording(question.name, recording)}`)
    }
    await runScript(question.script, signal, save).catch((error: unknown) => {
      if (!(error instanceof BenchError)) throw error
      refusals.push(`Not recorded: ${question.name}: ${error.message}`)
    })
  }
  for (const line of refusals) log(line)
  log('Run `npm run generate` to update docs/reference/benchmarks.md.')
  return refusals.length === 0
}

/**
 * Runs a script in an empty folder, which is removed when `use` has accepted it.
 * @throws {BenchError} when a command fails, or there is no result.
 */
export async function runScript<Used>(
  script: readonly string[],
  signal: AbortSignal,
  use: (written: Written, folder: string) => Used,
): Promise<Used> {
  const folder = await mkdtemp(join((await benchHome()).place.home, 'page-'))
  const home = join(folder, 'testnets')
  const read = (file: string): unknown => JSON.parse(readFileSync(join(folder, file), 'utf8'))
  let isKept = false
  try {
    const program = { NODE: process.execPath, LAUNCHER: join(PROJECT_ROOT, 'cli', 'launch.cjs') }
    const shell = spawn('sh', ['-c', [PRELUDE, ...script].join('\n')], {
      cwd: folder,
      env: { ...process.env, ...program, SHARDNET_HOME: home, INIT_CWD: folder },
      stdio: ['ignore', 'inherit', 'inherit'],
    })
    // Ctrl-C reaches its commands through the terminal.
    await once(shell, 'close')
    signal.throwIfAborted()
    const runs = globSync('**/result.json', { cwd: folder })
      .map((name) => ({ name, result: LoadResult.parse(read(name)) }))
      .sort((a, b) => a.result.startedAt.localeCompare(b.result.startedAt))
    const list = (pattern: string) => globSync(pattern, { cwd: folder }).map(read)
    const benches = list('*.json').map((each) => BenchResult.parse(each))
    const scales = list('scale/*.json').map((each) => ScaleFigures.parse(each))
    if (shell.exitCode !== 0 || runs.length + benches.length + scales.length === 0)
      throw new BenchError(`this failed: ${script.join('\n')}`)
    // A sweep goes on after a run without a result.
    for (const table of globSync('*/sweep.csv', { cwd: folder }))
      if (readFileSync(join(folder, table), 'utf8').includes(',error,'))
        throw new BenchError(`a run of ${table} has no result`)
    return use({ runs, benches, scales }, folder)
  } catch (error) {
    if (!(error instanceof BenchError)) throw error
    isKept = true
    throw new BenchError(`${error.message}. Its files stay in ${folder}`)
  } finally {
    // A script that ends early may leave a detached testnet.
    const side = { tree: PROJECT_ROOT, home, signal: new AbortController().signal }
    await launch(side, ['down', '--all'])
    await rm(isKept ? home : folder, { recursive: true, force: true })
  }
}

/** Makes the table of a question. @throws {BenchError} if any of its results is unreliable. */
export function makeRecording(
  { script, tabulate }: Question,
  written: Written,
  commit: string,
): Recording {
  refuseUnreliable([
    ...written.benches.flatMap(({ problems }) => problems),
    ...written.runs.flatMap(({ name, result }) =>
      listDoubts(result).map((why) => `${name}: ${why}`),
    ),
  ])
  return {
    command: script.join('\n'),
    commit,
    ...describeOccasion(),
    ...tabulate(written),
    notes: [],
  }
}

function listDoubts(result: LoadResult): readonly string[] {
  // The processes of a chain's program, of `shardnet scale` and of the retiring validators are not
  // told apart from others.
  const isAttributed = result.chain === undefined && result.resharding === null
  const others = isAttributed ? (findRunMetric('otherCpuShare').of(result) ?? 0) : 0
  const busy = `other processes took ${Math.round(100 * others)} % of the CPU`
  const { kind, reasons } = result.verdict
  return [
    ...(kind === 'passed' ? [] : reasons),
    // A drift shows in the range of the runs. The manifest of a single run has `criteria.steady`.
    ...listRunDoubts(result).filter((mark) => !mark.endsWith('steady')),
    ...(result.search === null || result.search.limit === 'testnet'
      ? []
      : [result.search.endedBecause]),
    ...(others > OTHERS_SHARE_MAX ? [busy] : []),
  ]
}
