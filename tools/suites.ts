import { readCommandLine } from './command-line.ts'
import { projectRoot } from './run.ts'
import { fixedSuites, slowSuites, type Suite } from './suites/list.ts'
import { runSuite, type Outcome } from './suites/run-suite.ts'

const USAGE = `usage: npm run suites [-- SUITE… | --all] [--exhaustive] [--list]
       .ci/run [SUITE… | --all] [--exhaustive] [--list]

Runs suites one after the other, and reports how long each took: npm run suites on the working tree, .ci/run on the last
commit in a fresh clone. Without a name it runs the fixed list that every change has to pass. CONTRIBUTING.md says which
suite to run after which change. Some suites need root, micromamba or Go, and install Debian's packages.

  SUITE         runs these suites, in the order of --all --list
  --all         runs every suite
  --exhaustive  takes the long form of each suite that has one; some take hours
  --list        prints the name and command of each chosen suite, and runs nothing

Ends with 0 when all passed, 1 when one failed or cannot run here, 2 on bad input, 130 when it was interrupted.
`
/** Above the longest step without output: the compilation of Kubernetes on slow cores. */
const SILENCE_MS_MAX = 45 * 60_000
const BAD_INPUT = 2
const INTERRUPTED = 130

const allSuites = [...fixedSuites, ...slowSuites]
const nameWidth = Math.max(...allSuites.map(({ name }) => name.length))

/** Removes what would make a suite run other tests than its command names, or on other parts. */
function resetEnvironment(): void {
  const { env } = process
  for (const name of Object.keys(env))
    if (name === 'KUBECONFIG' || name.startsWith('SHARDNET_')) delete env[name]
  if (env['NODE_OPTIONS']?.includes('--test') === true) delete env['NODE_OPTIONS']
  // With it, a test that cannot run on this machine fails instead of being skipped.
  env['CI'] = 'true'
}

async function runAll(suites: readonly Suite[]): Promise<number> {
  resetEnvironment()
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort())
  // The terminal was closed, or the reader of a pipe has gone.
  process.stdout.on('error', () => stop.abort())
  const outcomes = new Map<string, Outcome>()
  for (const { name, command } of suites) {
    console.log(`\n==== ${name}: ${command}`)
    const outcome = await runSuite(command, {
      root: projectRoot,
      print: (text) => void process.stdout.write(text),
      interruption: stop.signal,
      silenceMsMax: SILENCE_MS_MAX,
    })
    if (stop.signal.aborted) {
      console.log(`\nInterrupted in ${name}, after ${outcomes.size} of ${suites.length} suites.`)
      return INTERRUPTED
    }
    outcomes.set(name, outcome)
  }
  printSummary(outcomes)
  return outcomes.values().some(({ failed }) => failed > 0) ? 1 : 0
}

function printSummary(outcomes: ReadonlyMap<string, Outcome>): void {
  for (const [name, { failed, reasons }] of outcomes)
    if (failed > 0) console.log(`\n==== failed: ${name}\n${reasons}`)
  console.log()
  const sum = { passed: 0, failed: 0 }
  for (const [name, { passed, failed, seconds }] of outcomes) {
    const result = failed > 0 ? `${failed} FAILED, ${passed} passed` : `${passed} passed`
    console.log(`${name.padEnd(nameWidth)} ${String(seconds).padStart(5)} s  ${result}`)
    sum.passed += passed
    sum.failed += failed
  }
  console.log(`\nThe suites took ${(process.uptime() / 60).toFixed(1)} minutes.`)
  console.log(`${sum.passed} passed, ${sum.failed} failed`)
}

async function main(): Promise<number> {
  const flag = { type: 'boolean', default: false } as const
  const { values, positionals: names } = readCommandLine(
    { all: flag, exhaustive: flag, list: flag },
    USAGE,
  )
  const known = allSuites.map(({ name }) => name)
  const unknown = names.filter((name) => !known.includes(name))
  if (unknown.length > 0) {
    console.error(`${unknown.join(', ')}: expected a suite, one of\n  ${known.join('\n  ')}`)
    return BAD_INPUT
  }
  if (values.all && names.length > 0) {
    console.error('--all: expected no names of suites beside it')
    return BAD_INPUT
  }
  const named = allSuites.filter(({ name }) => values.all || names.includes(name))
  const chosen = (named.length > 0 ? named : fixedSuites).map(({ name, command, exhaustive }) => ({
    name,
    command: values.exhaustive ? (exhaustive ?? command) : command,
  }))
  if (!values.list) return runAll(chosen)
  for (const { name, command } of chosen) console.log(`${name.padEnd(nameWidth)}  ${command}`)
  return 0
}

process.exitCode = await main()
