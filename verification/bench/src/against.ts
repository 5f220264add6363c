import { execFile, execFileSync, spawn } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { z } from 'zod'
import { exitCode, InputError, reportOf } from '@shardnet/cli'
import { type AgainstArguments, parseAgainstArguments } from './against-arguments.ts'
import { memoryOf } from './process-readings.ts'

const usage = `usage: npm run bench -- --against COMMIT [--repeat N] [--at-once] [--saturation | --half-load [--rate N]]

Compares the first minute of these sources with that of a commit: both do the same in turns, so that what disturbs the machine for a while
disturbs both. The commit is cloned into a temporary folder, and installs its packages there. Two minutes and a half for each of N pairs
(default 3) on an idle machine.

--at-once compares only the processor time of a transaction, with both sides running at the same time. That shows differences of a few
per cent on a machine whose speed changes. A minute for each pair.

--saturation compares only cpuMicrosecondsPerTransaction of each side's own \`npm run bench -- saturation\`: in turns, or with --at-once
at the same time. Two minutes for each pair.

--half-load compares only the median latency of one shard of four, in turns, with both sides at the same rate: half of what the commit
commits at saturation, which is measured first, or --rate transactions a second. A minute and a half for each pair.
`

const root = join(import.meta.dirname, '..', '..', '..')
const LOAD_SECONDS = 30
/** Validators have their work for so long when their memory is read. */
const MEMORY_AT_MS = 20_000
const SHARED_TESTNET = ['--duration', `${LOAD_SECONDS}s`]
const ONE_SHARD = [...SHARED_TESTNET, '--shards', '1', '--validators', '4', '--rate', '250']
const BUSY_SHARD = ['--duration', '45s', '--shards', '1', '--validators', '4', '--rate', '500']

/** What we read of a run's result.json; all versions write it. */
const Result = z.object({
  committedPerSecond: z.number(),
  latency: z.object({ summary: z.object({ p50Ms: z.number() }).nullable() }),
  resources: z.object({ fromMs: z.number(), toMs: z.number(), cpuSeconds: z.number() }),
})

/** What we read of the JSON of a bench. */
const Bench = z.object({
  figures: z.object({
    cpuMicrosecondsPerTransaction: z.object({ median: z.number() }),
    signedCommittedPerSecond: z.object({ median: z.number() }),
  }),
})

interface Run {
  readonly firstBlockSeconds: number
  readonly megabytes: number
  readonly result: z.infer<typeof Result>
}

/** What one turn of one side comes to. */
type Turn = Readonly<Record<keyof typeof figures, number>>

/** By name what a figure is, and at most how much of the other side's it should be. */
const figures = {
  firstBlock: { text: 'first block of npm start, s', aim: 0.45 },
  latency: { text: 'median latency of npm start, ms', aim: 0.3 },
  cores: { text: 'cores of one shard of four at 250 transactions/s', aim: 0.65 },
  memory: { text: 'memory of a validator of npm start, MB', aim: 0.8 },
} as const

/** Runs `shardnet start` of a clone to its end. */
async function start(clone: string, words: readonly string[]): Promise<Run> {
  const out = mkdtempSync(join(tmpdir(), 'shardnet-against-'))
  const launcher = join(clone, 'cli', 'launch.cjs')
  const child = spawn('node', [launcher, 'start', ...words, '--out', out], { cwd: clone })
  let said = ''
  let megabytes = 0
  let reading: NodeJS.Timeout | undefined
  const listen = (text: string): void => {
    said += text
    if (reading === undefined && said.includes('First block'))
      reading = setTimeout(() => (megabytes = megabytesOf(clone)), MEMORY_AT_MS)
  }
  child.stdout.setEncoding('utf8').on('data', listen)
  child.stderr.setEncoding('utf8').on('data', listen)
  await new Promise((resolve) => child.once('close', resolve))
  clearTimeout(reading)
  const seconds = /First block of every shard (\d+\.\d) s/.exec(said)?.[1]
  if (seconds === undefined) throw new Error(`${clone} made no block:\n${said.slice(-2_000)}`)
  const result = Result.parse(JSON.parse(readFileSync(join(out, 'result.json'), 'utf8')))
  rmSync(out, { recursive: true })
  return { firstBlockSeconds: Number(seconds), megabytes, result }
}

