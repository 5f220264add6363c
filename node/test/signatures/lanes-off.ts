// A process of its own, because nothing switches the lanes on again. Prints what the pool reports.
import assert from 'node:assert/strict'
import { processLanes } from '../../src/host/crypto/lanes-switch.ts'
import { SignaturePool } from '../../src/host/crypto/signature-pool.ts'
import { jobOf, signedRows } from './signed-rows.ts'

const said: string[] = []
const pool = SignaturePool.start({ workers: 1, jobsMax: 1, onLanesOff: (one) => said.push(one) })
const job = { ...jobOf(signedRows(1)), isUrgent: true }
processLanes.switchOff('refusedValid')
const answer = pool.verify(job)
assert.equal(said.length, 1, 'it is reported before a worker could answer')
await answer
await pool.verify(job)
await pool.close()
process.stdout.write(said.join())
