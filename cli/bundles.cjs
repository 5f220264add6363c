// Bundles of what a testnet on this machine runs: one of them starts in a third of the time that
// its sources take, whose files Node has to find one by one.
'use strict'

const childProcess = require('node:child_process')
const fs = require('node:fs')
const path = require('node:path')

const root = path.dirname(__dirname)
const folder = path.join(root, '.cache', 'programs')
const bundler = path.join(root, 'tools', 'programs', 'main.ts')
/** The help and the completion scripts of the bundled command. */
const texts = path.join(folder, 'texts.json')

let areMade = false

/**
 * Makes the bundles unless they are those of the present sources. Without them, for whatever
 * reason, the sources run.
 * @param isInspection whether only `ls` or `status` will run, which have far fewer sources.
 */
function make(isInspection = false) {
  const list = isInspection ? 'inspection.json' : 'inputs.json'
  areMade = areCurrent(list)
  if (areMade || !fs.existsSync(bundler)) return
  if (process.stderr.isTTY)
    process.stderr.write('Bundling the programs (once after each change of the sources)…\n')
  childProcess.spawnSync(process.execPath, [bundler, folder], { stdio: 'ignore' })
  areMade = areCurrent(list)
}

function areCurrent(list) {
  try {
    const inputs = JSON.parse(fs.readFileSync(path.join(folder, list), 'utf8'))
    return Object.entries(inputs).every(([file, known]) => isUnchanged(`${root}/${file}`, known))
  } catch {
    return false // Nothing is bundled yet, or a source is gone.
  }
}

/**
 * Reads a file only if it may have changed. Every write sets a file's ctime, and unlike the mtime
 * no program can set it back.
 */
function isUnchanged(file, { hash, stamp }) {
  const { ctimeMs, ino, size } = fs.statSync(file)
  if (stamp === `${ctimeMs} ${ino} ${size}`) return true
  return require('node:crypto').hash('sha256', fs.readFileSync(file)) === hash
}

/** What to run for a source file: its bundle, or itself where none was made. */
function fileOf(source) {
  const bundled = path.join(folder, source.replace(/\.ts$/, '.js'))
  return areMade && fs.existsSync(bundled) ? bundled : path.join(root, source)
}

/**
 * The variables of what we start. SHARDNET_PROGRAMS says where the bundles are
 * (node/src/config/program-file.ts).
 */
function variables() {
  return {
    NODE_COMPILE_CACHE: path.join(root, '.cache', 'compile'),
    SHARDNET_PROGRAMS: areMade ? folder : '',
  }
}

module.exports = { make, hasMade: () => areMade, fileOf, texts, variables }
