/**
 * The RPC node without its port, threads and files: it follows the confirmed blocks, indexes their
 * payments and runs the Ethereum chains.
 *
 * Two promises hold for all of it. Every answer is the ledger's, or an error that says what is
 * missing. And a transaction that it accepted ends with a receipt, a true refusal, or an error that
 * says that its fate is unknown. So it trusts neither one validator nor its own disk, and never
 * reports what it lacks as not having happened. `rpc-node.ts` runs it in a process, and the
 * simulator runs it against whole testnets and checks both promises.
 */
import type { CommitEvent } from '@shardnet/protocol/wire'
import type { TestnetDescription } from './description.ts'
import { type ChainGroup, Chains, type StartChains } from './evm/chains.ts'
import type { Network } from './follow/network.ts'
import { Networks } from './follow/networks.ts'
import { Indexer } from './index/indexer.ts'
import { Search } from './index/search.ts'
import type { Segments } from './index/segments.ts'
import { Submissions } from './index/submissions.ts'
import type { Ports } from './ports.ts'

/** What a {@link Core} needs beside the ports that all its parts share. */
export interface CorePorts<Group extends ChainGroup> extends Ports {
  readonly startChains: StartChains<Group>
  /** Receives every confirmed block, as `BlockListener` does. */
  onBlock(network: Network, event: CommitEvent, confirmedAtMs: number | null): void
  /** Why a shard does not commit, as a sentence; null if it does, or if that is unknown. */
  problemOf(networkId: string, shard: number): string | null
}

/** Connects the networks, the index and the chains. */
export class Core<Group extends ChainGroup> {
  readonly networks: Networks
  readonly submissions: Submissions
  readonly indexer: Indexer
  readonly search: Search
  readonly chains: Chains<Group>
  readonly #segments: Segments

  constructor(segments: Segments, ports: CorePorts<Group>) {
    const submissions = new Submissions(ports.clock)
    const indexer = new Indexer(segments, submissions, ports)
    const networks = new Networks(
      {
        startHeightOf: (networkId, shard) => indexer.startHeightOf(networkId, shard),
        onGap: (network, shard, height) => indexer.onGap(network, shard, height),
        onBlock: (network, event, confirmedAtMs) => {
          this.chains.onBlock(network, event, confirmedAtMs !== null)
          ports.onBlock(network, event, confirmedAtMs)
          indexer.onBlock(network, event, confirmedAtMs)
        },
      },
      ports,
    )
    this.#segments = segments
    this.networks = networks
    this.submissions = submissions
    this.indexer = indexer
    this.search = new Search(segments, { ...ports, submissions, indexer, networks })
    this.chains = new Chains(networks, ports)
  }

  /** The generation before which it needs nothing more from validators; 0 while that is unknown. */
  get generation(): number {
    const { all, serving } = this.networks
    if (serving === undefined) return 0
    const unfinished = all.find((each) => each === serving || !this.indexer.hasAllOf(each))
    return Math.min((unfinished ?? serving).description.generation, this.chains.generation)
  }

  tick(description: TestnetDescription): void {
    this.networks.tick(description)
    this.indexer.tick(this.networks.all)
    this.chains.tick()
  }

  /** Stops following, and writes what the index still holds in memory. */
  async stop(): Promise<void> {
    this.networks.close()
    await Promise.all([this.indexer.stop(), this.chains.stop()])
    await this.#segments.close()
  }
}
