// Runs with the wrong addon: one worker finds the defect, and all threads must stop using the
// lanes.
import assert from 'node:assert/strict'
import { SignatureKernel } from '../../src/host/crypto/kernel.ts'
import { SignaturePool } from '../../src/host/crypto/signature-pool.ts'
import { jobOf, plainVerdicts, signedRows } from './signed-rows.ts'
import { CALLS_MAX, triggers } from './wrong-addon.ts'

// Under another prefix every row is forged.
const job = jobOf(signedRows(triggers.zeroSumRows), new Uint8Array(32))
const truth = Array(triggers.zeroSumRows).fill(0)
const said: string[] = []
const onLanesOff = (defect: string) => void said.push(defect)
const finder = SignaturePool.start({ workers: 1, jobsMax: 1, onLanesOff })
const other = SignaturePool.start({ workers: 1, jobsMax: 1 })
const here = SignatureKernel.load()
await other.verify(jobOf(signedRows(1)))
for (let call = 0; call < CALLS_MAX && said.length === 0; call++) await finder.verify(job)
for (const pool of [finder, other]) assert.deepEqual(plainVerdicts(await pool.verify(job)), truth)
assert.deepEqual([...here.verifyRows(job)], truth)
await Promise.all([finder.close(), other.close()])
process.stdout.write(said.join())
