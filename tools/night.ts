import { join } from 'node:path'
import { projectRoot, run } from './run.ts'

/** What was clean with the present source; each night goes on behind the last one. */
const COUNTER = join(projectRoot, 'simulator/counters.json')
const words = process.argv.slice(2)
/**
 * Every suite of the gate, whatever its proof says, then what has an exhaustive form: tests,
 * simulator, real parts.
 */
const steps = [
  // Files and names on the command line are those of the tests.
  ...(words.length === 0 ? [['tools/gate.ts', '--all']] : []),
  ['tools/test.ts', '--exhaustive', ...words],
  ...(words.length === 0
    ? [
        ['simulator/src/run/main.ts', '--mutants'],
        ['simulator/src/run/main.ts', '--seeds', '50000', '--resume', COUNTER],
        ['simulator/src/run/main.ts', '--twins', '250000', '--resume', COUNTER],
        ['e2e/chaos/main.ts', '--play', 'hostile-clients'],
        ['e2e/chaos/main.ts', '--play', 'hostile-member'],
        ['e2e/chaos/main.ts', '--play', 'epochs', '--epochs', '200'],
        ['e2e/chaos/main.ts', '--play', 'deals'],
        ['e2e/main.ts', '--exhaustive'],
      ]
    : []),
]
let failed = false
for (const step of steps) if ((await run(process.execPath, step)) !== 0) failed = true
process.exitCode = failed ? 1 : 0
