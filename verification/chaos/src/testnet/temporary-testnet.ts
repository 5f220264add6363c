import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Testnet } from '@shardnet/operator/api'
import { launchTestnet, type LaunchedTestnet } from '@shardnet/operator/local'
import { ChaosTestnet } from './chaos-testnet.ts'

/**
 * Runs a scenario on a testnet in a temporary folder, and stops all its processes. The folder is
 * kept if the scenario finds a violation or throws.
 */
export async function withTemporaryTestnet<Seen extends { readonly violations: readonly string[] }>(
  { document, program }: { readonly document: Testnet; readonly program: string },
  signal: AbortSignal,
  scenario: (launched: LaunchedTestnet, testnet: ChaosTestnet) => Promise<Seen>,
): Promise<{ readonly seen: Seen; readonly folder: string }> {
  const folder = mkdtempSync(join(tmpdir(), `shardnet-${document.metadata.name}-`))
  const place = { home: join(folder, 'testnets'), cacheFolder: join(folder, 'accounts'), program }
  const launched = launchTestnet(place, { document, isEphemeral: true })
  let isKept = true
  try {
    await launched.waitUntilReady(signal)
    const seen = await scenario(launched, new ChaosTestnet(place, launched.name, signal))
    isKept = seen.violations.length > 0
    return { seen, folder }
  } finally {
    await launched.stop()
    if (!isKept || signal.aborted) rmSync(folder, { recursive: true, force: true })
  }
}
