/**
 * The kinds of chain that a load can drive. Code that depends on the kind reads a property of its
 * entry here, and `runs/open-chain.ts` has the code that speaks to each kind.
 */

/** What is known of a kind of chain without asking a node. */
export interface ChainKind {
  readonly name: ChainKindName
  /** The words before a chain's id, as in `EVM chain 31337`. */
  readonly title: string
  /** Whether the newest block is final. Otherwise the chain has finality tags. */
  readonly isFinal: boolean
  /** Whether the load signs with accounts that a funder pays. */
  readonly isFunded: boolean
  /** Whether a user's file speaks to the nodes. They then report no chain id. */
  readonly isDriver: boolean
  /** The height that a new network has when it is ready for a load. */
  readonly readyHeight: number
  /** The arrival process in the trials of a search. */
  readonly trialProcess: 'constant' | 'poisson'
  /** Shows a transaction's id as the chain's own RPC and logs do. */
  readonly formatId: (id: string) => string
}

/** The names by which results record the kinds of chain. */
export const CHAIN_KIND_NAMES = ['evm', 'cometbft', 'driver'] as const
export type ChainKindName = (typeof CHAIN_KIND_NAMES)[number]

const CHAIN_KINDS: { readonly [Name in ChainKindName]: ChainKind & { name: Name } } = {
  evm: {
    name: 'evm',
    title: 'EVM chain',
    isFinal: false,
    isFunded: true,
    isDriver: false,
    readyHeight: 1,
    // A base fee follows the count of a trial, which chance would move by some percent.
    trialProcess: 'constant',
    formatId: (id) => id,
  },
  cometbft: {
    name: 'cometbft',
    title: 'CometBFT chain',
    isFinal: true,
    isFunded: false,
    isDriver: false,
    readyHeight: 1,
    trialProcess: 'poisson',
    formatId: (id) => Uint8Array.fromBase64(id).toHex().toUpperCase(),
  },
  driver: {
    name: 'driver',
    title: 'chain',
    isFinal: true,
    isFunded: false,
    isDriver: true,
    // A replicated log is empty until the load writes to it.
    readyHeight: 0,
    trialProcess: 'poisson',
    formatId: (id) => id,
  },
}

/** Returns the entry of a kind, by its name or by the file of a driver. */
export function findChainKind(kind: string): ChainKind {
  return CHAIN_KINDS[CHAIN_KIND_NAMES.find((name) => name === kind) ?? 'driver']
}
