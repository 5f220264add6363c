import { saveLargeNetwork, measureFirstContacts } from '@shardnet/node/bench'
import { programFile, validatorEnvironment, validatorNodeFlags } from '@shardnet/node/config'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { z } from 'zod'
import { localPlace } from '@shardnet/cli'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { cpuMicrosecondsOf, residentBytesOf } from './process-readings.ts'

const LAYOUT = { shards: 112, validatorsPerShard: 370, accountsPerShard: 10_000 }
const ALONE_MS = 10_000
const Ready = z.object({ kind: z.literal('ready') })

/** Starts one real validator of a network of 41,440, whose peers are all down. */
export async function measureLargeStart({ signal, note }: BenchContext): Promise<Figures> {
  const { home } = localPlace()
  await mkdir(home, { recursive: true })
  const folder = await mkdtemp(join(home, 'large-start-'))
  try {
    const configFile = await saveLargeNetwork(folder, LAYOUT)
    note('large start', 'only the validator’s own shard has real keys; no peer is up')
    const program = programFile('node/src/host/main.ts')
    await promisify(execFile)(process.execPath, [program, 'init', configFile], { signal })
    // This fills Node's compile cache, as the launcher and the image do beforehand.
    await promisify(execFile)(process.execPath, [...validatorNodeFlags, program, 'prepare'], {
      signal,
    })
    const figures = await measureStart([program, 'run', configFile], signal)
    return { ...figures, ...(await measureFirstContacts(configFile)) }
  } finally {
    await rm(folder, { recursive: true })
  }
}

async function measureStart(command: readonly string[], signal: AbortSignal): Promise<Figures> {
  const startMs = performance.now()
  const child = spawn(process.execPath, [...validatorNodeFlags, ...command], {
    env: { ...validatorEnvironment, ...process.env },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
  const ended = once(child, 'exit')
  try {
    const [message]: unknown[] = await Promise.race([once(child, 'message', { signal }), ended])
    const { pid } = child
    if (!Ready.safeParse(message).success || pid === undefined)
      throw new Error(`the validator did not start: ${JSON.stringify(message)}`)
    const largeStartWallSeconds = (performance.now() - startMs) / 1000
    const largeStartSeconds = cpuMicrosecondsOf(pid) / 1e6
    const { now, peak } = residentBytesOf(pid)
    await sleep(ALONE_MS, undefined, { signal })
    return {
      largeStartSeconds,
      largeStartWallSeconds,
      largeStartMegabytes: now / 1e6,
      largeStartPeakMegabytes: peak / 1e6,
      largeAloneMegabytes: residentBytesOf(pid).now / 1e6,
    }
  } finally {
    child.kill('SIGKILL')
    await ended
  }
}
