// Finds a Node that can run shardnet, for both launchers. In the old syntax of launch.cjs.
'use strict'

var fs = require('fs')
var path = require('path')
var installLock = require('./install-lock.cjs')
var processes = require('./processes.cjs')
/**
 * Packages that hold a plain Node binary, by platform. Only the first is in our lock (with several
 * of them npm 10 loses the link node_modules/.bin/node). Their newest versions differ from platform
 * to platform; `npm view NAME@VERSION dist.integrity` prints the hash.
 */
var packagedNodes = require('./packaged-nodes.json')

var NODE_NEEDED = [24, 12]

/**
 * Calls back with the path of a Node that can run the project, and with a sentence if it is not the
 * machine's: the one in `root`'s node_modules, or one that is fetched into `cache` once.
 */
module.exports = function findNode(root, cache, done) {
  var packaged = packagedNodes[process.platform + '-' + process.arch]
  var inTree = packaged && nodeBinary(root, packaged)
  var version = machineVersion(inTree)
  if (isNewEnough(version)) return done(process.execPath)
  var isSameMajor = version.split('.')[0] === String(NODE_NEEDED[0])
  var complaint =
    'Node ' + version + ' is older than ' + (isSameMajor ? NODE_NEEDED.join('.') : NODE_NEEDED[0])
  var giveUp = function (reason) {
    processes.fail(complaint + ', and ' + reason + '\n' + processes.INSTALL_NODE)
  }
  if (!packaged) return giveUp('no newer one can be fetched for this platform.')
  var note = complaint + ': using the bundled ' + packaged.version + '.'
  if (fs.existsSync(inTree)) return done(inTree, note)
  var home = path.join(cache, packaged.name + '-' + packaged.version)
  fetchOnce(packaged, home, function (failure) {
    if (failure) return giveUp('a newer one cannot be fetched into ' + home + ':\n' + failure)
    done(nodeBinary(home, packaged), note)
  })
}

function fetchOnce(packaged, home, done) {
  // Written last: without it the binary may be half a binary, or not the one of the hash.
  var mark = path.join(home, 'complete')
  var isThere = function () {
    return fs.existsSync(mark) && fs.existsSync(nodeBinary(home, packaged))
  }
  if (isThere()) return done()
  try {
    fs.mkdirSync(home, { recursive: true })
    fs.accessSync(home, fs.constants.W_OK)
  } catch (error) {
    return done(error.message)
  }
  installLock.hold(home, function (release) {
    if (isThere()) {
      release()
      return done()
    }
    if (fs.existsSync(mark)) fs.unlinkSync(mark)
    writeProject(packaged, home)
    // Settings of an npm that started us are in our environment.
    var words = ['ci', '--prefix', home, '--global=false', '--workspaces=false']
    processes.npm(home, words, 'Fetching Node ' + packaged.version, function (failure) {
      if (!failure) fs.writeFileSync(mark, '')
      release()
      done(failure)
    })
  })
}

/** A project with a lock: `npm ci` asks the user's registry, and refuses bytes of another hash. */
function writeProject(packaged, home) {
  var manifest = { private: true, dependencies: {} }
  manifest.dependencies[packaged.name] = packaged.version
  var lock = { lockfileVersion: 3, packages: { '': manifest } }
  lock.packages['node_modules/' + packaged.name] = {
    version: packaged.version,
    integrity: packaged.integrity,
  }
  fs.writeFileSync(path.join(home, 'package.json'), JSON.stringify(manifest))
  fs.writeFileSync(path.join(home, 'package-lock.json'), JSON.stringify(lock))
}

function nodeBinary(folder, packaged) {
  var name = process.platform === 'win32' ? 'node.exe' : 'node'
  return path.join(folder, 'node_modules', packaged.name, 'bin', name)
}

/**
 * npm puts node_modules/.bin first, so we may run on the bundled Node already: then npm knows the
 * machine's.
 */
function machineVersion(inTree) {
  var isBundled =
    inTree && fs.existsSync(inTree) && fs.realpathSync(process.execPath) === fs.realpathSync(inTree)
  var asked = isBundled && / node\/v([0-9.]+)/.exec(' ' + process.env.npm_config_user_agent)
  return asked ? asked[1] : process.versions.node
}

function isNewEnough(version) {
  var parts = version.split('.').map(Number)
  return parts[0] > NODE_NEEDED[0] || (parts[0] === NODE_NEEDED[0] && parts[1] >= NODE_NEEDED[1])
}
