#!/usr/bin/env node
// kubectl finds its plugins on the PATH by this name. The plugin is `shardnet … --cluster`.
'use strict'

const words = process.argv.slice(2)
// Before all other flags, so that none of them can take it for its value.
const place = words.concat('--').findIndex((word) => /^-./.test(word))
const isHelp = place === 0 || words[0] === 'help' || words.includes('--help')
if (!isHelp) process.argv.splice(2 + place, 0, '--cluster')
module.exports = require('./launch.cjs')
