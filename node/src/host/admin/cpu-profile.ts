import { setTimeout as delay } from 'node:timers/promises'

/** All validators of a dense process share the thread, and so its one profile. */
let isRecording = false

/**
 * Samples this thread's stack for a time, and returns the profile in the format of Chrome's tools;
 * null if another one is being recorded. The inspector's session opens no port.
 * @param signal ends the recording early.
 */
export async function recordCpuProfile(forMs: number, signal: AbortSignal): Promise<object | null> {
  const { Session } = await import('node:inspector/promises')
  if (isRecording) return null
  const session = new Session()
  session.connect()
  isRecording = true
  try {
    await session.post('Profiler.enable')
    await session.post('Profiler.start')
    await delay(forMs, undefined, { signal }).catch(() => undefined)
    return (await session.post('Profiler.stop')).profile
  } finally {
    isRecording = false
    session.disconnect()
  }
}
