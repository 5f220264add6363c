import type { LoadProgress } from '@shardnet/load-generator'
import type { Scrape } from '@shardnet/node/metrics'
import { must } from '@shardnet/protocol/primitives'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { reportsHome, tableText } from '@shardnet/cli'
import { type BenchTestnet, withBenchTestnet } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import { CpuProfile } from '../cpu-profile.ts'
import type { Figures } from '../figures.ts'
import { IN_FLIGHT_MAX, runClosedLoop } from '../saturate.ts'
import { type Flame, flameOf, flameOfProfile, partsOf } from './flames.ts'
import { pictureOf, type Wait } from './picture.ts'
import { MAIN_THREAD, threadTimesBetween, threadTimesOf, type ThreadTimes } from './threads.ts'

const TRANSACTIONS = 550_000
/** V8 compiles most of what is hot in this time. */
const WARM_UP_MS = 8_000
const FOR_MS_MAX = 20_000

/** Histograms of the validator, by what they time. */
const waitMetrics = {
  'own batch, from packing to its commit': 'shardnet_batches_order_seconds',
  'proposal, until a certificate': 'shardnet_consensus_certificate_seconds',
  'signature job, from hand-over to verdicts': 'shardnet_signatures_check_seconds',
  'fsync of the log': 'shardnet_log_fsync_seconds',
}

interface Moment extends Pick<LoadProgress, 'elapsedMs' | 'committed'> {
  readonly threads: ThreadTimes
  readonly scrapes: Promise<readonly Scrape[]>
}

/**
 * Where one validator spends its time at saturation. Writes a flame graph and V8's profile to
 * reports/profile, and prints the table by thread and area.
 */
export async function measureProfile(context: BenchContext): Promise<Figures> {
  const folder = join(reportsHome(), 'profile')
  const [profileFile, pictureFile] = [join(folder, 'main.cpuprofile'), join(folder, 'flames.svg')]
  await mkdir(folder, { recursive: true })
  await rm(profileFile, { force: true })
  const { first, last, waits } = await withSampler(profileFile, () =>
    withBenchTestnet(context.signal, (testnet) => saturate(testnet, context)),
  )
  const committed = last.committed - first.committed
  const threads = threadTimesBetween(first.threads, last.threads, committed)
  const profile = CpuProfile.parse(JSON.parse(await readFile(profileFile, 'utf8')))
  const work = workOf(threads, profile)
  const perSecond = Math.round((committed * 1_000) / (last.elapsedMs - first.elapsedMs))
  const title = `One validator of four at ${perSecond} committed transactions/s`
  await writeFile(pictureFile, pictureOf(title, waits, work))
  context.say(`\n${title}\n\n${tablesOf(threads, work, waits)}\n`)
  context.note('flame graph', pictureFile)
  context.note('profile', profileFile)
  return {}
}

/** Validators run from their sources, because the name of a file tells the area of a function. */
async function withSampler<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
  const sampler = new URL('sampler.ts', import.meta.url).href
  const settings = {
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${sampler}`,
    SHARDNET_PROFILE: file,
    SHARDNET_PROGRAMS: '',
  }
  const before = Object.keys(settings).map((name) => [name, process.env[name] ?? ''])
  Object.assign(process.env, settings)
  try {
    return await work()
  } finally {
    Object.assign(process.env, Object.fromEntries(before))
  }
}

/** Samples the first validator between two moments of a run. */
async function saturate(testnet: BenchTestnet, { signal, say }: BenchContext) {
  const pid = must(testnet.pids[0], 'a validator runs')
  const moments: Moment[] = []
  say(`profile: signing ${TRANSACTIONS} transactions`)
  await runClosedLoop(testnet, signal, {
    transactions: TRANSACTIONS,
    inFlightMax: IN_FLIGHT_MAX,
    warmUpMs: WARM_UP_MS,
    forMsMax: FOR_MS_MAX,
    onSigned: () => say('profile: sending'),
    onProgress: ({ elapsedMs, sent, committed }) => {
      // A fast machine has sent everything before the time is over.
      const share = Math.max(elapsedMs / FOR_MS_MAX, sent / TRANSACTIONS)
      if (share < ([WARM_UP_MS / FOR_MS_MAX, 1][moments.length] ?? Infinity)) return
      const scrapes = testnet.scrapeAll(signal).catch(() => [])
      moments.push({ elapsedMs, committed, threads: threadTimesOf([pid]), scrapes })
      process.kill(pid, 'SIGUSR2')
    },
  })
  const [first, last] = moments
  if (first === undefined || last === undefined || last.committed === first.committed)
    throw new Error('nothing was committed in the measured window')
  const [[before], [after]] = await Promise.all([first.scrapes, last.scrapes])
  if (before === undefined || after === undefined) throw new Error('a validator gave no metrics')
  return { first, last, waits: waitsBetween(before, after) }
}

function waitsBetween(before: Scrape, after: Scrape): readonly Wait[] {
  const grown = (name: string): number => after.total(name) - before.total(name)
  return Object.entries(waitMetrics).map(([name, metric]) => ({
    name,
    milliseconds: (1_000 * grown(`${metric}_sum`)) / Math.max(1, grown(`${metric}_count`)),
  }))
}

function workOf(threads: ThreadTimes, profile: CpuProfile): Flame {
  const work = flameOf('validator')
  for (const [kind, { works }] of threads) {
    const flame = kind === MAIN_THREAD ? flameOfProfile(profile, kind, works) : flameOf(kind, works)
    work.parts.set(kind, flame)
    work.microseconds += works
  }
  return work
}

function tablesOf(threads: ThreadTimes, work: Flame, waits: readonly Wait[]): string {
  const rows = partsOf(work).flatMap((thread) => [
    [
      thread.name,
      thread.microseconds.toFixed(1),
      threads.get(thread.name)?.waitsForCore.toFixed(1) ?? '',
    ],
    ...partsOf(thread).map(({ name, microseconds }) => [`  ${name}`, microseconds.toFixed(1)]),
  ])
  return [
    tableText([['µs a transaction', 'works', 'waits for a core'], ...rows]),
    tableText([
      ['waits', 'mean, ms'],
      ...waits.map(({ name, milliseconds }) => [name, milliseconds.toFixed(1)]),
    ]),
  ].join('\n\n')
}
