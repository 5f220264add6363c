// Generated from verification/bench/results/model.json; do not edit.

type Errors = Readonly<Record<'median' | 'p99' | 'cpu', number>>

/** The model's largest errors in docs/reference/benchmarks.md, in percent; null if it has none. */
export const MODEL_ERRORS: Errors | null = { median: 35, p99: 61, cpu: 6 }
