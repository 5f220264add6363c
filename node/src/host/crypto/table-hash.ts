import { randomBytes } from 'node:crypto'
import { KeyedHash } from '@shardnet/protocol/primitives'

const secret = randomBytes(8)

/** A hash with a secret of this process, for tables whose keys an attacker may choose. */
export const tableHash = new KeyedHash(secret.readInt32LE(0), secret.readInt32LE(4))
