/** Something on this machine keeps a bench from its figures: one sentence, no stack trace. */
export class BenchError extends Error {
  override readonly name = 'BenchError'
}
