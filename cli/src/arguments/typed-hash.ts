import { bytesOfHex, type Hash, hashOfBytes, ZERO_HASH } from '@shardnet/protocol/primitives'
import { flagProblem } from '../process/input-error.ts'

/** 32 bytes in either case, with `0x` or without, as 64 lower-case digits; null for other text. */
export function hexOfTyped(typed: string): string | null {
  return /^(?:0x)?([0-9a-f]{64})$/i.exec(typed)?.[1]?.toLowerCase() ?? null
}

/** 32 bytes as somebody typed them; anything else adds a line to `problems`. */
export function parseHash(name: string, typed: string | undefined, problems: string[]): Hash {
  const digits = hexOfTyped(typed ?? '')
  if (digits !== null) return hashOfBytes(bytesOfHex(digits))
  const hint = name === '--genesis' ? ' (the network id that status prints)' : ''
  const got = typed === undefined ? 'nothing' : JSON.stringify(typed)
  problems.push(flagProblem(name, `64 hexadecimal characters${hint}`, got))
  return ZERO_HASH
}
