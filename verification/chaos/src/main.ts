import { writeFileSync } from 'node:fs'
import { ArgumentError, type ChaosArguments, chaosArguments, USAGE } from './arguments.ts'
import { attackText } from './attack/attack-result.ts'
import { exitCodeOf, resultText } from './chaos-result.ts'
import { problemOfResultFile, resultFileOf } from './result-file.ts'

const exitCode = { badInput: 2, platformFailed: 3, interrupted: 130 } as const

async function main(): Promise<number> {
  const given = chaosArguments(process.argv.slice(2))
  if (given === null) {
    process.stdout.write(USAGE)
    return 0
  }
  const file = given.json === null || given.json === '-' ? null : resultFileOf(given.json)
  const problem = file === null ? null : problemOfResultFile(file)
  if (problem !== null) {
    process.stderr.write(`${problem}\n`)
    return exitCode.badInput
  }
  const people = given.json === '-' ? process.stderr : process.stdout
  const say = (line: string) => void people.write(`${line}\n`)
  const interrupt = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => interrupt.abort(new Error('interrupted')))
  try {
    const { result, text } = await play(given, say, interrupt.signal)
    say(text)
    const isKept = given.json === null || writeResult(file, result)
    return exitCodeOf(result) || (isKept ? 0 : exitCode.platformFailed)
  } catch (error) {
    if (!interrupt.signal.aborted) throw error
    say('Interrupted: nothing is proved.')
    return exitCode.interrupted
  }
}

/** Plays what was asked for, and tells it for programs and for people. */
async function play(given: ChaosArguments, say: (line: string) => void, signal: AbortSignal) {
  const { play: attack, seed, lengthMs } = given
  if (attack === 'epochs') {
    say(`epochs with seed ${seed}: 2 shards x 4 validators`)
    return (await import('./epochs/epoch-run.ts')).runEpochs(given, say, signal)
  }
  if (attack === 'deals') {
    say(`deals with seed ${seed}: 3 shards x 4 validators`)
    return (await import('./deal-run.ts')).runDeals(given, say, signal)
  }
  const [name, shards] = attack === null ? ['Chaos', '2 shards'] : [attack, '1 shard']
  say(`${name} with seed ${seed} for ${lengthMs / 1_000} s: ${shards} x 4 validators`)
  if (attack === null) {
    const { ChaosRun } = await import('./run-chaos.ts')
    const result = await new ChaosRun(given, say, signal).run()
    return { result, text: resultText(result) }
  }
  const { AttackRun } = await import('./attack/attack-run.ts')
  const result = await new AttackRun(attack, given, say, signal).run()
  return { result, text: attackText(result) }
}

/**
 * A run takes minutes: where its file cannot be written any more, its result goes to standard
 * output, and this is false.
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
  const isInput = error instanceof ArgumentError
  const text = error instanceof Error ? (isInput ? error.message : error.stack) : String(error)
  process.stderr.write(`${text}\n${isInput ? `\n${USAGE}` : ''}`)
  process.exitCode = isInput ? exitCode.badInput : exitCode.platformFailed
}
