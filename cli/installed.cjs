#!/usr/bin/env node
// The launcher of the npm package, which has it as launch.cjs (tools/release/pack-command.ts).
// The programs are bundled already, and nothing is written to its folder.
'use strict'

require('./node-version.cjs').checkNodeVersion()

const fs = require('node:fs')
const os = require('node:os')
const path = require('node:path')
const shortcuts = require('./shortcuts.cjs')

const root = path.dirname(__dirname)
const manifest = require(path.join(root, 'package.json'))

main(process.argv.slice(2))

function main(words) {
  const programs = path.join(root, 'programs')
  const variables = {
    NODE_COMPILE_CACHE: path.join(userCacheFolder(), 'compile'),
    SHARDNET_PROGRAMS: programs,
    SHARDNET_COMMAND: typedCommand(),
    // What `shardnet operator` gives a Testnet that names no image.
    SHARDNET_IMAGE: process.env.SHARDNET_IMAGE || manifest.shardnet.image,
  }
  if (shortcuts.answer(words, path.join(programs, 'texts.json'), variables)) return

  const processes = require('./processes.cjs')
  processes.endWithNpm()
  // `launch()` of src/library/launch.js asks for its host by this word.
  const file = words[0] === 'library:host' ? 'library/host.js' : 'main.js'
  processes.run([path.join(programs, 'cli', 'src', file), ...words], variables)
}

/** As tools/user-cache-folder.ts. */
function userCacheFolder() {
  const configured = process.env.XDG_CACHE_HOME || ''
  const caches = path.isAbsolute(configured) ? configured : path.join(os.homedir(), '.cache')
  return path.join(caches, 'shardnet')
}

/** What starts this very package again from the user's shell: messages advise commands with it. */
function typedCommand() {
  // npm adds the folders of a project's bins for the time of one command.
  const lasting = (process.env.PATH || '')
    .split(path.delimiter)
    .filter((folder) => path.basename(folder) !== '.bin')
  if (leadsHere(lasting)) return 'shardnet'
  if (leadsHere(binFoldersAbove(process.cwd()))) return 'npx shardnet'
  if (isFromRegistryByNpx()) return `npx ${manifest.name}@${manifest.version}`
  return /^[-\w./@+]+$/.test(__filename)
    ? __filename
    : "'" + __filename.replace(/'/g, "'\\''") + "'"
}

/** Whether the first `shardnet` in these folders is this file. */
function leadsHere(folders) {
  const bins = folders.map((folder) => path.join(folder, 'shardnet'))
  // In an install from git, the command is a file that loads this one (git-install.cjs).
  const typed = path.join(path.dirname(require.main.filename), 'launch.cjs')
  const first = bins.find((bin) => fs.existsSync(bin))
  return first !== undefined && fs.realpathSync(first) === typed
}

function binFoldersAbove(folder) {
  const own = [path.join(folder, 'node_modules', '.bin')]
  return path.dirname(folder) === folder ? own : own.concat(binFoldersAbove(path.dirname(folder)))
}

/** npx installs into a project in its cache, which depends on a version, a file or an address. */
function isFromRegistryByNpx() {
  const project = path.dirname(path.dirname(root))
  if (path.basename(path.dirname(project)) !== '_npx') return false
  const dependencies = require(path.join(project, 'package.json')).dependencies || {}
  return /^[~^]?\d/.test(dependencies[manifest.name] || '')
}
