/**
 * Does work in which errors are expected that nobody will read, without writing down where they
 * arose: that costs more than the work itself, and the first one of a process reads the whole
 * source map.
 */
export function stackless<T>(work: () => T): T {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    return work()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
