/**
 * A validator's program for a local testnet with two releases. The seats 0 and 1 of each shard run
 * the bundles in the folder that `PREVIOUS_PROGRAMS` names, and the others run this build.
 */
import { readFileSync } from 'node:fs'
import { resolveProgramPath } from '@shardnet/node/config'

const config = JSON.parse(readFileSync(process.argv[3] ?? '', 'utf8')) as { validator: number }
if (config.validator < 2) process.env['SHARDNET_PROGRAMS'] = process.env['PREVIOUS_PROGRAMS']
await import(resolveProgramPath('node/src/host/main.ts'))
