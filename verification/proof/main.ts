/**
 * The command `npm run prove`. A proof about a model says little unless the model's rules are those
 * that the code is checked against, so the command has three steps.
 *
 * First Coq checks the `.v` files, which may have no axiom and no admitted proof (`coq.ts`). Then
 * `compare.ts` checks the logs of simulated validators, whole and damaged, with code extracted from
 * the model and with the audit's `VoteRuleChecker`. Both must name the same broken rules for each
 * vote. Last, each use of a rule is removed from the model in turn, and the proof must then fail.
 * verification/proof/README.md says what is proved.
 */

import { spawnSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { compareReaders } from './compare.ts'
import { ProofError, weakenings, Workspace } from './coq.ts'

const USAGE = `usage: npm run prove [-- --install] [--seed N]

Checks the proof that a shard never forks (verification/proof/README.md), compares its reader of logs with that
of the safety check on damaged logs, and shows that no rule can leave the model unnoticed.

  --install  installs Coq first if it is missing (Debian or Ubuntu, as root)
  --seed N   chooses the logs and their damage (default 1)

Exit codes: 0 all holds, 1 something does not, 2 wrong command line, 3 a program is missing.
`

function exit(code: number, message: string): never {
  console.error(message)
  process.exit(code)
}

function readFlags() {
  try {
    const flag = { type: 'boolean', default: false } as const
    const seed = { type: 'string', default: '1' } as const
    return parseArgs({ options: { help: flag, install: flag, seed } }).values
  } catch (error) {
    if (!(error instanceof TypeError)) throw error
    return exit(2, `${error.message}\n\n${USAGE}`)
  }
}

function ensureCoq(mayInstall: boolean): void {
  const missing = () =>
    ['coqc', 'ocamlopt'].filter((program) => spawnSync(program, ['-v']).status !== 0).join(' and ')
  if (missing() === '') return
  const install = ['install', '--yes', '--no-install-recommends', 'coq']
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  for (const words of mayInstall ? [['update'], install] : [])
    spawnSync('apt-get', words, { env, stdio: ['ignore', 'ignore', 'inherit'] })
  if (missing() === '') return
  const advice = mayInstall
    ? `"apt-get ${install.join(' ')}" failed: it needs Debian or Ubuntu, and root`
    : 'On Debian or Ubuntu, as root: npm run prove -- --install'
  exit(3, `Missing: ${missing()}. The proof needs Coq 8.16 and OCaml.\n${advice}`)
}

function prove(seed: number): void {
  using workspace = new Workspace()
  console.log('Coq checks the proof…')
  console.log(`✔ ${workspace.check()} theorems and lemmas hold; no axiom, nothing admitted`)
  const { votes, refused } = compareReaders((input) => workspace.read(input), seed)
  console.log(`✔ both readers refuse the same ${refused} of ${votes} votes, for the same rules`)
  const all = weakenings()
  for (const one of all) console.log(`✔ without ${one.rule}, ${workspace.firstFailure(one)} fails`)
  console.log(`\n${2 + all.length} passed, 0 failed`)
}

const { help, install, seed } = readFlags()
if (help) {
  process.stdout.write(USAGE)
  process.exit(0)
}
if (!/^\d{1,9}$/.test(seed))
  exit(2, `--seed: expected a whole number from 0 to 999999999, got ${seed}`)
ensureCoq(install)
try {
  prove(Number(seed))
} catch (error) {
  if (!(error instanceof ProofError)) throw error
  exit(1, `✖ ${error.message}`)
}
