import { bytesOfHex, type Hash, hashOfBytes, ZERO_HASH } from '@shardnet/protocol/primitives'
import { flagProblem } from './input-error.ts'

/** 32 bytes as somebody typed them; anything else adds a line to `problems`. */
export function parseHash(name: string, typed: string | undefined, problems: string[]): Hash {
  const digits = /^(?:0x)?([0-9a-f]{64})$/i.exec(typed ?? '')?.[1]
  if (digits !== undefined) return hashOfBytes(bytesOfHex(digits.toLowerCase()))
  const hint = name === '--genesis' ? ' (the network id that up and status print)' : ''
  const got = typed === undefined ? 'nothing' : JSON.stringify(typed)
  problems.push(flagProblem(name, `64 hexadecimal characters${hint}`, got))
  return ZERO_HASH
}
