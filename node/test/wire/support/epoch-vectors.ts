import {
  type BlockBody,
  blockHashOf,
  type BlockHeader,
  bodyRootOf,
  EMPTY_BODY,
  type EpochLink,
} from '@shardnet/protocol/wire'
import { secondProposal } from './block-vectors.ts'
import { codecs } from './all-codecs.ts'
import { certificateBy, genesisBlockHash } from './fixed-testnet.ts'
import {
  digestOf,
  domainOf,
  refusedOf,
  vectorOf,
  withByte,
  type VectorFile,
} from './vector-file.ts'

function childOf(parent: BlockHeader, body: BlockBody): BlockHeader {
  return {
    ...parent,
    view: parent.view + 1,
    height: parent.height + 1,
    parentHash: blockHashOf(parent),
    parentView: parent.view,
    proposer: parent.proposer + 1,
    timeMs: parent.timeMs + 50,
    bodyRoot: bodyRootOf(body),
  }
}

const commitOf = (header: BlockHeader) =>
  certificateBy([0, 1, 2], { kind: 'commit', view: header.view, value: blockHashOf(header) })

const mark = { kind: 'end', previous: genesisBlockHash } as const
const endBody: BlockBody = { ...EMPTY_BODY, mark }
const header = childOf(secondProposal.header, endBody)
const fillerBody: BlockBody = { ...EMPTY_BODY, mark: { kind: 'filler', end: blockHashOf(header) } }
const filler = childOf(header, fillerBody)

/** The end of the first epoch of shard 0, with its own certificate. */
export const fixedLink: EpochLink = { header, mark, filler: null, certificate: commitOf(header) }

const next = { number: 1, randomness: genesisBlockHash }
const drawn = {
  ...header,
  executed: { ...header.executed, roots: { ...header.executed.roots, next } },
}

/** protocol/spec/vectors/epoch.json */
export function epochVectors(): VectorFile {
  const bodies = Object.entries({ 'an epoch end': endBody, 'a filler': fillerBody })
  const bytes = codecs.epochLink.encode(fixedLink)
  return {
    about:
      'The end of the first epoch of shard 0, a filler above it, and both links that prove the end.',
    vectors: [
      vectorOf('a closing block', 'blockBody', {
        imports: [],
        batches: [],
        mark: { kind: 'closing' },
      }),
      ...bodies.map(([name, body]) => vectorOf(`body of ${name}`, 'blockBody', body)),
      vectorOf('link by its own certificate', 'epochLink', fixedLink),
      vectorOf('link that proves configuration 1', 'epochLink', {
        ...fixedLink,
        header: drawn,
        certificate: commitOf(drawn),
      }),
      vectorOf('body with the proof of configuration 1', 'blockBody', {
        ...EMPTY_BODY,
        proof: { header: drawn, certificate: commitOf(drawn) },
      }),
      vectorOf('link by a filler', 'epochLink', {
        header,
        mark,
        filler,
        certificate: commitOf(filler),
      }),
    ],
    digests: bodies.map(([name, body]) =>
      digestOf(`body root of ${name}`, bodyRootOf(body), [
        domainOf('shardnet/body/v1'),
        codecs.blockBody.encode(body),
      ]),
    ),
    signatures: [],
    refused: [
      refusedOf('mark 6', 'blockBody', Uint8Array.of(0, 0, 0, 0, 6)),
      refusedOf('an empty body of format 1', 'blockBody', new Uint8Array(4)),
      refusedOf(
        'a presence byte of 2',
        'epochLink',
        withByte(bytes, codecs.blockHeader.encode(header).length + 32, 2),
      ),
      refusedOf('a byte short', 'epochLink', bytes.subarray(0, -1)),
    ],
  }
}
