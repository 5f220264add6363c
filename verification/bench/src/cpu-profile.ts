import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'

export const CpuProfile = z.object({
  nodes: z.array(
    z.object({
      id: z.int(),
      callFrame: z.object({ functionName: z.string(), url: z.string().default('') }),
      children: z.array(z.int()).default([]),
    }),
  ),
  startTime: z.number(),
  samples: z.array(z.int()),
  timeDeltas: z.array(z.number()),
})
/** What `node --cpu-prof` writes for one thread. */
export type CpuProfile = z.infer<typeof CpuProfile>

/** Microseconds on the monotonic clock, which `process.hrtime` and profiles share. */
export interface ProfileWindow {
  readonly fromMicroseconds: number
  readonly toMicroseconds: number
}

/**
 * Profiles every Node process that `work` starts, and reads the main threads of those that it
 * names. They must have ended by then.
 * @throws Error when one of them left no profile.
 */
export async function withProfiles<Result extends { readonly pids: readonly number[] }>(
  work: () => Promise<Result>,
): Promise<Result & { readonly profiles: readonly CpuProfile[] }> {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-profiles-'))
  const before = process.env['NODE_OPTIONS'] ?? ''
  process.env['NODE_OPTIONS'] = `${before} --cpu-prof --cpu-prof-dir="${folder}"`
  try {
    const result = await work()
    const names = await readdir(folder)
    const profiles = result.pids.map(async (pid) => {
      // CPU.date.time.pid.thread.sequence.cpuprofile
      const name = names.find((each) => each.split('.').slice(3, 5).join() === `${pid},0`)
      if (name === undefined) throw new Error(`process ${pid} left no profile`)
      return CpuProfile.parse(JSON.parse(await readFile(join(folder, name), 'utf8')))
    })
    return { ...result, profiles: await Promise.all(profiles) }
  } finally {
    process.env['NODE_OPTIONS'] = before
    await rm(folder, { recursive: true, force: true })
  }
}

/**
 * Part of the busy samples of a window that lie in a function or below it.
 * @throws Error when the profile does not know the function, or has no busy sample there.
 */
export function shareUnder(profile: CpuProfile, name: string, window: ProfileWindow): number {
  const idsOf = (wanted: string): number[] =>
    profile.nodes.filter(({ callFrame }) => callFrame.functionName === wanted).map(({ id }) => id)
  const children = new Map(profile.nodes.map((node) => [node.id, node.children]))
  const idle = new Set(idsOf('(idle)'))
  const under = new Set(idsOf(name))
  // The loop also visits what it adds.
  for (const id of under) for (const child of children.get(id) ?? []) under.add(child)
  let time = profile.startTime
  let busy = 0
  let inside = 0
  for (const [index, id] of profile.samples.entries()) {
    time += profile.timeDeltas[index] ?? 0
    if (time < window.fromMicroseconds || time > window.toMicroseconds || idle.has(id)) continue
    busy += 1
    if (under.has(id)) inside += 1
  }
  if (under.size === 0 || busy === 0) throw new Error(`the profile has no sample of ${name}`)
  return inside / busy
}