/** Mean memory of the validators that a clone runs now. */
function megabytesOf(clone: string): number {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && isValidator(name, clone))
  return pids.reduce((sum, pid) => sum + memoryOf(Number(pid)).total, 0) / pids.length / 1e6
}

function isValidator(pid: string, clone: string): boolean {
  try {
    const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')
    return (
      words.includes('run') &&
      words.some((word) => word.startsWith(clone) && word.includes('/host/main.'))
    )
  } catch {
    return false // It ended meanwhile.
  }
}

async function measure(clone: string): Promise<Turn> {
  const usual = await start(clone, SHARED_TESTNET)
  const light = await start(clone, ONE_SHARD)
  const { fromMs, toMs, cpuSeconds } = light.result.resources
  return {
    firstBlock: usual.firstBlockSeconds,
    latency: usual.result.latency.summary?.p50Ms ?? Number.NaN,
    cores: (cpuSeconds * 1_000) / (toMs - fromMs),
    memory: usual.megabytes,
  }
}

/** Microseconds of all four validators. */
async function costOf(clone: string): Promise<number> {
  const { resources, committedPerSecond } = (await start(clone, BUSY_SHARD)).result
  return (1e9 * resources.cpuSeconds) / (resources.toMs - resources.fromMs) / committedPerSecond
}

/** The same at saturation. */
async function saturatedCostOf(clone: string): Promise<number> {
  return (await saturationOf(clone)).cpuMicrosecondsPerTransaction.median
}

/** Median latency in milliseconds at a rate. */
async function latencyOf(clone: string, rate: number): Promise<number> {
  const words = [...SHARED_TESTNET, '--shards', '1', '--validators', '4', '--rate', String(rate)]
  return (await start(clone, words)).result.latency.summary?.p50Ms ?? Number.NaN
}

/** By the bench of that clone. */
async function saturationOf(clone: string): Promise<z.infer<typeof Bench>['figures']> {
  const out = mkdtempSync(join(tmpdir(), 'shardnet-against-'))
  const file = join(out, 'bench.json')
  const words = [join(clone, 'cli', 'launch.cjs'), 'bench', 'saturation', '--json', file]
  try {
    await promisify(execFile)('node', words, { cwd: clone })
    return Bench.parse(JSON.parse(readFileSync(file, 'utf8'))).figures
  } finally {
    rmSync(out, { recursive: true })
  }
}

interface CostComparison {
  /** What is compared, with its unit. */
  readonly text: string
  readonly pairsMax: number
  readonly isAtOnce: boolean
  readonly measure: (clone: string) => Promise<number>
}

async function compareCosts(clone: string, comparison: CostComparison): Promise<void> {
  const { text, pairsMax, isAtOnce, measure } = comparison
  const shares: number[] = []
  while (shares.length < pairsMax) {
    // Each side begins every other pair, so that a drift of the machine cancels.
    const sides = shares.length % 2 === 0 ? ([clone, root] as const) : ([root, clone] as const)
    const costs = isAtOnce
      ? await Promise.all(sides.map(measure))
      : [await measure(sides[0]), await measure(sides[1])]
    const [theirs = 0, ours = 0] = sides[0] === clone ? costs : costs.toReversed()
    shares.push(ours / theirs)
    const pair = `commit ${theirs.toFixed(0)}, here ${ours.toFixed(0)}`
    const share = `share ${(ours / theirs).toFixed(3)}${meanTextOf(shares)}`
    process.stdout.write(`${text}: ${pair}; ${share}\n`)
  }
}

