import type { RequestOptions } from 'node:http'
import { fetchAnswer } from './fetch-text.ts'

const PROFILE_BYTES_MAX = 128 * 2 ** 20
/** The time that a starved validator gets to start its profiler, and to send the profile. */
const MARGIN_MS = 60_000

const REFUSALS: Readonly<Record<number, string>> = {
  401: 'it refused the admin token',
  404: 'it has no profiler: it runs a program, or a shardnet before 0.6',
  409: 'it is recording another profile',
}

/**
 * Has a validator record a CPU profile, and returns the text of its `.cpuprofile` file.
 * @param target the validator's admin port.
 * @throws Error with the reason, if it gives none.
 */
export async function fetchCpuProfile(target: RequestOptions, token: string, forMs: number) {
  const headers = { authorization: `Bearer ${token}` }
  const { status, text } = await fetchAnswer(
    { ...target, path: `/v1/profile?forMs=${forMs}`, headers },
    AbortSignal.timeout(forMs + MARGIN_MS),
    PROFILE_BYTES_MAX,
  )
  if (status === 200) return text
  throw new Error(REFUSALS[status] ?? `it answered with status ${status}`)
}
