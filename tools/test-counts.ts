import { stripVTControlCharacters } from 'node:util'

const LINES_OF_REASON = 50

/** How many tests passed and failed. */
export interface Counts {
  readonly passed: number
  readonly failed: number
}

/**
 * The sum over all summaries that node:test printed (`ℹ pass 12` of the spec reporter, `# pass 12`
 * of TAP); null without any. With CI=true a skipped test has failed: what cannot run there is a gap
 * in what it proves.
 */
export function summedCounts(log: string): Counts | null {
  const isCi = process.env['CI'] === 'true'
  const text = stripVTControlCharacters(log)
  const sumOf = (words: string): number | null => {
    const lines = [...text.matchAll(new RegExp(`^[ℹ#] (?:${words}) (\\d+)$`, 'gm'))]
    return lines.length === 0 ? null : lines.reduce((sum, [, count]) => sum + Number(count), 0)
  }
  const passed = sumOf('pass')
  if (passed === null) return null
  // The summary omits a skipped `describe`, and counts a file without tests as a test that passed.
  const skipped = Math.max(sumOf('skipped') ?? 0, text.match(/^ *﹣ /gm)?.length ?? 0)
  const empty = text.match(/^✔ \S+\.test\.ts \(/gm)?.length ?? 0
  const gaps = isCi ? skipped + (sumOf('todo') ?? 0) : 0
  return { passed: passed - empty, failed: (sumOf('fail|cancelled') ?? 0) + empty + gaps }
}

/**
 * What a command came to: by the closing line `N passed, N failed` of the project's own programs,
 * else by the summaries of node:test. A command that counts no tests is one.
 */
export function countsOf(log: string, code: number): Counts {
  const found = closingCounts(stripVTControlCharacters(log)) ?? summedCounts(log)
  if (found === null) return code === 0 ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 }
  // A failure that no test tells of: the program ended early, or something failed beside the tests.
  return code === 0 ? found : { ...found, failed: Math.max(found.failed, 1) }
}

function closingCounts(text: string): Counts | null {
  const [, passed, failed] = [...text.matchAll(/^(\d+) passed, (\d+) failed$/gm)].at(-1) ?? []
  return passed === undefined ? null : { passed: Number(passed), failed: Number(failed) }
}

/**
 * The lists of failed tests that node:test ends with, with their errors; of any other command its
 * last lines.
 */
export function reasonsOf(log: string): string {
  const lines = stripVTControlCharacters(log).trimEnd().split('\n')
  const reasons: string[] = []
  let isInList = false
  for (const line of lines) {
    if (line.includes('failing tests:')) isInList = true
    else if (!/^(?: |$|✖|test at )/.test(line)) isInList = false
    if (isInList) reasons.push(line)
  }
  return (reasons.length > 0 ? reasons : lines.slice(-LINES_OF_REASON)).join('\n').trim()
}
