import {
  decodeTransactionProof,
  encodeTransactionProof,
  type TransactionProof,
} from '@shardnet/client/proofs'
import { bytesOfHex } from '@shardnet/protocol/primitives'
import {
  type Codec,
  createCodecs,
  type FormatValues as ProtocolValues,
} from '@shardnet/protocol/testing/wire'
import {
  type ClientFrame,
  decodeClientFrame,
  decodeServerFrame,
  encodeClientFrame,
  encodeServerFrame,
  type ServerFrame,
} from '../../../src/client/stream-protocol.ts'
import { genesis, networkId } from './fixed-testnet.ts'

/** Every format that protocol/spec/wire-format.md describes, with the value that it stands for. */
export interface FormatValues extends ProtocolValues {
  readonly clientFrame: ClientFrame
  readonly serverFrame: ServerFrame
  readonly transactionProof: TransactionProof
}
export type FormatName = keyof FormatValues

/** The codecs of protocol, client and node, for the testnet of the vectors. */
export const codecs: { readonly [K in FormatName]: Codec<FormatValues[K]> } = {
  ...createCodecs({ networkId, ownerKey: bytesOfHex(genesis.ownerKey) }),
  clientFrame: { decode: decodeClientFrame, encode: encodeClientFrame },
  serverFrame: { decode: decodeServerFrame, encode: encodeServerFrame },
  transactionProof: { decode: decodeTransactionProof, encode: encodeTransactionProof },
}
