#!/usr/bin/env node
// The way into a clone: every npm script and the bin `shardnet` start here.
//
// It runs before anything is installed, so it requires nothing but Node's own modules and those
// beside it. It does three things:
//   1. installs what is missing, behind one line, one launcher at a time;
//   2. bundles the programs of a testnet anew when a source changed: they start in a third of the
//      time;
//   3. runs the command, hands signals on and passes the exit code back.
//
// `npm start` cannot use pre-scripts for the first: .npmrc says `ignore-scripts=true`, which
// silences those as well.
'use strict'

require('./node-version.cjs').checkNodeVersion()

const childProcess = require('node:child_process')
const fs = require('node:fs')
const path = require('node:path')
const bundles = require('./bundles.cjs')
const { withInstallLock } = require('./install-lock.cjs')
const processes = require('./processes.cjs')
const shortcuts = require('./shortcuts.cjs')

const root = path.dirname(__dirname)
const cache = path.join(root, '.cache')

/**
 * What npm installs for a command: the parts that run a testnet, or the tools of a contributor as
 * well.
 */
const RUN_TIME = 'run-time'
const EVERYTHING = 'development'

/**
 * Commands with a program of their own; with `testnets` they start some on this machine. Every
 * other word, `start` included, is for the command line in cli/src.
 */
const programs = {
  test: { testnets: true, needs: EVERYTHING, file: 'tools/test.ts' },
  pack: { needs: EVERYTHING, file: 'tools/pack.ts' },
  suites: { testnets: true, needs: EVERYTHING, file: 'tools/suites.ts' },
  'check:code': { needs: EVERYTHING, file: 'tools/check.ts' },
  fmt: { needs: EVERYTHING, file: 'tools/format.ts' },
  generate: { needs: EVERYTHING, file: 'tools/generate.ts' },
  'test:infra': { needs: EVERYTHING, file: 'tools/test-infra.ts' },
  bench: { testnets: true, needs: RUN_TIME, file: 'verification/bench/src/main.ts' },
  sim: { needs: RUN_TIME, file: 'verification/simulator/src/run/main.ts' },
  prove: { needs: RUN_TIME, file: 'verification/proof/main.ts' },
  chaos: { testnets: true, needs: RUN_TIME, file: 'verification/chaos/src/main.ts' },
  // Started by cli/src/library/launch.ts.
  'library:host': { testnets: true, needs: RUN_TIME, file: 'cli/src/library/host.ts' },
  image: { needs: EVERYTHING, file: 'tools/image.ts' },
  release: { needs: EVERYTHING, file: 'tools/release.ts' },
}
const commandLine = { testnets: true, needs: RUN_TIME, file: 'cli/src/main.ts' }

void main()

async function main() {
  const word = process.argv[2]
  const isOwn = Object.hasOwn(programs, word)
  const program = isOwn ? programs[word] : commandLine
  const words = process.argv.slice(isOwn ? 3 : 2)
  processes.endWithNpm()
  const isFresh =
    !isInstalled(program.needs) && (await withInstallLock(cache, () => install(program.needs)))
  if (program.testnets) bundles.make(!isOwn && shortcuts.isInspection(words))
  if (isFresh || !fs.existsSync(path.join(cache, 'compile'))) prepare()
  if (!isOwn && bundles.hasMade() && shortcuts.answer(words, bundles.texts, bundles.variables()))
    return
  processes.run([bundles.fileOf(program.file), ...words], bundles.variables())
}

/**
 * Brings everything of that phase into node_modules, in the versions of the lock. Returns false if
 * another launcher has just done so.
 */
async function install(phase) {
  if (isInstalled(phase)) return false
  // `npm ci` empties node_modules, which must not happen under a running testnet: it is for the
  // first time only. Later `npm install --no-save` brings node_modules to what the lock says and
  // leaves the lock alone.
  const installed = readPackages('node_modules/.package-lock.json')
  const hasTools = Object.values(installed ?? {}).some((entry) => entry.dev)
  const verb = installed ? ['install', '--no-save'] : ['ci']
  const scope = hasTools || phase === EVERYTHING ? '--include=dev' : '--omit=dev'
  const words = [...verb, scope, '--include=optional']
  await processes.npm(root, words, `Installing the ${phase} packages`)
  if (!isInstalled(phase)) processes.fail('npm finished, but packages are still missing.')
  return true
}

/**
 * npm writes what it has installed to node_modules/.package-lock.json when it is done, so an
 * interrupted install, a changed lock and a missing phase all show as a difference. Optional
 * packages may be missing: they depend on the platform.
 */
function isInstalled(phase) {
  const wanted = readPackages('package-lock.json')
  const installed = readPackages('node_modules/.package-lock.json')
  if (!wanted)
    return processes.fail(
      'package-lock.json cannot be read: is this a complete clone? An install from git needs its build script, so leave out --ignore-scripts.',
    )
  if (!installed) return false
  return Object.entries(wanted).every(([place, entry]) => {
    const found = installed[place]
    if (found) return found.version === entry.version && found.integrity === entry.integrity
    return place === '' || entry.optional || entry.devOptional || (entry.dev && phase === RUN_TIME)
  })
}

function readPackages(file) {
  try {
    return JSON.parse(fs.readFileSync(path.join(root, file), 'utf8')).packages
  } catch {
    return undefined // Missing or half-written: both mean that nothing is known to be installed.
  }
}

/**
 * Loads the program once after an install, so that compiled code and the default accounts lie in
 * .cache for the first start.
 */
function prepare() {
  const file = bundles.fileOf('cli/src/prepare.ts')
  const env = processes.environment(bundles.variables())
  if (fs.existsSync(file))
    childProcess.spawnSync(process.execPath, [file], { stdio: 'ignore', env })
}
