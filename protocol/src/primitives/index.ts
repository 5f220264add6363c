export { ByteReader, type Decoded, FormatError, decodeWith } from './byte-reader.ts'
export { ByteWriter } from './byte-writer.ts'
export { asciiBytes, bytesOfHex, equalBytes, hexOf, joinBytes, writeHex } from './bytes.ts'
export { type CoderPort } from './coder-port.ts'
export { type CryptoPort, type PublicKeys } from './crypto-port.ts'
export { Defect, must, mustHold } from './errors.ts'
export {
  HASH_BYTES,
  type Hash,
  ZERO_HASH,
  bytesOfHash,
  domainHash,
  copyHash,
  hashOfBytes,
  type HashRows,
  sha256,
} from './hash.ts'
export { KeyedHash } from './keyed-hash.ts'
export { Random } from './random.ts'
