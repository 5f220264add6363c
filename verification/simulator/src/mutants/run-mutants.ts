import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import { InputError } from '@shardnet/node/config'
import { MUTANTS } from './bank.ts'
import type { SearchMessage, Mutant, MutantResult } from './mutant.ts'

const NAME_COLUMN = 58
const INVARIANT_COLUMN = 28
/**
 * Processor time. A seed and its scenarios take a few seconds; the slowest, in which nothing goes
 * on, a minute or two.
 */
const SEED_MS_MAX = 10 * 60_000
const POLL_MS = 250
/** The node's own assertion failed, before a checker saw it from outside. */
const OWN_ASSERTION = /^own assertion/

/**
 * Searches for the mutants whose name has a text, on all cores; each has to be found within so many
 * seeds.
 */
export async function runMutants(
  options: { readonly only: string; readonly seedsMax: number; readonly isQuick: boolean },
  log: (line: string) => void,
): Promise<readonly MutantResult[]> {
  const { only, seedsMax, isQuick } = options
  const waiting = MUTANTS.filter(
    ({ name, isRare }) => name.includes(only) && !(isQuick && isRare === true),
  )
  if (waiting.length === 0)
    throw new InputError([`--only: expected a part of a seeded bug's name, got ${only}`])
  const results: MutantResult[] = []
  const runThread = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const result = await searchForMutant(mutant, { seedsMax, seedMsMax: SEED_MS_MAX })
      results.push(result)
      log(lineOf(result))
    }
  }
  await Promise.all(Array.from({ length: availableParallelism() }, runThread))
  log(summaryOf(results))
  return results
}

/**
 * Runs seeds on the node with this bug until a checker finds it, or a seed does not end.
 * @throws when the thread ends without an answer.
 */
export async function searchForMutant(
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
    resolve({ name, caughtBy: null, message, seeds, hasEnded: false })
  }
  // A thread that is starting or has ended has no usage; its end is reported below.
  const timer = setInterval(() => void worker.cpuUsage().then(onUsage, () => {}), POLL_MS)
  worker.on('message', (report: SearchMessage) => {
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
  const caught = results.flatMap(({ caughtBy }) => caughtBy ?? [])
  const own = caught.filter((caughtBy) => OWN_ASSERTION.test(caughtBy)).length
  const endless = results.filter(({ hasEnded }) => !hasEnded).length
  const rest = endless === 0 ? '' : `; of ${endless} the search itself did not end`
  return `${caught.length} of ${results.length} seeded bugs were caught, ${own} of them by an assertion of the node's own${rest}`
}

function lineOf(result: MutantResult): string {
  const { name, caughtBy, message, seeds, seconds, hasEnded } = result
  const found = caughtBy ?? (hasEnded ? 'SURVIVED' : 'THE SEARCH DID NOT END')
  return `${name.padEnd(NAME_COLUMN)} ${found.padEnd(INVARIANT_COLUMN)} ${String(seeds).padStart(5)} seeds ${seconds.toFixed(1).padStart(7)} s  ${message.slice(0, 100)}`
}
