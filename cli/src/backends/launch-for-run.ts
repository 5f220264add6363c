import type { RunDocuments } from '@shardnet/operator/api'
import {
  isSupervised,
  type LaunchedTestnet,
  type LaunchOptions,
  launchTestnet,
  LocalError,
  type LocalPlace,
} from '@shardnet/operator/local'

/** What `launchForRun` launches. `isNamed` says whether the user chose the testnet's name. */
export interface RunLaunch {
  readonly documents: RunDocuments
  readonly isNamed: boolean
  readonly mode: LaunchOptions['mode']
  readonly listen?: LaunchOptions['listen']
}

const RUNS_MAX = 100

/**
 * Launches the testnet of one run. Several runs at once each take a name of their own, unless one
 * was chosen.
 * @throws {LocalError} when the chosen name is taken.
 */
export function launchForRun(
  place: LocalPlace,
  { documents, isNamed, mode, listen }: RunLaunch,
): LaunchedTestnet {
  const { testnet } = documents
  const base = testnet.metadata.name
  for (let turn = 1; ; turn++) {
    const name = turn === 1 ? base : `${base}-${turn}`
    const document = { ...testnet, metadata: { ...testnet.metadata, name } }
    const isLast = isNamed || turn === RUNS_MAX
    if (!isLast && isSupervised(place, name)) continue
    try {
      return launchTestnet(place, { document, isEphemeral: true, mode, listen })
    } catch (error) {
      // Another launcher took the name meanwhile, or it is a testnet with data to keep.
      if (isLast || !(error instanceof LocalError && error.code === 'alreadyRunning')) throw error
    }
  }
}
