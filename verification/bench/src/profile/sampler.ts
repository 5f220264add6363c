import { renameSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector'
import { isMainThread } from 'node:worker_threads'

/**
 * Loaded into validators with `--import`. The first SIGUSR2 starts V8's sampling of the main
 * thread, the second writes the profile to the file that SHARDNET_PROFILE names. `--cpu-prof` would
 * sample every thread of every validator, which costs a busy machine too much.
 */
const file = process.env['SHARDNET_PROFILE']
if (isMainThread && file) process.once('SIGUSR2', () => sampleInto(file))

function sampleInto(path: string): void {
  const session = new Session()
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.start')
  process.once('SIGUSR2', () =>
    session.post('Profiler.stop', (error, result) => {
      if (error !== null) throw error
      writeFileSync(`${path}.part`, JSON.stringify(result.profile))
      renameSync(`${path}.part`, path)
    }),
  )
}
