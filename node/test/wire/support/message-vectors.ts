import type { ClientFrame, ServerFrame } from '../../../src/client/stream-protocol.ts'
import { refusalCode } from '@shardnet/client/rpc'
import { must, bytesOfHex } from '@shardnet/protocol/primitives'
import type { LogRecord, PeerMessage } from '@shardnet/protocol/wire'
import {
  batchDigest,
  certificates,
  firstHash,
  firstProposal,
  prepareVote,
  secondProposal,
  signedBatch,
} from './block-vectors.ts'
import { codecs } from './all-codecs.ts'
import { fixedShare } from './draw-vectors.ts'
import { fixedLink } from './epoch-vectors.ts'
import { fixedBytes, fixedHash, networkId, voteSignature } from './fixed-testnet.ts'
import { fixedBundle, fixedEvent } from './shard-vectors.ts'
import { fixedBatchBody, transactionVectors } from './transaction-vectors.ts'
import { refusedOf, vectorOf, withByte, type VectorFile } from './vector-file.ts'

const fixedPeerMessages: readonly PeerMessage[] = [
  { kind: 'proposal', proposal: firstProposal },
  { kind: 'vote', vote: prepareVote },
  { kind: 'certificate', certificate: certificates.skip },
  { kind: 'batch', signed: signedBatch, body: fixedBatchBody() },
  { kind: 'batchAck', author: 1, sequence: 1, digest: batchDigest },
  {
    kind: 'acks',
    batches: [{ author: 1, sequence: 1, digest: batchDigest }],
    imports: [{ source: 1, first: 4096, count: 3, acknowledged: 7, digest: fixedHash('import') }],
  },
  { kind: 'import', bundle: fixedBundle },
  {
    kind: 'importAck',
    reference: { source: 1, first: 4096, count: 3, acknowledged: 7, digest: fixedHash('import') },
  },
  { kind: 'fetchBatch', digest: batchDigest },
  { kind: 'fetchImport', digest: fixedHash('import') },
  { kind: 'fetchProposal', hash: firstHash },
  { kind: 'fetchCertificates', first: 2, last: 3 },
  { kind: 'certificates', certificates: [certificates.prepare, certificates.skip] },
  { kind: 'fetchBlocks', fromHeight: 1 },
  { kind: 'blocks', proposals: [firstProposal], certificate: certificates.commit },
  { kind: 'fetchLink', epoch: 7 },
  { kind: 'link', link: fixedLink },
  { kind: 'gone', epoch: 7 },
  { kind: 'askEpochOpen', nonce: 2 ** 40 + 5, epoch: 9 },
  { kind: 'epochOpen', nonce: 2 ** 40 + 5, epoch: 9 },
  { kind: 'parcel', view: 9, count: 1, body: Uint8Array.of(1, 2, 3) },
  { kind: 'awake', view: 9 },
  { kind: 'ping', view: 9 },
  { kind: 'pong' },
  { kind: 'share', share: fixedShare },
  { kind: 'revealedShares', shares: [fixedShare] },
  { kind: 'askLastSigned', nonce: 2 ** 40 + 5 },
  {
    kind: 'lastSigned',
    nonce: 2 ** 40 + 5,
    vote: { epoch: 0, sum: certificates.commit },
    proposal: { header: firstProposal.header, signature: firstProposal.signature },
    batch: signedBatch,
  },
  { kind: 'fetchState', bytes: fixedBytes('request', 12) },
  { kind: 'state', bytes: fixedBytes('answer', 40) },
  {
    kind: 'partial',
    partial: {
      ...certificates.prepare,
      signers: Uint8Array.of(0b1000),
      signature: voteSignature(3, 'prepare', 1, firstHash),
    },
  },
  {
    kind: 'chunk',
    chunk: {
      signed: signedBatch,
      rootSignature: fixedBytes('root signature', 64),
      path: ['leaf', 'pair', 'half'].map((name) => fixedHash(name)),
      bytes: fixedBytes('chunk', 40),
    },
  },
]

/** protocol/spec/vectors/peer-message.json */
export function peerMessageVectors(): VectorFile {
  const vote = codecs.peerMessage.encode({ kind: 'vote', vote: prepareVote })
  return {
    about:
      'One message of each kind that validators exchange. An epoch of 0 is not among the fields; the bytes inside of fetchState, state and chunk are arbitrary.',
    vectors: fixedPeerMessages.map((message) => vectorOf(message.kind, 'peerMessage', message)),
    digests: [],
    signatures: [],
    refused: [
      refusedOf('format version 2', 'peerMessage', withByte(vote, 0, 2)),
      refusedOf('format version 4', 'peerMessage', withByte(vote, 0, 4)),
      refusedOf('a vote without its epoch', 'peerMessage', vote.subarray(0, -8)),
      refusedOf(
        'a request for state of 257 bytes',
        'peerMessage',
        codecs.peerMessage.encode({ kind: 'fetchState', bytes: new Uint8Array(257) }),
      ),
      refusedOf('tag 0', 'peerMessage', withByte(vote, 1, 0)),
      refusedOf('tag 22', 'peerMessage', withByte(vote, 1, 22)),
      refusedOf('nothing', 'peerMessage', new Uint8Array(0)),
    ],
  }
}

