/**
 * This machine cannot run a suite. The message says what to do, and is printed without a stack
 * trace.
 */
export class E2eError extends Error {
  override readonly name = 'E2eError'
}
