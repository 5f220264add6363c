/**
 * The command `npm run chaos`. The simulator replaces most of the validator's host, so it cannot
 * find a fault in the use of sockets, files, threads or signals. A chaos run therefore starts real
 * validator processes under the operator's supervisor, and harms them while an honest client
 * records what it is told. Then it stops them, and compares that history with their files.
 *
 * Each scenario has a folder: `faults` is the default, `attack` has `hostile-clients` and
 * `hostile-member`, `contracts` has `hostile-contracts`, and `epochs`, `moves`, `deals` and
 * `slow-links` have those of their names. They share the client in `workload`, the comparison in
 * `checks`, and the control of the testnet in `testnet`. Some start the unchanged validator through
 * a program that first patches the process, so that the product needs no switch for what the patch
 * does.
 *
 * A run in which the faults had no effect proves nothing. So a scenario can list what is `missing`
 * beside its `violations`, and a clean run with something missing does not count and exits with 3
 * (`result.ts`). A seed repeats the schedule of faults, but not the timing of the processes. A new
 * scenario is named in `options.ts` and dispatched here.
 */

import { writeFileSync } from 'node:fs'
import { CommanderError } from 'commander'
import { type ChaosOptions, parseOptions } from './options.ts'
import { attackText } from './attack/attack-result.ts'
import { exitCodeOf, resultText } from './result.ts'
import { problemOfResultFile, resultFileOf } from './result-file.ts'

const exitCode = { badInput: 2, platformFailed: 3, interrupted: 130 } as const

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2))
  const file = options.json === null || options.json === '-' ? null : resultFileOf(options.json)
  const problem = file === null ? null : problemOfResultFile(file)
  if (problem !== null) {
    process.stderr.write(`${problem}\n`)
    return exitCode.badInput
  }
  const people = options.json === '-' ? process.stderr : process.stdout
  const say = (line: string) => void people.write(`${line}\n`)
  const interrupt = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => interrupt.abort(new Error('interrupted')))
  try {
    const { result, text } = await runScenario(options, say, interrupt.signal)
    say(text)
    const isKept = options.json === null || writeResult(file, result)
    return exitCodeOf(result) || (isKept ? 0 : exitCode.platformFailed)
  } catch (error) {
    if (!interrupt.signal.aborted) throw error
    say('Interrupted: nothing is proved.')
    return exitCode.interrupted
  }
}

/** Runs the chosen scenario, and returns its result as data and as text. */
async function runScenario(
  options: ChaosOptions,
  say: (line: string) => void,
  signal: AbortSignal,
) {
  const { scenario, seed, lengthMs } = options
  if (scenario === 'epochs') {
    say(`epochs with seed ${seed}: 2 shards x 4 validators`)
    return (await import('./epochs/epoch-run.ts')).runEpochs(options, say, signal)
  }
  if (scenario === 'moves') {
    say(`moves with seed ${seed}: 2 shards x 4 validators`)
    return (await import('./moves/move-run.ts')).runMoves(options, say, signal)
  }
  if (scenario === 'deals') {
    say(`deals with seed ${seed}: 3 shards x 4 validators`)
    return (await import('./deals/deal-run.ts')).runDeals(options, say, signal)
  }
  const [name, shards] = scenario === 'faults' ? ['Chaos', '2 shards'] : [scenario, '1 shard']
  say(`${name} with seed ${seed} for ${lengthMs / 1_000} s: ${shards} x 4 validators`)
  if (scenario === 'faults') {
    const { ChaosRun } = await import('./faults/chaos-run.ts')
    const result = await new ChaosRun(options, say, signal).run()
    return { result, text: resultText(result) }
  }
  if (scenario === 'slow-links')
    return (await import('./slow-links/link-run.ts')).runSlowLinks(options, say, signal)
  if (scenario === 'hostile-contracts')
    return (await import('./contracts/contract-run.ts')).runHostileContracts(options, say, signal)
  const { AttackRun } = await import('./attack/attack-run.ts')
  const result = await new AttackRun(scenario, options, say, signal).run()
  return { result, text: attackText(result) }
}

/**
 * Writes the result. If the file cannot be written, it prints the result instead and returns false,
 * so that a long run is not lost.
 */
function writeResult(file: string | null, result: object): boolean {
  const text = `${JSON.stringify(result, null, 2)}\n`
  try {
    if (file === null) process.stdout.write(text)
    else writeFileSync(file, text)
    return true
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    process.stderr.write(`--json: ${file} cannot be written any more (${reason})\n`)
    process.stdout.write(text)
    return false
  }
}

try {
  process.exitCode = await main()
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode && exitCode.badInput
  else {
    process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`)
    process.exitCode = exitCode.platformFailed
  }
}
