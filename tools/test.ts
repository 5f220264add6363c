import { spawn } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname, join, matchesGlob, relative, resolve } from 'node:path'
import { readCommandLine } from './command-line.ts'
import { longTests } from './long-tests.ts'
import { projectRoot } from './run.ts'
import { summedCounts, type Counts } from './test-counts.ts'

const USAGE = `usage: npm test [-- PATH…] [--only PATTERN] [--exhaustive]

Without a path, npm test leaves out what starts testnets of real validators or plays many seeds, and names the suites
that run it.

  PATH            a file, or a folder with tests
  --only PATTERN  tests whose name matches
  --exhaustive    more seeds, longer runs, every case of a table
`
/** Ends a test that hangs: how long one takes is a matter of the machine. */
const TEST_MS_MAX = 20 * 60_000

const { values, positionals } = readCommandLine(
  {
    exhaustive: { type: 'boolean', default: false },
    only: { type: 'string' },
  },
  USAGE,
)

/** Test files that share a process. */
interface Batch {
  readonly name: string
  readonly files: readonly string[]
}

/** The test files of a path, or of every workspace and of the tools. */
function testFiles(): readonly string[] {
  const text = readFileSync(join(projectRoot, 'package.json'), 'utf8')
  const { workspaces }: { workspaces: readonly string[] } = JSON.parse(text)
  const paths = positionals.length > 0 ? positionals : [...workspaces, 'tools']
  return [...new Set(paths.flatMap(filesOf))].toSorted()
}

function filesOf(typed: string): readonly string[] {
  const path = relative(projectRoot, resolve(projectRoot, typed))
  const pattern = /\.ts$|\*/.test(path) ? path : `${path}/**/*.test.ts`
  const files = globSync(pattern, {
    cwd: projectRoot,
    exclude: ['**/node_modules', 'verification/e2e/suites'],
  })
  if (files.length > 0) return files
  console.error(`${typed}: expected a test file, or a folder with some`)
  process.exit(2)
}

/**
 * Runs batches, some at once. One alone shows its output as it comes, others only when a test
 * fails.
 */
async function runBatches(batches: readonly Batch[], atOnce: number): Promise<readonly Counts[]> {
  const waiting = [...batches]
  const counts: Counts[] = []
  const runNext = async (): Promise<void> => {
    for (let batch = waiting.shift(); batch !== undefined; batch = waiting.shift()) {
      const began = performance.now()
      const { passed, failed } = await runBatch(batch, batches.length === 1)
      const seconds = ((performance.now() - began) / 1_000).toFixed(1)
      const mark = failed > 0 ? '✖' : '✔'
      if (passed + failed > 0)
        console.log(`${mark} ${batch.name}: ${passed} passed, ${failed} failed, ${seconds} s`)
      counts.push({ passed, failed })
    }
  }
  await Promise.all(Array.from({ length: atOnce }, runNext))
  return counts
}

async function runBatch({ files }: Batch, isShown: boolean): Promise<Counts> {
  const flags = ['--test', '--test-isolation=none', '--test-reporter=spec']
  if (!values.exhaustive) flags.push(`--test-timeout=${TEST_MS_MAX}`)
  if (values.only !== undefined) flags.push(`--test-name-pattern=${values.only}`)
  const child = spawn(process.execPath, [...flags, ...files], {
    cwd: projectRoot,
    stdio: ['inherit', 'pipe', 'inherit'],
  })
  let log = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    log += text
    if (isShown) process.stdout.write(text)
  })
  const code = await new Promise<number>((done, fail) => {
    child.on('error', fail)
    child.on('close', (status) => done(status ?? 1))
  })
  // Without a summary the process ended in the middle of its tests, whatever it says.
  const { passed, failed } = summedCounts(log) ?? { passed: 0, failed: 1 }
  const counts = { passed, failed: code === 0 ? failed : Math.max(failed, 1) }
  if (counts.failed > 0 && !isShown) process.stdout.write(log)
  return counts
}

const files = testFiles()
// Read by the tests that have an exhaustive form.
if (values.exhaustive) process.env['SHARDNET_EXHAUSTIVE'] = '1'
const groups = Map.groupBy(files, (file) =>
  longTests.find(({ paths }) =>
    paths.some((path) => matchesGlob(file, path) || file.startsWith(`${path}/`)),
  ),
)
const cores = availableParallelism()
// Loading the modules under test takes longer than most tests do: those of a folder share a
// process.
const quick = [...Map.groupBy(groups.get(undefined) ?? [], (file) => dirname(file))]
const counts = [
  ...(await runBatches(
    quick.map(([folder, ours]) => ({ name: folder, files: ours })),
    cores,
  )),
]
const isWhole = positionals.length > 0
for (const tests of isWhole ? longTests : []) {
  const batches = (groups.get(tests) ?? []).map((file) => ({ name: file, files: [file] }))
  counts.push(...(await runBatches(batches, tests.startsTestnets ? 1 : cores)))
}
if (!isWhole)
  console.log(
    `\nthe slow tests are left out: npm run suites -- ${longTests.map(({ name }) => name).join(' ')}`,
  )
const passed = counts.reduce((sum, each) => sum + each.passed, 0)
const failed = counts.reduce((sum, each) => sum + each.failed, 0)
if (passed + failed === 0) console.error('no test has such a name')
console.log(`\n${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1
