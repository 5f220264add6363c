import { fundsTestAccount, TEST_ACCOUNT, TEST_MNEMONIC } from '@shardnet/operator/api'
import type { TestnetStatus } from '@shardnet/operator/local'
import { chainsOf, type PlacedChain } from '@shardnet/operator/plan'

/** The part of a local testnet's status that says which chains it has, and where. */
export type ChainsStatus = Pick<TestnetStatus, 'network' | 'url' | 'document'>

/** How Ethereum's tools reach the chains of a testnet. */
export interface EvmFacts {
  /** `url` is null while the testnet has no RPC node. */
  readonly chains: readonly (PlacedChain & { readonly url: string | null })[]
  /** A funded account, whose key is public; null if the testnet's own `alloc` leaves it out. */
  readonly account: (typeof TEST_ACCOUNT & { readonly mnemonic: string }) | null
}

/** The Ethereum chains of a local testnet; null if it has none, or no network yet. */
export function evmFactsOf({ network, url, document }: ChainsStatus): EvmFacts | null {
  if (network?.evm === undefined) return null
  const isFunded = fundsTestAccount(document.spec.genesis.evm?.alloc)
  return {
    chains: chainsOf(network).map((each) => ({ ...each, url: url && `${url}/evm/${each.index}` })),
    account: isFunded ? { ...TEST_ACCOUNT, mnemonic: TEST_MNEMONIC } : null,
  }
}
