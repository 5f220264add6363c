import type { Command } from 'commander'
import { hash } from 'node:crypto'
import { join } from 'node:path'
import {
  type ClusterFlags,
  strayClusterFlags,
  withClusterFlags,
} from '../arguments/cluster-flags.ts'
import {
  collect,
  withLoadFlags,
  withModeFlag,
  withSearchFlags,
  withSetFlag,
  withTestnetFlags,
} from '../arguments/command.ts'
import { commandText } from '../process/command-text.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { placeProblemsOf } from '../arguments/output.ts'
import { reportsHome, resolveTyped } from '../process/place.ts'
import type { RunFlags } from '../sweep/plan.ts'
import { parseWhole } from '../arguments/typed-number.ts'

interface SweepFlags extends RunFlags, ClusterFlags {
  readonly vary?: readonly string[]
  readonly repeat?: string
  readonly simulate?: true
  readonly cluster?: true
  readonly out?: string
}

const REPEATS_MAX = 100

/** `shardnet sweep`: runs a testnet for each value of a parameter, and plots the results. */
export function addSweep(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('sweep')
    .argument('[FILE]', 'YAML file with a Testnet and optionally a LoadTest')
    .summary('run a testnet for each value of a parameter, and plot the results')
    .description('run a new testnet for each value of one or two parameters, and plot the results')
    .option(
      '--vary <NAME=LIST>',
      'a flag or manifest field and its values, such as shards=1,2,4 or protocol.batchAgeMs=10,50; the first is the x axis, a second gives the lines',
      collect,
    )
    .option(
      '--repeat <N>',
      'runs of each point, each with the next seed; plots then show their range (default: 1)',
    )
    .option('--simulate', 'simulate the runs, with a modelled machine for each validator')
    .option('--cluster', 'make the runs in a Kubernetes cluster that has the operator')
    .option(
      '--out <DIR>',
      'folder for CSV, plots and reports; a sweep resumes from what is in it (default: one named after its points)',
    )
  withSetFlag(withSearchFlags(withLoadFlags(withTestnetFlags(command))))
  withClusterFlags(withModeFlag(command)).action(
    async (file: string | undefined, flags: SweepFlags) => end(await sweep(file, flags)),
  )
}

async function sweep(file: string | undefined, flags: SweepFlags): Promise<ExitCode> {
  const problems = [...placeProblemsOf(flags)]
  const repeats = parseWhole('--repeat', flags.repeat, [1, REPEATS_MAX], problems) ?? 1
  if (flags.simulate && flags.cluster)
    problems.push(flagProblem('--cluster', 'none with --simulate', 'both'))
  if (!flags.cluster) problems.push(...strayClusterFlags(flags, '--cluster'))
  refuse(problems)
  const mode = flags.simulate ? 'simulated' : flags.cluster ? 'cluster' : 'local'
  const { createRunner } = await import('../sweep/runners.ts')
  const { planSweep } = await import('../sweep/plan.ts')
  const runner = await createRunner(mode, flags)
  const vary = flags.vary ?? []
  const { axes, runs } = planSweep({ file, flags, vary, repeats, mode, check: runner.check })
  const points = runs.filter(({ repeat }) => repeat === 1)
  await runner.tryOut?.(points)
  const name = `sweep-${hash('sha256', points.map(({ id }) => id).join(), 'hex').slice(0, 8)}`
  const folder = resolveTyped(flags.out ?? join(reportsHome(), name), '--out')
  const command = commandText(process.argv.slice(2))
  const isSearch = runs.some(({ search }) => search !== null)
  const { runSweep } = await import('../sweep/run-sweep.ts')
  const job = {
    sweep: { command, mode, isSearch, axes, repeats },
    planned: runs,
    folder,
    runner,
  } as const
  return runSweep(job, process.stdout)
}
