// Both launchers call this first, so that an older Node ends with a sentence and not with an error
// from the middle of a program.
'use strict'

const NEEDED = 26

exports.checkNodeVersion = () => {
  if (Number.parseInt(process.versions.node, 10) >= NEEDED) return
  const found = `${process.execPath} is ${process.versions.node}`
  console.error(`Please install Node ${NEEDED} or newer from https://nodejs.org: ${found}.`)
  process.exit(3)
}
