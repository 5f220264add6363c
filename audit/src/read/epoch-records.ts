import { hash } from 'node:crypto'
import { must, type Hash } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  type BatchHeader,
  type SignedBatchHeader,
  blockHashOf,
  bodyRootOf,
  type BlockBody,
  type BlockHeader,
  importDigestOf,
  type ImportBundle,
  type PairState,
  BATCH_BYTES_MAX,
  type Certificate,
  type EpochLink,
  type Proposal,
  type ValidatorId,
} from '@shardnet/protocol/wire'
import { VoteIndex } from './vote-index.ts'
import { checkBundle } from './bundle-check.ts'
import type { FindingSink } from '../findings/finding-log.ts'
import type { RecordLocation } from './log-reader.ts'
import { isSignedByPeer } from '../formats/ed25519.ts'
import type { ShardRules } from '../formats/network.ts'
import { checkBatchForm } from '../formats/transaction-form.ts'

/** A block found in some validator's log. Copies of one block may carry different certificates. */
export interface RecordedBlock {
  readonly hash: Hash
  readonly header: BlockHeader
  /** The block body that a block's header names, if some validator's folder has it. */
  body: BlockBody
  readonly copies: Map<string, ProposalCopy>
}

/**
 * The certificates and the signature that accompany a block in one folder's copy of its proposal.
 */
export interface ProposalCopy {
  /** The validator in whose log this copy of a block's proposal was first found. */
  readonly validator: number
  readonly hasNamedBody: boolean
  readonly parentCertificate: Certificate | null
  readonly skipCertificates: readonly Certificate[]
  readonly commitCertificate: Certificate | null
  readonly signature: Uint8Array
}

/** A batch found in some validator's log; its body stays on disk. */
export interface RecordedBatch {
  readonly digest: Hash
  readonly header: BatchHeader
  /** The location of the batch's body on disk. */
  readonly place: RecordLocation
  /** Offsets and lengths of the batch's transactions; null if the body breaks a static rule. */
  readonly rows: Uint32Array | null
  /** Whether the signature of a batch's author is valid. */
  readonly isSigned: boolean
}

/** A bundle found in some validator's log; its messages stay on disk. */
export interface RecordedImport {
  readonly header: BlockHeader
  readonly headerHash: Hash
  readonly pair: PairState
  readonly first: number
  readonly count: number
  /** The packed leaf hashes of the bundle's messages. */
  readonly leaves: Uint8Array
  /**
   * The location on disk of the bundle's whole log record. The messages end `bytesBehindMessages`
   * before its end.
   */
  readonly place: RecordLocation
  readonly bytesBehindMessages: number
  readonly validator: number
}

/** A batch whose transactions' signatures are to be checked now, while its bytes are in memory. */
export interface SignatureWork {
  /** The batch's name, for the messages of findings. */
  readonly name: string
  readonly shard: number
  readonly validator: number
  readonly id: ValidatorId
  readonly body: Uint8Array
  readonly rows: Uint32Array
}

/** The location of a log record on disk, and the validator whose log holds it. */
interface RecordSource {
  readonly place: RecordLocation
  readonly validator: number
  readonly id: ValidatorId
}

/**
 * The result of adding a batch: its digest if it is well formed, and the signatures left to verify.
 */
interface AddedBatch {
  readonly digest: Hash | null
  readonly work: SignatureWork | null
}

/**
 * The votes, blocks, batches and bundles of one epoch from all folders of a shard, without
 * duplicates.
 */
export class EpochRecords {
  readonly rules: ShardRules
  readonly votes: VoteIndex
  readonly blocks = new Map<Hash, RecordedBlock>()
  readonly batches = new Map<Hash, RecordedBatch>()
  readonly imports = new Map<Hash, RecordedImport>()
  /**
   * The epoch links that end one epoch, by the hash that they certify. The field `votes` has their
   * signatures.
   */
  readonly links = new Map<Hash, EpochLink>()
  /** The sink for findings, which adds the id of the validator that had the seat in this epoch. */
  readonly findings: FindingSink
  /** Each batch's digest, by author and sequence number. A second digest is equivocation. */
  readonly #batchOfPlace = new Map<string, Hash>()

  constructor(rules: ShardRules, findings: FindingSink) {
    this.rules = rules
    this.findings = findings
    this.votes = new VoteIndex(rules, findings)
  }

  /** Adds a proposal from a validator's log, and returns the block's hash. */
  addProposal(proposal: Proposal, recordBytes: Uint8Array, validator: number): Hash {
    const blockHash = blockHashOf(proposal.header)
    const copyKey = hash('sha256', recordBytes)
    const block = this.blocks.getOrInsertComputed(blockHash, () => ({
      hash: blockHash,
      header: proposal.header,
      body: proposal.body,
      copies: new Map(),
    }))
    if (block.copies.has(copyKey)) return blockHash
    const { parentCertificate, skipCertificates, commitCertificate, signature } = proposal
    const hasNamedBody = bodyRootOf(proposal.body) === proposal.header.bodyRoot
    if (hasNamedBody) block.body = proposal.body
    block.copies.set(copyKey, {
      validator,
      hasNamedBody,
      parentCertificate,
      skipCertificates,
      commitCertificate,
      signature,
    })
    for (const certificate of [parentCertificate, ...skipCertificates, commitCertificate]) {
      if (certificate !== null) this.votes.addCertificate(certificate, validator)
    }
    this.findings.checked.proposals += 1
    return blockHash
  }

