import type { ChainResult } from './chain-shape.ts'

/** The part of a result that identifies the system under load. */
interface LoadedSystem {
  readonly chain?: Pick<ChainResult, 'testnet'> | undefined
}

/** The words by which a verdict refers to the system under load and its parts. */
export interface VerdictWording {
  readonly network: string
  readonly nodes: string
  readonly check: string
  readonly aShard: string
  readonly everyShard: string
  readonly notAllObserved: string
  /**
   * Returns the words by which a verdict names a shard, capitalised for the start of a sentence.
   */
  readonly shard: (index: number) => string
}

/** Whether a run loaded a chain that is not shardnet's, which has no safety check. */
export function isOtherChain({ chain }: LoadedSystem): boolean {
  return chain !== undefined && chain.testnet === undefined
}

const TESTNET_TERMS: VerdictWording = {
  network: 'testnet',
  nodes: 'validators',
  check: 'safety check',
  aShard: 'a shard',
  everyShard: 'every shard',
  notAllObserved: 'not every shard was observed',
  shard: (index) => `Shard ${index}`,
}

const CHAIN_TERMS: VerdictWording = {
  network: 'chain',
  nodes: 'endpoints',
  check: 'agreement check',
  aShard: 'the chain',
  everyShard: 'the chain',
  notAllObserved: 'the chain was not observed',
  shard: () => 'The chain',
}

/**
 * Chooses the words for a result's verdict: for a testnet, its Ethereum chains, or another chain.
 */
export function chooseVerdictWording({ chain }: LoadedSystem): VerdictWording {
  if (chain === undefined) return TESTNET_TERMS
  const { testnet } = chain
  if (testnet === undefined) return CHAIN_TERMS
  return {
    ...TESTNET_TERMS,
    nodes: 'endpoints',
    aShard: 'a chain',
    everyShard: 'every chain',
    notAllObserved: 'not every chain was observed',
    shard: (index) => `Chain ${testnet.chains[index]}`,
  }
}
