/** A bench cannot measure on this machine. The message is printed without a stack trace. */
export class BenchError extends Error {
  override readonly name = 'BenchError'
}
