import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { readCommandLine } from './command-line.ts'
import { keyOf, planOf, type Due, type Plan } from './gate/plan.ts'
import { readProofs, writeProofs, type Proofs } from './gate/proofs.ts'
import { runSuites, type Outcome } from './gate/run-suites.ts'
import { suites, type Suite } from './gate/suites.ts'
import { projectRoot } from './run.ts'
import type { Counts } from './test-counts.ts'

const USAGE = `usage: npm run gate [-- SUITE…] [--all] [--plan]

Runs what has to pass before a change lands, and says how long each suite took. A suite that passed before is skipped
while nothing changes that it depends on; one of those is repeated each time. Some suites need Debian, root and Go, and
install system packages. .ci/run runs the same in a fresh clone.

  SUITE    runs the suites whose name has this text, and no others
  --all    skips none
  --plan   says what would run, and why
`
const PROOFS = '.ci/proofs.json'
const proofsFile = join(projectRoot, PROOFS)
const INTERRUPTED = 130

function git(...words: string[]): string {
  return execFileSync('git', words, { cwd: projectRoot, encoding: 'utf8' }).trim()
}

/** What runs is else no commit: nobody could look up what a proof of it stood for. */
function isClean(): boolean {
  return git('status', '--porcelain', '--', '.', `:(exclude)${PROOFS}`) === ''
}

const keyed = (suite: Suite): string => keyOf(suite, projectRoot)

/**
 * Suites by a part of their name; without names those that no proof stands for, or all, for the
 * reason that is given.
 */
function choose(names: readonly string[], allBecause: Due['reason'] | null, proofs: Proofs): Plan {
  const chosen = suites.filter(
    ({ name }) => names.length === 0 || names.some((part) => name.includes(part)),
  )
  if (names.length === 0 && allBecause === null)
    return planOf(chosen, { proofs, commit: git('rev-parse', 'HEAD'), keyOf: keyed })
  return {
    due: chosen.map((suite) => ({ suite, key: keyed(suite), reason: allBecause ?? 'asked for' })),
    held: [],
  }
}

/** One line a suite: what it came to, and how long it took. */
function tableOf(outcomes: readonly Outcome[], { held }: Plan): string {
  const rows = [
    ...outcomes.map(({ due, passed, failed, seconds }) => [
      `${seconds} s`,
      due.suite.name,
      failed > 0 ? `${failed} FAILED, ${passed} passed` : `${passed} passed`,
      due.suite.isBackground === true ? `${due.reason}, in the background` : due.reason,
    ]),
    ...held.map(({ suite, proof }) => [
      '-',
      suite.name,
      `${proof.passed} passed`,
      `unchanged since ${proof.commit.slice(0, 7)}, where it took ${proof.seconds} s`,
    ]),
  ]
  return rows
    .map(
      ([time = '', name = '', ...rest]) =>
        `${time.padStart(7)}  ${name.padEnd(44)} ${rest.join(', ')}`,
    )
    .join('\n')
}

/**
 * Runs what is due and records what passed, suite by suite: an interrupted run keeps what it
 * proved.
 */
async function carryOut(plan: Plan, recorded: Proofs): Promise<number> {
  const commit = git('rev-parse', 'HEAD')
  const proofs = new Map(Object.entries(recorded))
  const outcomes: Outcome[] = []
  const onOutcome = (outcome: Outcome): void => {
    outcomes.push(outcome)
    const { key, suite } = outcome.due
    const { passed, failed, seconds } = outcome
    if (failed > 0) proofs.delete(suite.name)
    // Somebody may have changed the files meanwhile. A proof that still holds stays as it is: two
    // branches would conflict.
    else if (proofs.get(suite.name)?.key !== key && suite.ignores !== null)
      if (isClean() && keyed(suite) === key)
        proofs.set(suite.name, { key, commit, passed, seconds })
    writeProofs(proofsFile, Object.fromEntries(proofs))
  }
  const print = (text: string): void => void process.stdout.write(text)
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stop.abort(signal))
  await runSuites(plan.due, { root: projectRoot, print, interruption: stop.signal, onOutcome })
  if (stop.signal.aborted) return INTERRUPTED
  for (const { due, reasons } of outcomes)
    if (reasons !== '') console.log(`\n==== failed: ${due.suite.name}\n${reasons}`)
  const sum = (pick: (counts: Counts) => number): number =>
    outcomes.reduce((total, each) => total + pick(each), 0)
  const failed = sum((each) => each.failed)
  console.log(`\n${tableOf(outcomes, plan)}\n`)
  console.log(`The gate took ${(process.uptime() / 60).toFixed(1)} minutes.`)
  console.log(`${sum((each) => each.passed)} passed, ${failed} failed`)
  return failed === 0 ? 0 : 1
}

async function main(): Promise<number> {
  const { values, positionals } = readCommandLine(
    { all: { type: 'boolean', default: false }, plan: { type: 'boolean', default: false } },
    USAGE,
  )
  // A suite that cannot run is a failure; the suites make clusters of their own, and choose their
  // own cases.
  process.env['CI'] = 'true'
  for (const name of ['KUBECONFIG', 'SHARDNET_CASE', 'SHARDNET_CASES']) delete process.env[name]
  const proofs = readProofs(proofsFile)
  const allBecause = values.all ? 'asked for' : isClean() ? null : 'uncommitted changes'
  const plan = choose(positionals, allBecause, proofs)
  if (plan.due.length === 0) {
    const names = suites.map(({ name }) => `  ${name}`).join('\n')
    console.error(`no suite has ${positionals.join(' or ')} in its name; there are\n${names}`)
    return 2
  }
  if (!values.plan) return carryOut(plan, proofs)
  for (const { suite, reason } of plan.due) console.log(`   runs  ${suite.name} (${reason})`)
  console.log(tableOf([], plan))
  return 0
}

process.exitCode = await main()
