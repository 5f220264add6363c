import { parentPort, workerData } from 'node:worker_threads'
import type { Mutant } from '../src/mutants/mutant.ts'
import { mutateOnLoad } from '../src/mutants/mutate-source.ts'
import type { ATTACKS } from './deal-attacks.ts'

/** A thread whose ledger has one naive rule: runs an attack, and posts the balances after it. */
const { edits, attack } = workerData as Pick<Mutant, 'edits'> & { attack: keyof typeof ATTACKS }
mutateOnLoad(edits)
const loaded = await import('./deal-attacks.ts')
parentPort?.postMessage(loaded.ATTACKS[attack](), [])
