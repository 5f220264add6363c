import type { SuiteName } from './suite.ts'

/** Suites that have to run and of which no test ran. Pure. */
export function idleSuites(
  ran: ReadonlyMap<SuiteName, number>,
  { mustRun, only }: { readonly mustRun: boolean; readonly only: string | null },
): readonly SuiteName[] {
  if (!mustRun) return []
  const idle = [...ran].flatMap(([name, tests]) => (tests === 0 ? [name] : []))
  // Names that are looked for in several suites need not be in each of them.
  return only !== null && idle.length < ran.size ? [] : idle
}
