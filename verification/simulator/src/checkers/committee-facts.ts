import { deriveParameters } from '@shardnet/protocol/consensus'
import type { Configurations } from '@shardnet/protocol/membership'
import type { CryptoPort, Hash } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  committeeHashOf,
  contextHashOf,
  LISTED_VOTE_BYTES,
  votePreimage,
  type BlockHeader,
  type Committee,
  type Certificate,
} from '@shardnet/protocol/wire'
import type { SimulatedGenesis } from '../world/genesis.ts'

interface EpochFacts {
  readonly context: Hash
  readonly keys: Committee['members']
}

/**
 * What the checkers know of a committee. Quorum and bitmap are worked out here again, and not by
 * the replica's code.
 */
export class CommitteeFacts {
  readonly size: number
  readonly faultyMax: number
  readonly quorum: number
  readonly genesisHash: Hash
  readonly isSuccessor: boolean
  readonly #configurations: Configurations | undefined
  /** By epoch, from the first header that names it. */
  readonly #numbers = new Map<number, number>()
  /** One certificate is looked at when it is sent, when it is logged and when it commits. */
  readonly #faults = new WeakMap<Certificate, { epoch: number; fault: string | null }>()
  readonly #crypto: CryptoPort
  readonly #networkId: Hash
  readonly #committee: Committee
  readonly #epochs = new Map<number, EpochFacts>()

  constructor(genesis: SimulatedGenesis, shard: number, configurations?: Configurations) {
    const options = genesis.replicaOptionsOf({ shard, validator: 0 })
    const { genesisHash, committee } = deriveParameters(options)
    this.size = committee.members.length
    this.faultyMax = Math.trunc((this.size - 1) / 3)
    this.quorum = this.size - this.faultyMax
    this.#networkId = genesis.networkId
    this.#committee = committee
    this.genesisHash = genesisHash
    this.isSuccessor = genesis.isSuccessor
    this.#configurations = configurations
    this.#crypto = options.crypto
  }

  configurationOf(epoch: number): number {
    return this.#numbers.get(epoch) ?? 0
  }

  /** A proved epoch end says under which configuration the next epoch runs. */
  onEnd({ epoch, executed }: BlockHeader): void {
    this.#note(epoch + 1, executed.roots.next?.number ?? 0)
  }

  #note(epoch: number, configuration: number): void {
    if (this.#numbers.has(epoch)) return
    this.#numbers.set(epoch, configuration)
    this.#epochs.delete(epoch)
  }

  at(epoch: number): EpochFacts {
    const known = this.#epochs.get(epoch)
    if (known !== undefined) return known
    const committee =
      this.#configurations?.committeeOf(this.#committee.shard, this.configurationOf(epoch)) ??
      this.#committee
    const keys = committee.members
    const committeeHash = committeeHashOf({ ...committee, epoch })
    const context = contextHashOf(this.#networkId, this.#committee.shard, epoch, committeeHash)
    this.#epochs.set(epoch, { context, keys })
    return { context, keys }
  }

  /** Whether a certificate makes a block final. */
  isProofOf(certificate: Certificate, header: BlockHeader): boolean {
    this.#note(header.epoch, header.configuration)
    const isOfBlock = certificate.kind === 'commit' && certificate.value === blockHashOf(header)
    return isOfBlock && this.faultOf(certificate, header.epoch) === null
  }

  /** Why a certificate proves nothing in an epoch, or null. */
  faultOf(certificate: Certificate, epoch: number): string | null {
    const known = this.#faults.get(certificate)
    if (known?.epoch === epoch) return known.fault
    const fault = this.#findFault(certificate, epoch)
    this.#faults.set(certificate, { epoch, fault })
    return fault
  }

  #findFault(certificate: Certificate, epoch: number): string | null {
    const signers = membersOf(certificate.signers)
    const isInside = signers.every((signer) => signer < this.size)
    if (certificate.signers.length !== Math.ceil(this.size / 8) || !isInside)
      return 'signers outside of the committee'
    if (signers.length < this.quorum) return `${signers.length} signers of ${this.quorum}`
    const keys = signers.flatMap((signer) => this.at(epoch).keys[signer] ?? [])
    const { kind, view, value, signature } = certificate
    const preimage = votePreimage(this.at(epoch).context, kind, view, value)
    // Listed votes are verified one by one, so that a bug in the replica's check of a list shows.
    const isSigned =
      signature.length === keys.length * LISTED_VOTE_BYTES
        ? keys.every((key, at) => {
            const vote = signature.subarray(at * LISTED_VOTE_BYTES, (at + 1) * LISTED_VOTE_BYTES)
            return this.#crypto.verifyAggregate([key], preimage, vote)
          })
        : this.#crypto.verifyAggregate(keys, preimage, signature)
    return isSigned ? null : 'the signature is not that of the signers'
  }
}

/** Members whose bit is set. */
export function membersOf(bitmap: Uint8Array): number[] {
  const members: number[] = []
  for (let byte = 0; byte < bitmap.length; byte++) {
    const bits = bitmap[byte] ?? 0
    for (let bit = 0; bit < 8; bit++) if ((bits >> bit) % 2 === 1) members.push(8 * byte + bit)
  }
  return members
}
