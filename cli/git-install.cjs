// The root's `prepare` script. For `npm install git+URL`, npm clones the repository into its cache,
// runs this there, and installs what the clone then holds. So this builds the package of a release,
// and puts it in the place of the sources. Anywhere else it does nothing.
//
// npm reads `bin` and `dependencies` before this runs, and a global install loses dependencies
// (see `unlinkClone`). So the root has none, and the package brings its own, in a folder of which
// npm knows nothing.
'use strict'

const { execFileSync } = require('node:child_process')
const fs = require('node:fs')
const path = require('node:path')
const processes = require('./processes.cjs')

const root = path.dirname(__dirname)
const PACKED = 'packed'
/** The folders that users and Solidity's tools reach by their paths in the package. */
const OPENED_BY_PATH = ['contracts', 'examples']

if (isCloneOfNpm()) void main()

function isCloneOfNpm() {
  const { npm_config_cache: cache = '', npm_package_resolved: packed = '' } = process.env
  // npm's install inside the clone may run the script too, but only the run before packing counts.
  if (path.basename(packed) !== path.basename(root)) return false
  const clones = path.join(cache, '_cacache', 'tmp')
  return fs.existsSync(clones) && path.dirname(root) === fs.realpathSync(clones)
}

async function main() {
  unlinkClone()
  require('./node-version.cjs').checkNodeVersion()
  delete process.env.npm_config_global
  delete process.env.npm_config_location
  if (!fs.existsSync(path.join(root, 'node_modules', '.package-lock.json')))
    await processes.npm(root, ['ci', '--include=dev', '--include=optional'], 'Installing the tools')
  const stage = path.join(root, '.cache', 'git-install')
  const words = [path.join(root, 'tools', 'pack.ts'), '--out', stage]
  const [archive] = execFileSync(process.execPath, words, { encoding: 'utf8' }).split('\n')
  const install = ['install', '--prefix', stage, '--install-strategy=shallow', archive]
  await processes.npm(stage, install, 'Installing the add-ons')
  fs.renameSync(path.join(stage, 'node_modules', 'shardnet'), path.join(root, PACKED))
  for (const name of fs.readdirSync(root))
    if (name !== PACKED) fs.rmSync(path.join(root, name), { recursive: true })
  writeEntries()
}

/**
 * npm passes `--global` on to its install inside the clone, which therefore replaces the folder
 * that the package is meant for by a link to the clone (https://github.com/npm/cli/issues/3692).
 */
function unlinkClone() {
  const prefix = process.env.npm_config_global_prefix ?? ''
  const lib = process.platform === 'win32' ? '' : 'lib'
  const target = path.join(prefix, lib, 'node_modules', 'shardnet')
  if (!fs.existsSync(target) || fs.realpathSync(target) !== root) return
  fs.unlinkSync(target)
  fs.mkdirSync(target)
}

/** Writes a manifest and commands that lead into the packed package. */
function writeEntries() {
  const text = fs.readFileSync(path.join(root, PACKED, 'package.json'), 'utf8')
  const moved = JSON.parse(text, (_, value) =>
    typeof value === 'string' ? value.replace(/^\.\//, `./${PACKED}/`) : value,
  )
  const manifest = { ...moved, dependencies: undefined, bundleDependencies: undefined }
  fs.writeFileSync(path.join(root, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  fs.mkdirSync(path.join(root, 'cli'))
  for (const bin of Object.values(manifest.bin)) {
    const script = `#!/usr/bin/env node\nrequire('../${PACKED}/${bin}')\n`
    fs.writeFileSync(path.join(root, bin), script, { mode: 0o755 })
  }
  for (const name of [...OPENED_BY_PATH, 'LICENSE', 'README.md'])
    fs.cpSync(path.join(root, PACKED, name), path.join(root, name), { recursive: true })
}