/** Geometric, as the values are ratios. */
function meanTextOf(shares: readonly number[]): string {
  const { length } = shares
  if (length < 2) return ''
  const logs = shares.map(Math.log)
  const mean = logs.reduce((sum, each) => sum + each, 0) / length
  const variance = logs.reduce((sum, each) => sum + (each - mean) ** 2, 0) / (length - 1)
  const error = Math.sqrt(variance / length)
  return `, mean ${Math.exp(mean).toFixed(3)}, standard error ${error.toFixed(3)}`
}

async function compareInTurns(clone: string, pairsMax: number): Promise<void> {
  const pairs: [Turn, Turn][] = []
  while (pairs.length < pairsMax) {
    pairs.push([await measure(clone), await measure(root)])
    process.stdout.write(`${tableOf(pairs)}\n\n`)
  }
}

function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const [low = 0, high = 0] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]]
  return (low + high) / 2
}

function tableOf(pairs: readonly (readonly [Turn, Turn])[]): string {
  const lines = Object.entries(figures).map(([name, { text, aim }]) => {
    const key = name as keyof typeof figures
    const [theirs, ours] = [0, 1].map((side) =>
      medianOf(pairs.map((pair) => pair[side]?.[key] ?? 0)),
    )
    const shares = pairs.map(([before, now]) => now[key] / before[key])
    const each = shares.map((share) => share.toFixed(2)).join(', ')
    const columns = [theirs ?? 0, ours ?? 0].map((value) =>
      value.toFixed(value > 100 ? 0 : 1).padStart(8),
    )
    return `${text.padEnd(50)}${columns.join('')}  ${medianOf(shares).toFixed(2)} (${each}; aim ${aim})`
  })
  return [
    'Medians'.padEnd(50) + 'commit'.padStart(8) + 'here'.padStart(8) + '  share of it',
    ...lines,
  ].join('\n')
}

async function compare(clone: string, request: AgainstArguments): Promise<void> {
  const { pairsMax, isAtOnce, isSaturated, isHalfLoad } = request
  if (isHalfLoad) {
    const rate =
      request.rate ?? Math.round((await saturationOf(clone)).signedCommittedPerSecond.median / 2)
    const text = `ms of median latency at ${rate} transactions/s (aim: a share of 0.5)`
    return compareCosts(clone, { text, pairsMax, isAtOnce, measure: (at) => latencyOf(at, rate) })
  }
  if (!isAtOnce && !isSaturated) return compareInTurns(clone, pairsMax)
  const text = 'µs of processor time a transaction'
  const measure = isSaturated ? saturatedCostOf : costOf
  return compareCosts(clone, { text, pairsMax, isAtOnce, measure })
}

async function main(words: readonly string[]): Promise<number> {
  if (words.includes('--help')) {
    process.stdout.write(usage)
    return exitCode.passed
  }
  const request = parseAgainstArguments(words)
  const { commit } = request
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()
  let hash = ''
  try {
    hash = git('rev-parse', '--verify', '--quiet', `${commit}^{commit}`)
  } catch {
    throw new InputError([
      `--against: expected a commit of this repository, got ${commit || 'nothing'}`,
    ])
  }
  // The run under way hears Ctrl-C as well and ends in good order; then we clean up.
  process.on('SIGINT', () => undefined)
  const clone = mkdtempSync(join(tmpdir(), 'shardnet-commit-'))
  try {
    git('clone', '--quiet', root, clone)
    git('-C', clone, 'checkout', '--quiet', hash)
    // Packages, bundles and compiled code are made in the first run of each.
    for (const side of [clone, root]) await start(side, ['--duration', '2s'])
    await compare(clone, request)
    return exitCode.passed
  } finally {
    rmSync(clone, { recursive: true, force: true })
  }
}

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  const { code, text } = reportOf(error)
  process.stderr.write(`shardnet bench: ${text}\n`)
  process.exitCode = code
}
