import type { ByteReader } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { domainHash, type Hash } from '../primitives/hash.ts'

/**
 * One assignment of validators to seats. The seats follow from those of the configuration before
 * and the randomness. Number 0 is the genesis, whose randomness is the network id.
 */
export interface Configuration {
  readonly number: number
  readonly randomness: Hash
}

/** Writes a configuration, 36 bytes. */
export function writeConfiguration(writer: ByteWriter, configuration: Configuration): void {
  writer.u32(configuration.number).hash(configuration.randomness)
}

/** Reads a configuration; use with `decodeWith`. */
export function readConfiguration(reader: ByteReader): Configuration {
  return { number: reader.u32(), randomness: reader.hash() }
}

/** The hash of a configuration. Through the randomness it depends on all before it. */
export function configurationHashOf(configuration: Configuration): Hash {
  const writer = new ByteWriter(36)
  writeConfiguration(writer, configuration)
  return domainHash('shardnet/configuration/v1', writer.finish())
}
