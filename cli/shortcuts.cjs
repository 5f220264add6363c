// The command lines that both launchers answer without a second process, which would take longer
// to start than these take to run.
'use strict'

const path = require('node:path')
const { pathToFileURL } = require('node:url')

/**
 * Answers a command line in this process, if it asks for a fixed text or inspects this machine's
 * testnets.
 * @param texts the file that src/fixed-texts.ts has written.
 * @param variables those that a program would get.
 * @returns whether it does.
 */
function answer(words, texts, variables) {
  const text = findFixedText(words.join(' '), texts)
  if (text !== undefined) {
    console.log(text.trim())
    return true
  }
  if (!isInspection(words)) return false
  Object.assign(process.env, variables)
  void import(pathToFileURL(path.join(variables.SHARDNET_PROGRAMS, 'cli', 'src', 'inspect.js')))
  return true
}

function findFixedText(typed, texts) {
  if (typed === '--version') return require(path.join(__dirname, '..', 'package.json')).version
  const line = (typed || 'help').replace(/^help(?: (\S+))?$/, '$1 --help').trimStart()
  if (!line.endsWith('--help') && !line.startsWith('completion ')) return undefined
  return require(texts)[line]
}

/** Whether src/inspect.ts can run these words. */
function isInspection(words) {
  return (
    ['ls', 'status'].includes(words[0]) && !words.includes('--cluster') && !words.includes('--help')
  )
}

module.exports = { answer, isInspection }
