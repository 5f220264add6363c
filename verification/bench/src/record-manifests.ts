import { PROJECT_ROOT, tableText } from '@shardnet/cli'
import { runMetric } from '@shardnet/load-generator/report'
import { LoadResult } from '@shardnet/load-generator'
import { must } from '@shardnet/protocol/primitives'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, globSync, readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { BenchError } from './bench-error.ts'
import { benchHome } from './bench-testnet.ts'
import { type ManifestSection, manifestSections } from './manifest-sections.ts'
import { committedHead, saveRecording } from './record.ts'
import type { Recording } from './recording.ts'
import { launch } from './source-tree.ts'
import { OTHERS_SHARE_MAX } from './window.ts'

/** Defines the command for a script. One that did not pass is recorded if it wrote a result. */
const PRELUDE = `set -e; shardnet() {
  touch began; "$NODE" "$LAUNCHER" "$@" || [ -n "$(find . -name result.json -newer began)" ]
}`

/**
 * Runs the scripts of these sections, and replaces the recording of each as soon as it has ended.
 * Returns whether all figures are reliable.
 * @throws {InputError} as `committedHead` does, and {BenchError} when a script fails.
 */
export async function recordManifests(
  names: readonly string[],
  signal: AbortSignal,
  log: (line: string) => void,
): Promise<boolean> {
  const commit = committedHead()
  let isReliable = true
  for (const section of manifestSections.filter(({ name }) => names.includes(name))) {
    const { script, plot, name } = section
    const keepPlot = (folder: string) =>
      plot &&
      copyFileSync(join(folder, plot), join(PROJECT_ROOT, 'docs', 'pictures', `${name}.svg`))
    const recording = recordingOfRuns(section, await runScript(script, signal, keepPlot), commit)
    log([tableText([recording.columns, ...recording.rows]), ...recording.notes].join('\n'))
    log(`Recorded ${saveRecording(section.name, recording)}`)
    isReliable &&= recording.notes.length === 0
  }
  log('Run `npm run generate` to update docs/reference/benchmarks.md.')
  return isReliable
}

/**
 * Runs a script in an empty folder, and returns the results that it wrote, the earliest first.
 * @throws {BenchError} when a command fails, or there is no result.
 */
export async function runScript(
  script: readonly string[],
  signal: AbortSignal,
  onWritten?: (folder: string) => unknown,
): Promise<readonly LoadResult[]> {
  const folder = await mkdtemp(join((await benchHome()).place.home, 'manifests-'))
  const home = join(folder, 'testnets')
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
    const files = globSync(join(folder, '**', 'result.json'))
    if (shell.exitCode !== 0 || files.length === 0)
      throw new BenchError(`nothing is recorded, because this failed: ${script.join('\n')}`)
    onWritten?.(folder)
    return files
      .map((file) => LoadResult.parse(JSON.parse(readFileSync(file, 'utf8'))))
      .sort((a, b) => a.startedAt.localeCompare(b.startedAt))
  } finally {
    // A script that ends early may leave a detached testnet.
    const side = { tree: PROJECT_ROOT, home, signal: new AbortController().signal }
    await launch(side, ['down', '--all'])
    await rm(folder, { recursive: true, force: true })
  }
}

/** The table of a section's runs, with their machine and any reason to distrust them. */
export function recordingOfRuns(
  { script, table }: ManifestSection,
  results: readonly LoadResult[],
  commit: string,
): Recording {
  const { startedAt, configuration } = must(results[0], 'a script has a result')
  const fact = (wanted: string) => configuration.facts.find(({ name }) => name === wanted)?.value
  return {
    command: script.join('\n'),
    commit,
    date: startedAt.slice(0, 10),
    machine: `${fact('processor')}, Node ${fact('Node.js')}`,
    ...table(results),
    notes: results.flatMap((result, index) => {
      const run = results.length === 1 ? '' : ` in run ${index + 1}`
      return doubtsOf(result).map((doubt) => `Unreliable${run}: ${doubt.replace(/\.$/, '')}.`)
    }),
  }
}

function doubtsOf(result: LoadResult): readonly string[] {
  // Under an Ethereum load that share is mostly the RPC node's, which a result does not tell apart.
  const others = result.chain === undefined ? (runMetric('otherCpuShare').of(result) ?? 0) : 0
  const busy = `other processes took ${Math.round(100 * others)} % of the CPU`
  const { kind, reasons } = result.verdict
  return [...(kind === 'passed' ? [] : reasons), ...(others > OTHERS_SHARE_MAX ? [busy] : [])]
}
