import type { Command } from 'commander'
import { hash } from 'node:crypto'
import { join } from 'node:path'
import {
  type ComparisonFlags,
  parseComparisonFlags,
  withComparisonFlags,
} from '../arguments/comparison-flags.ts'
import { withClusterFlags } from '../arguments/cluster-flags.ts'
import {
  collectFlagValues,
  SWEEP_DURATION,
  withLoadFlags,
  withModeFlag,
  withSearchFlags,
  withSetFlag,
  withTestnetFlags,
} from '../arguments/command.ts'
import { checkBackendFlags, openBackend } from '../backends/open-backend.ts'
import { withholdSettings } from '../arguments/private-texts.ts'
import { formatCommand } from '../process/command-text.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { checkOutputPaths } from '../arguments/output.ts'
import { reportsHome, resolveUserPath } from '../process/place.ts'
import type { RunFlags } from '../sweep/plan.ts'
import { parseIntegerFlag } from '../arguments/typed-number.ts'

interface SweepFlags extends RunFlags, ComparisonFlags {
  readonly baseline?: string
  readonly vary?: readonly string[]
  readonly repeat?: string
  readonly retry?: true
  readonly out?: string
}

const REPEATS_MAX = 100
const COMPARED_ROUNDS = 6
const LINE_EVERY_MS = 3_000

/**
 * Declares `shardnet sweep`, which runs a testnet for each value of a parameter, and plots the
 * results.
 */
export function addSweepCommand(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('sweep')
    .argument('[FILE]', 'YAML file with a Testnet and optionally a LoadTest')
    .summary('run a testnet for each value of a parameter, and plot the results')
    .description('run a new testnet for each value of one or two parameters, and plot the results')
    .option(
      '--vary <NAME=LIST>',
      'a flag or manifest field and its values, such as shards=1,2,4 or protocol.blockIntervalMs=10,100; the first is the x axis, a second gives the lines; "VALUE as NAME" names a value',
      collectFlagValues,
    )
    .option(
      '--repeat <N>',
      'rounds, in each of which every point runs once with the next seed (default: 1; 6 with --baseline)',
    )
    .option(
      '--baseline <VALUE>',
      'compare the other values of its --vary with this one, and exit with the outcome',
    )
    .option('--retry', 'make again the runs in the folder that are in doubt, and keep the others')
    .option('--simulate', 'simulate the runs, with a modelled machine for each validator')
    .option('--cluster', 'make the runs in a Kubernetes cluster that has the operator')
    .option(
      '--out <DIR>',
      'folder for CSV, plots and reports; a sweep resumes from what is in it (default: one named after its points)',
    )
  withComparisonFlags(command)
  withSetFlag(withSearchFlags(withLoadFlags(withTestnetFlags(command), SWEEP_DURATION)))
  withClusterFlags(withModeFlag(command)).action(
    async (file: string | undefined, flags: SweepFlags) => end(await sweep(file, flags)),
  )
}

async function sweep(file: string | undefined, flags: SweepFlags): Promise<ExitCode> {
  const problems = [...checkOutputPaths(flags), ...checkBackendFlags(flags)]
  const typedRepeats = parseIntegerFlag('--repeat', flags.repeat, [1, REPEATS_MAX], problems)
  const repeats = typedRepeats ?? (flags.baseline === undefined ? 1 : COMPARED_ROUNDS)
  const options = await parseComparisonFlags(flags, problems)
  for (const name of flags.baseline === undefined ? (['tolerance', 'judge'] as const) : [])
    if (flags[name] !== undefined) problems.push(`--${name}: not allowed without --baseline`)
  if (flags.retry && flags.simulate)
    problems.push(
      '--retry: not allowed with --simulate, where a run repeats exactly; choose longer runs or another --seed',
    )
  throwIfProblems(problems)
  const backend = await openBackend(flags)
  const { planSweep, withholdVaried } = await import('../sweep/plan.ts')
  let saidAtMs = performance.now()
  const onPoint = (label: string) => {
    if (performance.now() - saidAtMs < LINE_EVERY_MS) return
    saidAtMs = performance.now()
    process.stdout.write(`Checking ${label}\n`)
  }
  const { axes, runs, baseline } = planSweep({
    file,
    flags,
    vary: flags.vary ?? [],
    repeats,
    baseline: flags.baseline,
    judged: options.judged,
    backend,
    onPoint,
  })
  const points = runs.filter(({ repeat }) => repeat === 1)
  for (const point of points) await backend.dryRun?.(point)
  // A sweep of a program does not resume, and should not replace the results of an earlier build.
  const ids = points.map(({ id, testnet }) => (testnet.spec.program ? Date.now() : id))
  const build = (await import('../sweep/build-hash.ts')).hashBuild()
  const name = `sweep-${hash('sha256', [build, ...ids].join(), 'hex').slice(0, 8)}`
  const folder = resolveUserPath(flags.out ?? join(reportsHome(), name), '--out')
  const words = withholdVaried(process.argv.slice(2), flags.vary ?? [])
  const command = formatCommand(withholdSettings(words, flags.set))
  const isSearch = runs.some(({ load }) => load.loadTest.spec.search !== undefined)
  const { runSweep } = await import('../sweep/run-sweep.ts')
  const planned = {
    command,
    mode: backend.kind,
    isSearch,
    axes,
    repeats,
    baseline: baseline && { ...baseline, ...options },
  }
  return runSweep({
    sweep: planned,
    planned: runs,
    folder,
    backend,
    build,
    retries: flags.retry === true,
  })
}
