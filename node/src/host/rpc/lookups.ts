import { encodeTransactionProof } from '@shardnet/client/proofs'
import type { WrittenResult } from '@shardnet/client/rpc'
import type { Genesis } from '@shardnet/client/genesis'
import { type Ledger, writeAccountProof, writeCellProof } from '@shardnet/protocol/ledger'
import { hexOf, type Hash } from '@shardnet/protocol/primitives'
import {
  type Certificate,
  type Proposal,
  shardOfKey,
  decodeSignerBitmap,
} from '@shardnet/protocol/wire'
import type { CertifiedHeaders } from '../chain/certified-headers.ts'
import type { ChainReader } from '../chain/chain-reader.ts'
import type { DecisionCache } from '../chain/decision-cache.ts'
import type { ReceiptCache } from '../chain/receipt-cache.ts'
import { formatDrain } from './drain-status.ts'
import { createEvmLookups } from './evm-lookups.ts'
import type { CommitRing } from './commit-ring.ts'
import { encodeCanonicalHex } from '../common/canonical-hex.ts'
import { createProofLookups } from './proof-lookups.ts'
import { PrunedError } from './pruned-error.ts'
import { beginTagSearch, createTagLookups } from './tag-lookups.ts'
import type { Lookups } from './validator-api.ts'
import type { PeerAnswer, ValidatorIdentity, ValidatorStatus } from '../common/validator-status.ts'
import { createWatchLookups, formatOutcome } from './watch-lookups.ts'
import { WrongShardError } from './wrong-shard-error.ts'
import type { Configurations } from '@shardnet/protocol/membership'
import type { OpenedChain } from '../chain/opened-chain.ts'
import { buildConfigurationPage, decodeInheritedConfigurations } from './configuration-lookups.ts'
import { LogError } from '@shardnet/protocol/log'

/** The state, history and services from which a validator answers read-only RPC methods. */
export interface LookupSources {
  readonly identity: ValidatorIdentity
  readonly genesis: Genesis
  readonly configurations?: Configurations | undefined
  readonly chain: Pick<OpenedChain, 'inherited' | 'evmBlocks'>
  readonly status: () => ValidatorStatus
  readonly peers: () => readonly PeerAnswer[]
  readonly ledger: Ledger
  readonly reader: ChainReader
  readonly ring: CommitRing
  readonly receipts: ReceiptCache
  readonly decisions: DecisionCache
  readonly headers: CertifiedHeaders
  readonly snapshots: {
    answerCall(request: Uint8Array, successor?: string): Promise<Uint8Array | null>
    answerCopy(request: Uint8Array, successor: string): Uint8Array | null
  }
}

/** Creates a validator's handlers of the read-only RPC methods, in the shapes of `rpcMethods`. */
export function createReadOnlyRpcHandlers(sources: LookupSources): Lookups {
  const { identity, genesis, status, peers, ledger, reader, decisions } = sources
  const { networkId, shards, validatorsPerShard } = identity
  const { protocol, accounts, seed, instance, predecessor, snapshots } = genesis
  const parameters = { protocol, accounts, seed, instance, predecessor, snapshots }
  const inherited = decodeInheritedConfigurations(sources.chain.inherited?.configurations)
  return {
    shardnet_status: () => ({ ...identity, ...status(), ...countMessages(ledger) }),
    shardnet_getNetwork: () => ({ networkId, shards, validatorsPerShard, parameters }),
    shardnet_getPeers: peers,
    shardnet_getConfigurations: ({ from, ofPredecessor = false }) =>
      buildConfigurationPage(ofPredecessor ? inherited : sources.configurations, from),
    ...createStateLookups(ledger),
    ...createProofLookups(genesis, ledger, sources.headers),
    ...createTransactionLookups(sources),
    ...createDealLookups(identity, decisions, () => findLowestResultHeight(sources)),
    ...createTagLookups(sources.ring, ledger),
    ...createWatchLookups({
      status,
      findAccount: (address) => findAccount(ledger, address),
      beginTagSearch: () => beginTagSearch(sources.ring, ledger),
      findStatuses: (ids) => sources.receipts.findStatuses(ids),
    }),
    ...createBlockLookups(reader),
    ...createEvmLookups(ledger, genesis.evm === undefined ? null : sources.chain.evmBlocks),
    shardnet_fetchCopy: ({ successor, request }) => {
      const bytes = sources.snapshots.answerCopy(request, successor)
      const { shard, validator } = identity
      return { networkId, shard, validator, state: bytes && encodeBytes(bytes, 'base64') }
    },
    shardnet_fetchState: async ({ successor, request }) => {
      // Apart from a successor, only an RPC node that follows Ethereum chains needs a snapshot.
      const isServed = successor !== undefined || genesis.evm !== undefined
      const bytes = isServed ? await sources.snapshots.answerCall(request, successor) : null
      const { shard, validator } = identity
      return () => ({ networkId, shard, validator, state: bytes && encodeBytes(bytes, 'base64') })
    },
  }
}

function countMessages(ledger: Ledger): Pick<WrittenResult<'shardnet_status'>, 'messages'> {
  const pairs = ledger.pairsAt(ledger.height)
  if (pairs === null) return {}
  const sent = pairs.reduce((sum, pair) => sum + (pair?.outSequence ?? 0), 0)
  const imported = pairs.reduce((sum, pair) => sum + (pair?.inNext ?? 0), 0)
  return { messages: { sent, imported } }
}

function findAccount(ledger: Ledger, address: Uint8Array) {
  const account = ledger.accountOf(address)
  if (account === null) return null
  return {
    height: ledger.height,
    balance: account.balance.toString(),
    nonceBase: account.nonceBase,
    nonceBitmap: `0x${account.nonceBitmap.toString(16)}`,
  }
}

