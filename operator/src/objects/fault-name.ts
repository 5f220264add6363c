import { createHash } from 'node:crypto'

const NAME_CHARACTERS_MAX = 32
const HASH_CHARACTERS = 6

/**
 * Name of a fault of a load test. What does not fit is told apart by its hash: another load test
 * may begin alike.
 */
export function faultName(loadTest: string, index: number): string {
  const end = `-fault-${index}`
  const available = NAME_CHARACTERS_MAX - end.length
  if (loadTest.length <= available) return `${loadTest}${end}`
  const hash = createHash('sha256').update(loadTest).digest('hex').slice(0, HASH_CHARACTERS)
  return `${loadTest.slice(0, available - HASH_CHARACTERS - 1)}-${hash}${end}`
}
