import { readdirSync, readFileSync } from 'node:fs'

/** Microseconds that threads had a core, and that they were ready and waited for one. */
export interface ThreadTime {
  readonly works: number
  readonly waitsForCore: number
}

/** By the kind of thread. */
export type ThreadTimes = ReadonlyMap<string, ThreadTime>

export const MAIN_THREAD = 'main thread'

/** By the name in /proc. The BLS library's threads keep the name of the one that started them. */
const kinds: Readonly<Record<string, string>> = {
  signatures: 'signature worker',
  V8Worker: "V8's helpers",
  MainThread: 'BLS threads',
  'libuv-worker': 'file system',
}
const NO_TIME: ThreadTime = { works: 0, waitsForCore: 0 }

/** What the threads of some processes have taken so far; V8's sampling thread is left out. */
export function threadTimesOf(pids: readonly number[]): ThreadTimes {
  const times = new Map<string, ThreadTime>()
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const read = (name: string) => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'latin1')
      const name = read('comm').trim()
      if (name.startsWith('v8:Prof')) continue
      const kind = thread === String(pid) ? MAIN_THREAD : (kinds[name] ?? 'other threads')
      const [works = 0, waits = 0] = read('schedstat').split(' ').map(Number)
      const sum = times.get(kind) ?? NO_TIME
      times.set(kind, {
        works: sum.works + works / 1_000,
        waitsForCore: sum.waitsForCore + waits / 1_000,
      })
    }
  }
  return times
}

/** The time between two readings, divided by a count; the kind that works most comes first. */
export function threadTimesBetween(first: ThreadTimes, last: ThreadTimes, by: number): ThreadTimes {
  const times = [...last].map(([kind, { works, waitsForCore }]): [string, ThreadTime] => {
    const before = first.get(kind) ?? NO_TIME
    return [
      kind,
      {
        works: (works - before.works) / by,
        waitsForCore: (waitsForCore - before.waitsForCore) / by,
      },
    ]
  })
  return new Map(times.toSorted(([, a], [, b]) => b.works - a.works))
}
