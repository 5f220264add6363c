/** What the sentences of a verdict call the system under load and its parts. */
export interface Terms {
  readonly network: string
  readonly nodes: string
  readonly check: string
  readonly aShard: string
  readonly everyShard: string
  readonly notAllObserved: string
  /** The name of a shard, capitalised for the start of a sentence. */
  readonly shard: (index: number) => string
}

export const TESTNET_TERMS: Terms = {
  network: 'testnet',
  nodes: 'validators',
  check: 'safety check',
  aShard: 'a shard',
  everyShard: 'every shard',
  notAllObserved: 'not every shard was observed',
  shard: (index) => `Shard ${index}`,
}

const CHAIN_TERMS: Terms = {
  network: 'chain',
  nodes: 'endpoints',
  check: 'agreement check',
  aShard: 'the chain',
  everyShard: 'the chain',
  notAllObserved: 'the chain was not observed',
  shard: () => 'The chain',
}

/** The words for a result's verdict: those for a testnet, or those for another chain. */
export function termsOf({ chain }: { readonly chain?: object | undefined }): Terms {
  return chain === undefined ? TESTNET_TERMS : CHAIN_TERMS
}