const fixedLogRecords: readonly LogRecord[] = [
  { kind: 'activation', networkId, shard: 0, validator: 2, epoch: 0 },
  { kind: 'batch', signed: signedBatch, body: fixedBatchBody() },
  { kind: 'import', bundle: fixedBundle },
  { kind: 'proposal', proposal: secondProposal },
  { kind: 'certificate', certificate: certificates.commit },
  { kind: 'vote', vote: prepareVote },
  {
    kind: 'evidence',
    validator: 3,
    view: 1,
    first: {
      kind: 'prepare',
      value: firstHash,
      signature: voteSignature(3, 'prepare', 1, firstHash),
      header: new Uint8Array(0),
    },
    second: {
      kind: 'prepare',
      value: fixedHash('another block'),
      signature: voteSignature(3, 'prepare', 1, fixedHash('another block')),
      header: new Uint8Array(0),
    },
  },
  { kind: 'epochStart', link: fixedLink, inNext: [0, 2], acknowledged: [0, 7] },
  { kind: 'link', link: fixedLink },
  { kind: 'deactivation' },
  { kind: 'moved', configuration: 7, shard: 1, validator: 2, mayVote: true },
  { kind: 'share', height: 2, share: fixedShare },
]

/** protocol/spec/vectors/log-record.json */
export function logRecordVectors(): VectorFile {
  const activation = codecs.logRecord.encode(must(fixedLogRecords[0], 'an activation'))
  return {
    about:
      'One record of each kind that a validator writes down; framing is in protocol/spec/log-format.md.',
    vectors: fixedLogRecords.map((record) => vectorOf(record.kind, 'logRecord', record)),
    digests: [],
    signatures: [],
    refused: [
      refusedOf('tag 0', 'logRecord', withByte(activation, 0, 0)),
      refusedOf('tag 255', 'logRecord', withByte(activation, 0, 255)),
      refusedOf('a byte short', 'logRecord', activation.subarray(0, -1)),
    ],
  }
}

const firstTransfer = must(transactionVectors().vectors[0], 'a transfer')

const fixedClientFrames: readonly ClientFrame[] = [
  { kind: 'subscribe', detail: 'digests', fromHeight: 0 },
  { kind: 'submit', firstReference: 1000, transactions: bytesOfHex(firstTransfer.bytes) },
  { kind: 'eventRequest', height: 1 },
]

const fixedServerFrames: readonly ServerFrame[] = [
  {
    kind: 'welcome',
    id: { shard: 1, validator: 2 },
    configuration: 3,
    networkId,
    shard: 0,
    validator: 2,
    height: 17,
  },
  {
    kind: 'refused',
    refusals: [
      { reference: 1000, code: refusalCode.BAD_SIGNATURE },
      { reference: 1002, code: refusalCode.NONCE_TAKEN },
    ],
  },
  { kind: 'acknowledged', ranges: [{ firstReference: 1003, count: 997 }] },
  { kind: 'event', event: codecs.commitEvent.encode(fixedEvent) },
  { kind: 'eventDigest', height: 1, blockHash: firstHash, digest: fixedHash('event') },
  { kind: 'busy', firstReference: 1000, count: 64, retryAfterMs: 250 },
  { kind: 'eventMissing', height: 99, lowestHeight: 120 },
  { kind: 'grant', total: 3072 },
]

/** protocol/spec/vectors/client-stream.json */
export function clientStreamVectors(): VectorFile {
  const subscribe = codecs.clientFrame.encode(must(fixedClientFrames[0], 'a frame'))
  const welcome = codecs.serverFrame.encode(must(fixedServerFrames[0], 'a frame'))
  return {
    about:
      'One frame of each kind on the binary stream of a validator; each is one WebSocket message.',
    vectors: [
      ...fixedClientFrames.map((frame) => vectorOf(frame.kind, 'clientFrame', frame)),
      ...fixedServerFrames.map((frame) => vectorOf(frame.kind, 'serverFrame', frame)),
    ],
    digests: [],
    signatures: [],
    refused: [
      refusedOf('detail 3', 'clientFrame', withByte(subscribe, 1, 3)),
      refusedOf('a server’s frame', 'clientFrame', welcome),
      refusedOf('a byte over', 'clientFrame', Uint8Array.of(...subscribe, 0)),
      refusedOf('a byte short', 'serverFrame', welcome.subarray(0, -1)),
      refusedOf('refusal code 22', 'serverFrame', Uint8Array.of(17, 0, 1, 0, 0, 0, 0, 22)),
    ],
  }
}