  /**
   * Adds a batch from a validator's log. A copy whose body does not match its header gets no
   * digest. The first good copy is also checked for its author's signature and its form, and its
   * transactions' signatures are returned for verification.
   */
  addBatch(signed: SignedBatchHeader, body: Uint8Array, at: RecordSource): AddedBatch {
    const { header } = signed
    const { shard } = this.rules
    const digest = batchDigestOf(header)
    const name = `batch ${header.sequence} of author ${header.author}`
    this.findings.checked.batchRecords += 1
    if (body.length !== header.length || hash('sha256', body) !== header.bodyHash) {
      this.findings.add({
        code: 'batchBodyWrong',
        shard,
        validator: at.validator,
        message: `${name} does not match its header`,
      })
      return { digest: null, work: null }
    }
    if (this.batches.has(digest)) return { digest, work: null }
    const headerProblem = this.#batchHeaderProblem(header)
    if (headerProblem !== null) {
      this.findings.add({
        code: 'batchHeaderWrong',
        shard,
        validator: at.validator,
        message: `${name}: ${headerProblem}`,
      })
      return { digest: null, work: null }
    }
    const { peerKey } = must(this.rules.committee.members[header.author], 'an author has a key')
    const isSigned = isSignedByPeer(peerKey, Buffer.from(digest, 'hex'), signed.signature)
    if (!isSigned) {
      this.findings.add({
        code: 'batchForged',
        shard,
        validator: at.validator,
        message: `${name}: the author's signature is invalid`,
      })
    }
    // A batch that its author did not sign is no evidence against the author.
    if (isSigned) this.#noteBatchPlace(header, digest)
    const form = checkBatchForm(body, header.count, this.rules)
    const place = {
      file: at.place.file,
      offset: at.place.offset + at.place.length - body.length,
      length: body.length,
    }
    const rows = form.kind === 'valid' ? form.rows : null
    this.batches.set(digest, { digest, header, place, rows, isSigned })
    this.findings.checked.batches += 1
    if (form.kind === 'invalid') {
      this.findings.add({
        code: 'transactionMalformed',
        shard,
        validator: at.validator,
        message: `${name}: ${form.message}`,
      })
      return { digest, work: null }
    }
    return {
      digest,
      work: { name, shard, validator: at.validator, id: at.id, body, rows: form.rows },
    }
  }

  /**
   * Adds a bundle from a validator's log, and returns its digest. Its certificate is added to the
   * records of its source shard and epoch.
   */
  addImport(bundle: ImportBundle, at: RecordSource, source: EpochRecords | undefined): Hash {
    const digest = importDigestOf(bundle)
    source?.votes.addCertificate(bundle.certificate, at.validator, {
      shard: this.rules.shard,
      id: at.id,
    })
    if (this.imports.has(digest)) return digest
    const { header, pair, first, count } = bundle
    const { leaves, problem } = checkBundle(bundle, this.rules, source?.rules)
    if (problem !== null) {
      const message = `import ${first} + ${count} of shard ${header.shard}: ${problem.message}`
      this.findings.add({
        code: problem.code,
        shard: this.rules.shard,
        validator: at.validator,
        message,
      })
    }
    const bytesBehindMessages = 2 + 32 * bundle.proof.length
    this.imports.set(digest, {
      header,
      headerHash: blockHashOf(header),
      pair,
      first,
      count,
      leaves,
      bytesBehindMessages,
      ...at,
    })
    this.findings.checked.imports += 1
    this.findings.checked.messages += count
    return digest
  }

  #batchHeaderProblem(header: BatchHeader): string | null {
    const { rules } = this
    if (header.networkId !== rules.networkId) return 'another network'
    if (header.shard !== rules.shard || header.epoch !== rules.epoch)
      return `it belongs to shard ${header.shard}, epoch ${header.epoch}`
    if (header.author >= rules.size) return 'the author has no seat'
    if (header.sequence < 1) return 'sequences start with 1'
    if (header.count < 1) return 'it is empty'
    return header.length > BATCH_BYTES_MAX ? `${header.length} bytes` : null
  }

  #noteBatchPlace(header: BatchHeader, digest: Hash): void {
    const place = `${header.author} ${header.sequence}`
    const known = this.#batchOfPlace.get(place)
    if (known !== undefined && known !== digest) {
      const message = `two batches with sequence ${header.sequence}: ${[known, digest].toSorted().join(', ')}`
      this.findings.add({
        code: 'authorEquivocation',
        shard: this.rules.shard,
        validator: header.author,
        message,
      })
    }
    this.#batchOfPlace.set(place, digest)
  }
}
