/**
 * Gives a chaos scenario its testnet: a `LocalTestnet` in a temporary folder. Its `until` throws a
 * `StuckError` after two minutes, which begin anew with any progress that the caller reports.
 *
 * The other files here act on that testnet and observe it. `inject.ts` injects faults through the
 * supervisor, and `probes.ts`, `log-since.ts` and `process-state.ts` read what the validators do.
 * The supervisor restarts a validator that exits, which would hide a crash. So a scenario announces
 * the exits that it may cause (`expected-exits.ts`), and `exit-watch.ts` reports those that match
 * no announcement as violations.
 */

import { LocalTestnet } from '@shardnet/cli/testing'
import type { Testnet } from '@shardnet/operator/api'

/** The longest wait without progress; enough for a machine ten times slower than a laptop. */
const WAITS = { withinMs: 120_000, everyMs: 100 } as const

/** The harness of a scenario. A `StuckError` of its `until` is a violation of liveness. */
export function createHarness(name: string, program: string, signal: AbortSignal): LocalTestnet {
  return new LocalTestnet({ name, program, waits: { ...WAITS, signal } })
}

/**
 * Runs a scenario on a testnet in a temporary folder, and stops all its processes. The folder is
 * kept if the scenario finds a violation or throws.
 */
export async function withTemporaryTestnet<Seen extends { readonly violations: readonly string[] }>(
  { document, program }: { readonly document: Testnet; readonly program: string },
  signal: AbortSignal,
  scenario: (testnet: LocalTestnet) => Promise<Seen>,
): Promise<{ readonly seen: Seen; readonly folder: string }> {
  const testnet = createHarness(document.metadata.name, program, signal)
  let isKept = true
  try {
    await testnet.launch(document, signal)
    const seen = await scenario(testnet)
    isKept = seen.violations.length > 0
    return { seen, folder: testnet.home }
  } finally {
    await testnet.stop()
    if (!isKept || signal.aborted) testnet.remove()
  }
}
