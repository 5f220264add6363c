#!/usr/bin/env node
// Gives npm's solc the two commands of the native compiler that forge uses.
import { readFileSync } from 'node:fs'
import solc from 'solc'

if (process.argv.includes('--version'))
  console.log(`Version: ${solc.version().replace('.Emscripten.clang', '')}`)
else console.log(solc.compile(readFileSync(0, 'utf8')))
