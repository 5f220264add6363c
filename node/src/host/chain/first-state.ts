import { Ledger } from '@shardnet/protocol/ledger'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import type { Roots } from '@shardnet/protocol/wire'
import { readFundedBalance } from '@shardnet/client/genesis'
import type { NodeSetup } from '../../config/node-setup.ts'
import { releaseBytes } from '../../runtime/release-bytes.ts'
import {
  InheritanceFiles,
  type Inherited,
  type InheritedLedger,
} from '../snapshot/inheritance-files.ts'
import { tableHash } from '../crypto/table-hash.ts'
import { buildLedgerParameters } from '../crypto/ledger-parameters.ts'

/** The state at height 0: from the table of accounts, or from the predecessor. */
export interface FirstState {
  /**
   * The roots of the state at height 0. The genesis block covers them, so reading epoch 0 needs
   * them.
   */
  readonly roots: Roots
  readonly inherited: Inherited | null
  /**
   * Returns the ledger at height 0, loading it again if it was dropped; null when a successor's
   * validator has none.
   */
  take(): Promise<Ledger | null>
  /** Frees the ledger at height 0, which may be large. */
  drop(): void
}

/** Placeholder roots for a validator that has not inherited, and so has no block of epoch 0. */
const UNKNOWN_ROOTS: Roots = { state: ZERO_HASH, outbox: ZERO_HASH, result: ZERO_HASH }

/** The first state of a validator that has moved: none, since it never returns to height 0. */
export const NO_FIRST_STATE: FirstState = createFirstState(null, null, async () => null)

/**
 * Builds a first generation's state from the table of accounts.
 * @throws ConfigError when the table is missing or wrong.
 */
export async function loadFundedState(
  setup: NodeSetup,
  loadLedger = (own: NodeSetup) => withGenesisAccounts(own, (...parts) => Ledger.genesis(...parts)),
): Promise<FirstState> {
  const load = () => loadLedger(setup)
  return createFirstState(await load(), null, load)
}

/**
 * Loads the table of accounts, calls `make` with it and frees it, so `make` must not keep it.
 * @throws ConfigError when the table is missing or wrong.
 */
export async function withGenesisAccounts<Made>(
  setup: NodeSetup,
  make: (...parts: Parameters<typeof Ledger.genesis>) => Made,
): Promise<Made> {
  const accounts = await setup.loadAccounts()
  const made = make(
    buildLedgerParameters(setup),
    accounts,
    readFundedBalance(setup.genesis),
    tableHash,
  )
  releaseBytes(accounts)
  return made
}

/**
 * Loads the state that a successor inherited, and may write `inherited.json`.
 * @param copied the state that this process has just saved, which need not be read again.
 * @throws LogError or ConfigError.
 */
export async function loadInheritedState(
  setup: NodeSetup,
  warn: (sentence: string) => void,
  copied: InheritedLedger | null,
): Promise<FirstState> {
  const files = new InheritanceFiles(setup)
  const load = async () => (await files.loadLedger(warn))?.ledger ?? null
  if (copied !== null) return createFirstState(copied.ledger, copied.inherited, load)
  // Snapshots that a network began with stay, and a later start seldom needs them.
  const known = setup.genesis.snapshots === undefined ? null : await files.loadSummary()
  const loaded = known === null ? await files.loadLedger(warn) : null
  const inherited = loaded?.inherited ?? (await files.loadSummary())
  return createFirstState(loaded?.ledger ?? null, inherited, load)
}

function createFirstState(
  held: Ledger | null,
  inherited: Inherited | null,
  load: () => Promise<Ledger | null>,
): FirstState {
  return {
    roots: held?.roots ?? inherited?.roots ?? UNKNOWN_ROOTS,
    inherited,
    take: async () => held ?? load(),
    drop: () => void (held = null),
  }
}
