// Bundles of what a testnet on this machine runs: one of them starts in a third of the time that
// its sources take, whose files Node has to find one by one. For launch.cjs, in its old syntax.
'use strict'

var childProcess = require('child_process')
var crypto = require('crypto')
var fs = require('fs')
var path = require('path')

var root = path.dirname(__dirname)
var folder = path.join(root, '.cache', 'programs')
var bundler = path.join(root, 'tools', 'programs', 'main.ts')

var areMade = false

/**
 * Makes the bundles unless they are those of the present sources. Without them, for whatever
 * reason, the sources run.
 */
function make(node) {
  areMade = areCurrent()
  if (areMade || !fs.existsSync(bundler)) return
  if (process.stderr.isTTY)
    process.stderr.write('Bundling the programs (once after each change of the sources)…\n')
  childProcess.spawnSync(node, [bundler, folder], { stdio: 'ignore' })
  areMade = areCurrent()
}

function areCurrent() {
  try {
    var inputs = JSON.parse(fs.readFileSync(path.join(folder, 'inputs.json'), 'utf8'))
    return Object.keys(inputs).every(function (file) {
      var bytes = fs.readFileSync(path.join(root, file))
      return crypto.createHash('sha256').update(bytes).digest('hex') === inputs[file]
    })
  } catch {
    return false // Nothing is bundled yet, or a source is gone.
  }
}

/** What to run for a source file: its bundle, or itself where none was made. */
function fileOf(source) {
  var bundled = path.join(folder, source.replace(/\.ts$/, '.js'))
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

module.exports = { make: make, fileOf: fileOf, variables: variables }
