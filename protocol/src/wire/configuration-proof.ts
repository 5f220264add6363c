import type { ByteReader } from '../primitives/byte-reader.ts'
import type { ByteWriter } from '../primitives/byte-writer.ts'
import { readBlockHeader, writeBlockHeader, type BlockHeader } from './block.ts'
import { readCertificate, writeCertificate, type Certificate } from './certificate.ts'
import type { EpochLink } from './epoch-link.ts'

/**
 * Configuration c with its proof: a header of shard 0 that shows it as `next`, and a commit
 * certificate of that shard's committee under c − 1. `Configurations.check` verifies it.
 */
export interface ConfigurationProof {
  readonly header: BlockHeader
  readonly certificate: Certificate
}

/** Writes the header, then the certificate. */
export function writeConfigurationProof(writer: ByteWriter, proof: ConfigurationProof): void {
  writeBlockHeader(writer, proof.header)
  writeCertificate(writer, proof.certificate)
}

/** Reads a configuration's proof; use with `decodeWith`. */
export function readConfigurationProof(reader: ByteReader): ConfigurationProof {
  return { header: readBlockHeader(reader), certificate: readCertificate(reader) }
}

/** The certified header of a link. If shard 0 changes its configuration there, this proves it. */
export function proofOfLink({ header, filler, certificate }: EpochLink): ConfigurationProof {
  return { header: filler ?? header, certificate }
}
