import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import { MUTANTS } from './bank.ts'
import { InputError } from '../run/input-error.ts'
import type { HuntMessage, Mutant, MutantResult } from './mutant.ts'

const NAME_COLUMN = 58
const CATCHER_COLUMN = 28
/**
 * Processor time. A seed and its scenarios take a few seconds; the slowest, in which nothing goes
 * on, a minute or two.
 */
const SEED_MS_MAX = 10 * 60_000
const POLL_MS = 250
/** The core found its own promise broken, before a checker saw it from outside. */
const OWN_ASSERTION = /^own assertion/

/**
 * Hunts the mutants whose name has a text, on all cores; each has to be found within so many seeds.
 */
export async function runMutants(
  hunt: { readonly only: string; readonly seedsMax: number; readonly isQuick: boolean },
  say: (line: string) => void,
): Promise<readonly MutantResult[]> {
  const { only, seedsMax, isQuick } = hunt
  const waiting = MUTANTS.filter(
    ({ name, isRare }) => name.includes(only) && !(isQuick && isRare === true),
  )
  if (waiting.length === 0)
    throw new InputError([`--only: expected a part of a name of the bank, got ${only}`])
  const results: MutantResult[] = []
  const runThread = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const result = await huntMutant(mutant, { seedsMax, seedMsMax: SEED_MS_MAX })
      results.push(result)
      say(lineOf(result))
    }
  }
  await Promise.all(Array.from({ length: availableParallelism() }, runThread))
  say(summaryOf(results))
  return results
}

/**
 * Runs seeds on the node with this bug until a checker finds it, or a seed does not end.
 * @throws when the thread ends without an answer.
 */
export async function huntMutant(
  mutant: Mutant,
  { seedsMax, seedMsMax }: { readonly seedsMax: number; readonly seedMsMax: number },
): Promise<MutantResult> {
  const { name } = mutant
  const startMs = Date.now()
  let seeds = 0
  const worker = new Worker(new URL('mutant-worker.ts', import.meta.url), {
    workerData: { mutant, seedsMax },
  })
  const { promise, resolve, reject } = Promise.withResolvers<Omit<MutantResult, 'seconds'>>()
  let seedBegan = { seeds, usedMs: 0 }
  const onUsage = ({ user, system }: NodeJS.CpuUsage): void => {
    const usedMs = (user + system) / 1_000
    if (seedBegan.seeds !== seeds) seedBegan = { seeds, usedMs }
    if (usedMs - seedBegan.usedMs <= seedMsMax) return
    const message = `seed ${seeds + 1} has no end within ${seedMsMax / 60_000} minutes`
    resolve({ name, catcher: null, message, seeds, hasEnded: false })
  }
  // A thread that is starting or has ended has no usage; its end is reported below.
  const timer = setInterval(() => void worker.cpuUsage().then(onUsage, () => {}), POLL_MS)
  worker.on('message', (report: HuntMessage) => {
    if (report.kind === 'seed') seeds = report.seed
    else resolve(report.result)
  })
  worker.once('error', (cause) => reject(new Error(`mutant "${name}"`, { cause })))
  worker.once('exit', (code) =>
    reject(new Error(`mutant "${name}": its thread ended with ${code} and no answer`)),
  )
  try {
    const found = await promise
    return { ...found, seconds: (Date.now() - startMs) / 1_000 }
  } finally {
    clearInterval(timer)
    await worker.terminate()
  }
}

function summaryOf(results: readonly MutantResult[]): string {
  const caught = results.flatMap(({ catcher }) => catcher ?? [])
  const own = caught.filter((catcher) => OWN_ASSERTION.test(catcher)).length
  const endless = results.filter(({ hasEnded }) => !hasEnded).length
  const rest = endless === 0 ? '' : `; of ${endless} the hunt itself did not end`
  return `${caught.length} of ${results.length} seeded bugs were caught, ${own} of them by an assertion of the node's own${rest}`
}

function lineOf(result: MutantResult): string {
  const { name, catcher, message, seeds, seconds, hasEnded } = result
  const found = catcher ?? (hasEnded ? 'SURVIVED' : 'THE HUNT DID NOT END')
  return `${name.padEnd(NAME_COLUMN)} ${found.padEnd(CATCHER_COLUMN)} ${String(seeds).padStart(5)} seeds ${seconds.toFixed(1).padStart(7)} s  ${message.slice(0, 100)}`
}
