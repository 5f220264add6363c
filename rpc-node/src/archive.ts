import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Genesis, computeNetworkId } from '@shardnet/client/genesis'
import {
  fetchGenesis,
  fetchPredecessorConfigurations,
  type GenesisTrust,
  provesLedgerHandover,
} from '@shardnet/client/proofs'
import { nullIfCallFailed } from '@shardnet/client/rpc'
import { createNativeTrust } from '@shardnet/node/client'
import { buildConfigurationPage } from '@shardnet/node/rpc'
import { bytesOfHex, decodeWith } from '@shardnet/protocol/primitives'
import { readEpochLink } from '@shardnet/protocol/wire'
import type { Network } from './follow/network.ts'
import type { KnownNetworks, ValidatorClient } from './ports.ts'

/**
 * The maximum number of generations in the archive. A client that was idle for more has to connect
 * again.
 */
const NETWORKS_MAX = 32
/** Minimum time between two requests for one network's genesis or handover proof. */
const RETRY_MS = 500
/** The validators that are asked for a handover proof at once, since one may lag behind. */
const ASKED_AT_ONCE = 3

/** One generation of a testnet, as stored in the archive. All of it was verified. */
export interface ArchivedNetwork {
  readonly generation: number
  /** The time at which the network was first seen, in Unix milliseconds. */
  readonly seenAtMs: number
  readonly genesis: Genesis
  /**
   * The proofs that an archived network has given its ledger to a successor; absent until it has.
   */
  readonly end?: {
    readonly successor: string
    /**
     * The epoch link in which an archived network's shard 0 decided for the successor, as
     * hexadecimal text.
     */
    readonly succession: string
    /** The proofs of an archived network's configurations from 1 on, as hexadecimal text. */
    readonly configurations: readonly string[]
  }
}

/**
 * Stores the genesis of each generation, and the proof that leads from one to the next. With them a
 * client crosses any number of reshardings, and verifies receipts of networks that are gone.
 */
export class Archive implements KnownNetworks {
  readonly #folder: string
  readonly #log: (line: string) => void
  readonly #networks = new Map<string, ArchivedNetwork>()
  readonly #trusts = new Map<string, GenesisTrust>()
  /**
   * By network, the earliest time to request its genesis or handover proof again; infinite while a
   * request is under way.
   */
  readonly #notBeforeMs = new WeakMap<Network, number>()

  /** Loads the archive of a testnet's generations from a folder. A damaged file is left out. */
  constructor(folder: string, log: (line: string) => void) {
    this.#folder = folder
    this.#log = log
    mkdirSync(folder, { recursive: true })
    for (const name of readdirSync(folder).filter((each) => each.endsWith('.json'))) {
      try {
        const network = JSON.parse(readFileSync(join(folder, name), 'utf8')) as ArchivedNetwork
        this.#networks.set(computeNetworkId(network.genesis), network)
      } catch (error) {
        log(`${name} in ${folder} is damaged, and is ignored: ${String(error)}`)
      }
    }
  }

  get(networkId: string | undefined): ArchivedNetwork | undefined {
    return this.#networks.get(networkId ?? '')
  }

  genesisOf(networkId: string): Genesis | undefined {
    return this.get(networkId)?.genesis
  }

  /**
   * Returns the trust anchor that verifies a network's certificates; undefined while its genesis is
   * unknown.
   */
  trustOf(networkId: string): GenesisTrust | undefined {
    const genesis = this.genesisOf(networkId)
    const trust = this.#trusts.get(networkId) ?? (genesis && createNativeTrust(genesis))
    if (trust !== undefined) this.#trusts.set(networkId, trust)
    return trust
  }

  /**
   * Fetches a running network's genesis and the proof of its predecessor's handover, until both are
   * stored.
   * @param isStandby whether the network has yet to serve, and so cannot have that proof.
   */
  updateFromNetwork(network: Network, isStandby: boolean): void {
    const known = this.get(network.id)
    const predecessor = this.get(known?.genesis.predecessor)
    const needsEnd = predecessor !== undefined && predecessor.end === undefined && !isStandby
    if (known !== undefined && !needsEnd) return
    if (performance.now() < (this.#notBeforeMs.get(network) ?? 0)) return
    const shard = Math.floor(Math.random() * network.description.shards)
    const asked = Array.from({ length: needsEnd ? ASKED_AT_ONCE : 1 }, async () => {
      const client = network.pickClient(shard)
      if (client === null) return
      await (needsEnd ? this.#learnEnd(network, client) : this.#learnGenesis(network, client))
    })
    this.#notBeforeMs.set(network, Infinity)
    void Promise.all(asked.map((each) => each.catch(nullIfCallFailed))).finally(() =>
      this.#notBeforeMs.set(network, performance.now() + RETRY_MS),
    )
  }

  async #learnGenesis({ id, description }: Network, client: ValidatorClient): Promise<void> {
    const found = await fetchGenesis(id, { client, timeoutMs: 10_000 })
    if (found.kind === 'invalid') return
    const { generation } = description
    this.#save(id, { generation, seenAtMs: Date.now(), genesis: found.genesis })
    const oldest = [...this.#networks].sort(([, a], [, b]) => b.seenAtMs - a.seenAtMs)
    for (const [old] of oldest.slice(NETWORKS_MAX)) {
      this.#networks.delete(old)
      this.#trusts.delete(old)
      rmSync(join(this.#folder, `${old}.json`), { force: true })
    }
  }

  async #learnEnd({ id: successor }: Network, client: ValidatorClient): Promise<void> {
    const id = this.genesisOf(successor)?.predecessor ?? ''
    const { succession } = await client.call('shardnet_getEndpoints', {}, { timeoutMs: 3_000 })
    const link = succession === null ? null : decodeWith(bytesOfHex(succession), readEpochLink)
    const known = this.get(id)
    const trust = this.trustOf(id)
    if (succession === null || link?.kind !== 'value' || !known || known.end || !trust) return
    const problem = await fetchPredecessorConfigurations(
      trust,
      { client },
      link.value.header.configuration,
    )
    if (problem !== null || !provesLedgerHandover(link.value, successor, trust)) return
    const configurations: string[] = []
    while (configurations.length < trust.configurations.newest) {
      const page = buildConfigurationPage(trust.configurations, configurations.length + 1)
      configurations.push(...page.configurations.map(({ proof }) => proof))
    }
    this.#save(id, { ...known, end: { successor, succession, configurations } })
  }

  #save(id: string, network: ArchivedNetwork): void {
    this.#networks.set(id, network)
    const file = join(this.#folder, `${id}.json`)
    try {
      writeFileSync(`${file}.new`, JSON.stringify(network), { flush: true })
      renameSync(`${file}.new`, file)
    } catch (error) {
      this.#log(`${file} cannot be written, so a restart forgets that network: ${String(error)}`)
    }
  }
}