/** Creates the RPC handlers that read accounts and cells from the executed state. */
export function createStateLookups(ledger: Ledger) {
  return {
    shardnet_getAccount: ({ address, proof: isProved }) => {
      const account = findAccount(ledger, address)
      if (account === null) return null
      const proof = isProved ? ledger.proveAccount(address) : null
      return { ...account, proof: encodeCanonicalHex(proof, writeAccountProof) }
    },
    shardnet_getCell: ({ key, proof: isProved }) => {
      const value = ledger.cellOf(key)
      if (value === null) return null
      const proof = isProved ? ledger.proveCell(key) : null
      return {
        height: ledger.height,
        value: hexOf(value),
        proof: encodeCanonicalHex(proof, writeCellProof),
      }
    },
  } satisfies Partial<Lookups>
}

type ResultSources = Pick<LookupSources, 'receipts' | 'decisions'>

/** The height from which a validator knows every transaction's result and every deal's decision. */
export function findLowestResultHeight({ receipts, decisions }: ResultSources): number {
  return Math.max(receipts.lowestHeight, decisions.lowestHeight)
}

/**
 * Answers an RPC lookup that found nothing: returns null, or throws a `PrunedError` if some of the
 * heights in question are pruned.
 */
function notFound(what: string, fromHeight: number, lowestHeight: number): null {
  if (Math.max(1, fromHeight) >= lowestHeight) return null
  const message = `no such ${what} from height ${lowestHeight} on; the results below are pruned here`
  throw new PrunedError(lowestHeight, message)
}

function createTransactionLookups(sources: ResultSources) {
  const { receipts, decisions } = sources
  return {
    shardnet_getTransaction: async ({ id, receipt: isWithReceipt, fromHeight }) => {
      const found = await receipts.findStatus(id, isWithReceipt)
      if (found === null)
        return () => notFound('transaction', fromHeight, findLowestResultHeight(sources))
      const { deal, receipt } = found
      return () => ({
        status: 'executed',
        ...formatOutcome(found),
        deal: deal && { id: hexOf(deal), decision: decisions.find(deal)?.decision ?? null },
        receipt: receipt && encodeBytes(encodeTransactionProof(receipt), 'hex'),
      })
    },
    shardnet_getReceipts: async ({ batches }) => {
      const proofs = await receipts.buildReceipts(batches)
      return () => ({
        receipts: proofs.map((proof) => proof && encodeBytes(encodeTransactionProof(proof), 'hex')),
      })
    },
  } satisfies Partial<Lookups>
}

/**
 * Creates the handler of `shardnet_getDeal`. A deal's id begins with the slot of its first payer,
 * so it names the coordinator shard.
 */
export function createDealLookups(
  { shard, shards }: ValidatorIdentity,
  decisions: DecisionCache,
  lowestHeight: () => number,
) {
  return {
    shardnet_getDeal: ({ id, fromHeight }) => {
      const coordinator = shardOfKey(id, shards)
      if (coordinator === shard)
        return decisions.find(id) ?? notFound('decision', fromHeight, lowestHeight())
      const message = `shard ${coordinator} decides this deal, and this validator is of shard ${shard}`
      throw new WrongShardError(coordinator, message)
    },
  } satisfies Partial<Lookups>
}

/**
 * Creates the RPC handlers that read blocks and certificates. A block is final before its record is
 * durable, and may be pruned during a read.
 */
export function createBlockLookups(reader: ChainReader) {
  const readCertificate = (hash: Hash) => reader.commitCertificate(hash).catch(nullIfPruned)
  const absent = (height: number) => () => {
    const lowestHeight = reader.index.lowestHeight
    if (height >= lowestHeight) return null
    throw new PrunedError(lowestHeight, `the blocks here begin at height ${lowestHeight}`)
  }
  return {
    shardnet_getBlock: async ({ height }) => {
      const hash = reader.index.hashAt(height)
      const proposal = hash && (await reader.proposal(hash).catch(nullIfPruned))
      if (!hash || !proposal) return absent(height)
      const certificate = await readCertificate(hash)
      return () => ({
        hash,
        ...formatProposal(proposal),
        certificate: formatCertificate(certificate),
      })
    },
    shardnet_getCertificate: async ({ height }) => {
      const hash = reader.index.hashAt(height)
      const certificate = hash === undefined ? null : await readCertificate(hash)
      return certificate === null ? absent(height) : () => formatCertificate(certificate)
    },
  } satisfies Partial<Lookups>
}

function nullIfPruned(error: unknown): null {
  if (error instanceof LogError && error.code === 'pruned') return null
  throw error
}

function formatProposal({ header, body, signature, parentCertificate }: Proposal) {
  const { height, roots } = header.executed
  return {
    ...header,
    executed: {
      height,
      ...roots,
      drain: roots.drain === undefined ? null : formatDrain(roots.drain),
    },
    imports: body.imports,
    batches: body.batches,
    mark: body.mark?.kind === 'filler' ? null : (body.mark ?? null),
    proposerSignature: hexOf(signature),
    parentCertificate: formatCertificate(parentCertificate),
  }
}

/** Formats a certificate for RPC: signers as indices, bytes as hex. */
function formatCertificate(
  certificate: Certificate | null,
): WrittenResult<'shardnet_getCertificate'> {
  if (certificate === null) return null
  const { kind, view, value, signers, signature } = certificate
  return {
    kind,
    view,
    value,
    signers: decodeSignerBitmap(signers),
    signerBitmap: hexOf(signers),
    signature: hexOf(signature),
  }
}

/** Encodes many bytes as text. `hexOf` is made for few, and a receipt holds a whole batch. */
function encodeBytes(bytes: Uint8Array, encoding: 'hex' | 'base64'): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(encoding)
}
