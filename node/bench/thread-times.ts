import { readdirSync, readFileSync } from 'node:fs'

/** Microseconds that threads had a core, and that they were ready and waited for one. */
export interface ThreadTime {
  readonly running: number
  readonly runnable: number
}

/** By the kind of thread. */
export type ThreadTimes = ReadonlyMap<string, ThreadTime>

/** Two of the kinds. */
export const MAIN_THREAD = 'main thread'
/** The one that checks the signatures of clients. */
export const SIGNATURE_THREAD = 'signature worker'

/** By the name in /proc. The BLS library's threads keep the name of the one that started them. */
const kinds: Readonly<Record<string, string>> = {
  signatures: SIGNATURE_THREAD,
  V8Worker: 'V8 helpers',
  MainThread: 'BLS threads',
  'libuv-worker': 'file system',
}
const NO_TIME: ThreadTime = { running: 0, runnable: 0 }

/**
 * The microseconds that the threads of these processes have run and have waited for a core, summed
 * by kind of thread. V8's sampling thread is left out.
 */
export function threadTimesOf(pids: readonly number[]): ThreadTimes {
  const times = new Map<string, ThreadTime>()
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const read = (name: string) => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'latin1')
      const name = read('comm').trim()
      if (name.startsWith('v8:Prof')) continue
      const kind = thread === String(pid) ? MAIN_THREAD : (kinds[name] ?? 'other threads')
      const [running = 0, waits = 0] = read('schedstat').split(' ').map(Number)
      const sum = times.get(kind) ?? NO_TIME
      times.set(kind, {
        running: sum.running + running / 1_000,
        runnable: sum.runnable + waits / 1_000,
      })
    }
  }
  return times
}

/** The time between two readings, divided by a count; the kind that runs most comes first. */
export function threadTimesBetween(first: ThreadTimes, last: ThreadTimes, by: number): ThreadTimes {
  const times = [...last].map(([kind, { running, runnable }]): [string, ThreadTime] => {
    const before = first.get(kind) ?? NO_TIME
    return [
      kind,
      {
        running: (running - before.running) / by,
        runnable: (runnable - before.runnable) / by,
      },
    ]
  })
  return new Map(times.toSorted(([, a], [, b]) => b.running - a.running))
}
