import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { BenchError } from '../bench-error.ts'

/** Parses a list of cores as Linux prints it, such as `0-2,8`. */
function parseCores(list: string): number[] {
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number)
    return Array.from({ length: last - first + 1 }, (_, index) => first + index)
  })
}

/**
 * Confines this process and its later children to half of its cores, until the result is disposed
 * of. A command that begins with `onOthers` runs on the other half.
 * @throws {BenchError} with a single core.
 */
export function splitCores(): Disposable & { readonly onOthers: string } {
  const status = readFileSync('/proc/self/status', 'latin1')
  const all = parseCores(/^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1] ?? '0')
  if (all.length < 2) throw new BenchError('this bench needs two cores')
  const confine = (cores: readonly number[]): void =>
    void execFileSync('taskset', ['-apc', cores.join(), `${process.pid}`])
  const half = Math.ceil(all.length / 2)
  confine(all.slice(half))
  return {
    onOthers: `taskset -c ${all.slice(0, half).join()}`,
    [Symbol.dispose]: () => confine(all),
  }
}
