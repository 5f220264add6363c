import type { Environment } from '@marcbachmann/cel-js'
import { compareQuantities, isQuantity } from './quantity.ts'

class Quantity {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/**
 * Creates a CEL environment with the Kubernetes functions that our rules call. The caller passes
 * the library, because the Pulumi program has its own installation.
 */
export function kubernetesCel(cel: typeof Environment): Environment {
  return new cel({ unlistedVariablesAreDyn: true })
    .registerType('Quantity', Quantity)
    .registerFunction('isQuantity(string): bool', isQuantity)
    .registerFunction('quantity(string): Quantity', (text: string) => new Quantity(text))
    .registerFunction('Quantity.compareTo(Quantity): int', (one: Quantity, other: Quantity) =>
      BigInt(compareQuantities(one.text, other.text, 'parsed')),
    )
}

/** CEL's reserved words that could name a field. */
const RESERVED =
  'as|break|const|continue|else|for|function|if|import|in|let|loop|namespace|package|return|var|void|while'

/** `self.for` as `self.__for__`: Kubernetes 1.31 knows such a field by no other name. */
export function withEscapedFields(cel: string): string {
  return cel.replaceAll(
    new RegExp(`(?<=\\b(?:self|oldSelf)[.\\w]*\\.)(${RESERVED})\\b`, 'g'),
    '__$1__',
  )
}

/** A value as CEL has it, which tells `int` from `double`. */
export function celValueOf(value: unknown): unknown {
  if (Number.isInteger(value)) return BigInt(Number(value))
  if (Array.isArray(value)) return value.map(celValueOf)
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return Object.fromEntries(fields.map(([name, field]) => [name, celValueOf(field)]))
}
