// How both launchers start npm and programs.
'use strict'

const childProcess = require('node:child_process')
const { once } = require('node:events')
const fs = require('node:fs')
const os = require('node:os')
const path = require('node:path')

/** Exit code of a failure of the platform itself, as everywhere in shardnet. */
const PLATFORM_FAILED = 3
const NPM_POLL_MS = 250

let interruptedBy
let hasGotSignal = false

/** Runs npm in a folder behind one line. If it fails, shows its output and ends this process. */
async function npm(folder, words, title) {
  const progress = showProgress(title)
  const quiet = [
    '--no-audit',
    '--no-fund',
    '--loglevel=error',
    '--ignore-scripts',
    '--no-update-notifier',
  ]
  const [command, ...script] = npmCommand()
  const child = childProcess.spawn(command, [...script, ...words, ...quiet], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32' && script.length === 0,
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  // On Ctrl-C npm would first put back what it took apart, for many seconds. A first installation
  // has nothing to put back, and what is half there counts as nothing (isInstalled).
  passSignals(child, words[0] === 'ci' ? 'SIGKILL' : undefined)
  const [code, signal] = await once(child, 'close').catch(({ message }) => {
    progress.stop(false)
    fail(`npm could not be started (${message}): it comes with Node, see https://nodejs.org`)
  })
  if (signal || interruptedBy) process.exit(exitCodeOf(code, interruptedBy || signal))
  progress.stop(code === 0)
  if (code !== 0) fail(`${output.trim()}\nnpm ${words.join(' ')} failed, see above.`)
}

/** The npm that started us, if one did. */
function npmCommand() {
  const script = process.env.npm_execpath
  if (!script || !/^np[mx]-cli\.js$/.test(path.basename(script)) || !fs.existsSync(script))
    return ['npm']
  return [process.execPath, path.join(path.dirname(script), 'npm-cli.js')]
}

/**
 * One line that counts the seconds on a terminal, one plain line elsewhere. Standard output stays
 * untouched.
 */
function showProgress(title) {
  const startedAt = Date.now()
  const seconds = () => `${Math.round((Date.now() - startedAt) / 1000)} s`
  if (!process.stderr.isTTY) {
    process.stderr.write(`${title} (once)…\n`)
    return { stop: () => {} }
  }
  const draw = () => process.stderr.write(`\r${title} (once)… ${seconds()} `)
  draw()
  const timer = setInterval(draw, 1000)
  return {
    stop: (isDone) => {
      clearInterval(timer)
      process.stderr.write(`\r${title} (once)… ${seconds()}${isDone ? ', done.' : ''}\n`)
    },
  }
}

/** The environment of a program: ours, with these variables. */
function environment(variables) {
  return { ...process.env, NO_PROXY: unproxied(), no_proxy: unproxied(), ...variables }
}

/**
 * A proxy knows nothing of this machine: NODE_USE_ENV_PROXY=1 would ask it for our validators as
 * well.
 */
function unproxied() {
  const typed = process.env.no_proxy || process.env.NO_PROXY || ''
  if (typed.trim() === '*') return typed
  return (typed ? typed + ',' : '') + 'localhost,127.0.0.1,[::1]'
}

/**
 * Runs a program in our place: signals are handed on, and its exit code is ours. SIGKILL cannot be
 * handed on, so the program also gets a channel that closes when we end.
 */
function run(words, variables) {
  const stdio = ['inherit', 'inherit', 'inherit', 'ipc']
  const child = childProcess.spawn(process.execPath, words, { stdio, env: environment(variables) })
  child.on('error', ({ message }) => fail(`${process.execPath} could not be started: ${message}`))
  child.on('exit', (code, signal) => process.exit(exitCodeOf(code, signal)))
  passSignals(child)
}

/**
 * A terminal sends Ctrl-C to every process in front of it, so the child has it already: only where
 * there is no terminal it is handed on. In both cases we stay until the child has come to its
 * orderly end.
 */
function passSignals(child, instead) {
  const hasTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      hasGotSignal = true
      // Without a terminal, as under nohup, the command is meant to outlive one.
      if (signal === 'SIGHUP' && !hasTerminal) return
      interruptedBy = signal
      if (instead || !hasTerminal || signal === 'SIGTERM') child.kill(instead || signal)
    })
  }
}

/**
 * Takes the end of `npm start` or `npx` for a SIGTERM. npm runs its command in a shell and hands
 * signals only to that, and dash then ends without handing them on.
 */
function endWithNpm() {
  const script = process.env.npm_lifecycle_script
  const shell = process.ppid
  const words = readProcessFile(shell, 'cmdline').split('\0')
  const isNpmShell = script && words[1] === '-c' && words[2].startsWith(script)
  // A script with & may want us to outlive it.
  if (!isNpmShell || /[^&>]&(?!&)/.test(script)) return
  const npmId = findParent(shell)
  const timer = setInterval(() => {
    if (process.ppid === shell && findParent(shell) === npmId) return
    clearInterval(timer)
    // A signal to the whole group, such as Ctrl-C, must not count twice.
    if (!hasGotSignal) process.kill(process.pid, 'SIGTERM')
  }, NPM_POLL_MS)
  timer.unref()
}

function findParent(pid) {
  return /^PPid:\s*(\d+)/m.exec(readProcessFile(pid, 'status'))?.[1]
}

function readProcessFile(pid, name) {
  try {
    return fs.readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch {
    return '' // The process has ended, or this is not Linux.
  }
}

function exitCodeOf(code, signal) {
  return signal ? 128 + (os.constants.signals[signal] || 0) : code
}

function fail(message) {
  process.stderr.write(`${message}\n`)
  process.exit(PLATFORM_FAILED)
}

module.exports = {
  endWithNpm,
  environment,
  fail,
  npm,
  run,
}
