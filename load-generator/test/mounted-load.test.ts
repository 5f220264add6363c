import { ConfigError } from '@shardnet/node/config'
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { ArrivalsSpec } from '../src/workload/arrivals.ts'
import { mountedLoad } from '../src/pod/mounted-load.ts'
import { WorkloadSpec } from '../src/workload/workload.ts'

async function folderWith(context: TestContext, name: string, text: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'mounted-load-'))
  context.after(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, name), text)
  return folder
}

const SPACE = { shards: 2, accountsPerShard: 10 }
const podWith = (file: string) => ({
  workload: WorkloadSpec.parse({ profile: 'replay', files: [file] }),
  arrivals: ArrivalsSpec.parse({ schedule: [{ rate: 5, for: '1s' }] }),
})

test('a pod replays a key of its ConfigMap, and the name of a file leads nowhere else', async (context) => {
  const folder = await folderWith(context, 'day.csv', 'timeMs,from,to\n0,a,b\n12.5,b,c\n')
  const load = mountedLoad(podWith('../elsewhere/day.csv'), SPACE, folder)
  assert.deepEqual([...(load.arrivals.timesMs ?? [])], [0, 12.5])
})

test('a pod refuses a file that is missing, or does not fit the testnet', async (context) => {
  const folder = await folderWith(context, 'day.csv', 'from,to,fromShard,toShard\na,b,0,2\n')
  for (const [file, message] of [
    ['day.csv', /day\.csv:2: column 4 \(toShard\): expected a shard of the testnet/],
    ['night.csv', /spec\.workloadConfigMap.*night\.csv/],
  ] as const) {
    assert.throws(
      () => mountedLoad(podWith(file), SPACE, folder),
      (error) => error instanceof ConfigError && message.test(error.message),
    )
  }
})
