import { delimiter, dirname } from 'node:path'
import { installed } from '../run.ts'
import { countsOf, reasonsOf, summedCounts, type Counts } from '../test-counts.ts'
import { runProcess, type ProcessOptions } from './process.ts'
import type { ChosenStep, TestStep } from './step.ts'

/** Ends a test that hangs, and is far above what a test takes on a slow machine. */
const TEST_MS_MAX = 20 * 60_000
const SETUP_PROGRAM = 'verification/e2e/setup/main.ts'

/** The settings that all steps of a run share. */
export interface RunOptions extends Omit<ProcessOptions, 'onReady'> {
  /** Only tests whose name matches this pattern run. */
  readonly only: string | undefined
  /** Whether missing system packages are installed. */
  readonly install: boolean
}

/** The result of a command, a test file or a folder of them. */
export interface Outcome extends Counts {
  /** The path or step that runs it again. */
  readonly name: string
  /** Why it failed; empty when it passed. */
  readonly reasons: string
}

/** Runs a step to its end, whichever of its files fail. */
export async function runStep(chosen: ChosenStep, run: RunOptions): Promise<readonly Outcome[]> {
  const { name, step, kubernetes } = chosen
  const env = { ...run.env, ...(kubernetes !== undefined && { SHARDNET_KUBERNETES: kubernetes }) }
  if ('command' in step) {
    const { code, log } = await runProcess('sh', ['-c', `exec ${step.command}`], {
      ...run,
      // npm signals only the shell of a script. dash passes no signal on; bash becomes the program.
      env: { ...env, npm_config_script_shell: 'bash' },
    })
    return [toOutcome(name, countsOf(log, code), log)]
  }
  const testEnv = {
    ...step.variables,
    ...env,
    ...(chosen.isExhaustive && { SHARDNET_EXHAUSTIVE: '1' }),
    // Tests find the same programs, Node among them, as under `npm test`.
    PATH: `${dirname(installed('node'))}${delimiter}${run.env['PATH']}`,
    // With it, every command would begin with a note if the Node that ran npm is too old.
    npm_config_user_agent: undefined,
  }
  const options = { ...run, env: testEnv }
  return step.needs === undefined
    ? runFiles(step, testFlags(chosen.isExhaustive), options)
    : runWithSetup(name, step, options)
}

function testFlags(isExhaustive: boolean): readonly string[] {
  const timeout = isExhaustive ? [] : [`--test-timeout=${TEST_MS_MAX}`]
  return ['--test', '--test-isolation=none', ...timeout]
}

/**
 * Runs the files while the setup program holds what they share. Each file is Node's main module,
 * so that the programs which it forks do not inherit `--test`.
 */
async function runWithSetup(name: string, step: TestStep, run: RunOptions): Promise<Outcome[]> {
  const { files, needs, shared } = step
  const request = JSON.stringify({ files, needs, shared, install: run.install })
  let tests: Promise<readonly Outcome[]> = Promise.resolve([])
  const { code, log } = await runProcess(process.execPath, [SETUP_PROGRAM, request], {
    ...run,
    onReady: (variables, setup) => {
      const env = { ...run.env, ...variables }
      // Sending fails if the setup has died, which its exit code reports.
      tests = runFiles(step, [], { ...run, env }).finally(() => setup.send('stop', () => {}))
    },
  })
  const failures = code === 0 ? [] : [toOutcome(name, { passed: 0, failed: 1 }, log)]
  return [...(await tests), ...failures]
}

/** Output is shown as it comes if one process runs at a time, and otherwise only for a failure. */
async function runFiles(
  { files, atOnce = 1, isBatched }: TestStep,
  flags: readonly string[],
  run: RunOptions,
): Promise<readonly Outcome[]> {
  const batches = Map.groupBy(files, (file) => (isBatched === true ? dirname(file) : file))
  const isShown = atOnce === 1 || batches.size === 1
  const pattern = run.only === undefined ? [] : [`--test-name-pattern=${run.only}`]
  const words = [...flags, '--test-reporter=spec', ...pattern]
  const options = { ...run, print: isShown ? run.print : () => {} }
  const outcomes: Outcome[] = []
  const waiting = batches.entries()
  const runWaiting = async (): Promise<void> => {
    for (const [path, batch] of waiting) {
      if (run.interruption.aborted) return
      const began = performance.now()
      const { code, log } = await runProcess(process.execPath, [...words, ...batch], options)
      // Without a summary the process exited in the middle of its tests, whatever its code.
      const { passed, ...counts } = summedCounts(log) ?? { passed: 0, failed: 1 }
      const failed = code === 0 ? counts.failed : Math.max(counts.failed, 1)
      const seconds = ((performance.now() - began) / 1_000).toFixed(1)
      const result = `${path}: ${passed} passed, ${failed} failed, ${seconds} s\n`
      if (failed > 0) run.print(`${isShown ? '' : log}✖ ${result}`)
      else if (passed > 0) run.print(`✔ ${result}`)
      outcomes.push(toOutcome(path, { passed, failed }, log))
    }
  }
  await Promise.all(Array.from({ length: atOnce }, runWaiting))
  return outcomes
}

function toOutcome(name: string, counts: Counts, log: string): Outcome {
  return { name, ...counts, reasons: counts.failed > 0 ? reasonsOf(log) : '' }
}
