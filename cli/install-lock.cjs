// One installation at a time: two of npm in one folder would take each other's packages apart.
'use strict'

const fs = require('node:fs')
const path = require('node:path')
const { setTimeout: delay } = require('node:timers/promises')

const LOCK_BEAT_MS = 2000
/**
 * A holder touches its lock every two seconds; one that has not for this long is gone, whatever its
 * process id says.
 */
const LOCK_STALE_MS = 30_000

/** Returns the result of `work`, which runs once no other launcher is installing. */
exports.withInstallLock = async (folder, work) => {
  const file = path.join(folder, 'install.lock')
  fs.mkdirSync(folder, { recursive: true })
  await waitAndTake(file)
  const beat = setInterval(() => fs.utimesSync(file, new Date(), new Date()), LOCK_BEAT_MS)
  const remove = () => fs.rmSync(file, { force: true })
  process.on('exit', remove)
  try {
    return await work()
  } finally {
    clearInterval(beat)
    process.off('exit', remove)
    remove()
  }
}

async function waitAndTake(file) {
  let hasSaid = false
  while (!take(file)) {
    if (removeStale(file)) continue
    if (!hasSaid) process.stderr.write('Waiting for another shardnet command that is installing…\n')
    hasSaid = true
    await delay(300)
  }
}

/** A link appears at once and with its content, or not at all. */
function take(file) {
  const own = `${file}.${process.pid}`
  fs.writeFileSync(own, String(process.pid))
  try {
    fs.linkSync(own, file)
    return true
  } catch (error) {
    if (error.code !== 'EEXIST') throw error
    return false
  } finally {
    fs.unlinkSync(own)
  }
}

function removeStale(file) {
  try {
    const holder = Number(fs.readFileSync(file, 'utf8'))
    const isOld = Date.now() - fs.statSync(file).mtime.getTime() > LOCK_STALE_MS
    if (isAlive(holder) && !isOld) return false
    // Moved aside before it is deleted: of several that wait, one moves it.
    const aside = `${file}.stale.${process.pid}`
    fs.renameSync(file, aside)
    const moved = Number(fs.readFileSync(aside, 'utf8'))
    // Somebody took the lock between our look and our move: give it back.
    if (moved !== holder) fs.linkSync(aside, file)
    fs.unlinkSync(aside)
    return moved === holder
  } catch (error) {
    if (error.code !== 'ENOENT' && error.code !== 'EEXIST') throw error
    return true // Its holder released it while we looked.
  }
}

function isAlive(pid) {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return error.code === 'EPERM'
  }
}
