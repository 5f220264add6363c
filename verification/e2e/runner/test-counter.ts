import { resolve } from 'node:path'
import type { TestEvent } from 'node:test/reporters'

/**
 * A reporter of node:test that says how many tests ran: those left out by a pattern, skipped, or to
 * be written did not.
 */
export default async function* testCounter(
  events: AsyncIterable<TestEvent>,
): AsyncGenerator<string> {
  let tests = 0
  for await (const { type, data } of events) {
    if (type !== 'test:pass' && type !== 'test:fail') continue
    const { file, name, details, skip, todo } = data
    // A file in which nothing runs is told as a test of its own name.
    const isFile = file !== undefined && resolve(name) === file
    const isLeftOut = skip !== undefined || todo !== undefined
    if (!isFile && !isLeftOut && details.type !== 'suite') tests += 1
  }
  yield String(tests)
}
