import { printWaits } from '@shardnet/node/waits'
import { fundsTestAccount, TEST_ACCOUNT, TEST_MNEMONIC } from '@shardnet/operator/api'
import { LocalError, type TestnetStatus } from '@shardnet/operator/local'
import { chainsOf, type PlacedChain } from '@shardnet/operator/plan'
import { setTimeout as delay } from 'node:timers/promises'

const ANSWER_MS_MAX = 120_000
const POLL_EVERY_MS = 50
const PROBLEM_LENGTH_MAX = 300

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

/**
 * Waits until the URL of each Ethereum chain answers. Without chains it returns at once.
 * @throws {LocalError} when one has not answered within two minutes, with the last answer.
 */
export async function waitForChains(status: ChainsStatus, signal: AbortSignal): Promise<void> {
  const timeout = AbortSignal.timeout(ANSWER_MS_MAX)
  using _ = printWaits('the RPC node is opening the Ethereum chains')
  for (const { index, url } of evmFactsOf(status)?.chains ?? []) {
    for (let last = 'no answer'; ; await delay(POLL_EVERY_MS, undefined, { signal })) {
      const problem = await problemAt(url, AbortSignal.any([signal, timeout]))
      if (problem === null) break
      if (timeout.aborted)
        throw new LocalError('launchFailed', `Ethereum chain ${index} is not served: ${last}`)
      last = problem
    }
  }
}

async function problemAt(url: string | null, signal: AbortSignal): Promise<string | null> {
  if (url === null) return 'the testnet has no RPC node'
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_blockNumber', params: [] })
  const headers = { 'content-type': 'application/json' }
  try {
    const text = await (await fetch(url, { method: 'POST', headers, body, signal })).text()
    return /"result":\s*"0x/.test(text) ? null : text.slice(0, PROBLEM_LENGTH_MAX)
  } catch {
    return `${url} does not answer`
  }
}
