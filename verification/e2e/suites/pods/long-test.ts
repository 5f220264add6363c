import { test, type TestContext } from 'node:test'

export const IS_SHORT = process.env['SHARDNET_SHORT'] !== undefined

/**
 * A test that `--short` leaves out. It is not marked as skipped, which a suite counts as a failure.
 * No other test may depend on what it leaves behind.
 */
export function longTest(name: string, body: (context: TestContext) => Promise<void>): void {
  if (!IS_SHORT) void test(name, body)
}
