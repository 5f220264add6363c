/** Ways to make a real testnet slow, none of which a run is told of. */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { AdminClient } from '@shardnet/node/client'
import { deriveBearerToken, loadNodeConfig } from '@shardnet/node/config'
import { loadTokenSecrets, testnetFolder, type ValidatorStatus } from '@shardnet/operator/local'
import { must } from '@shardnet/protocol/primitives'
import { LocalTestnet } from '../local-testnet.ts'

/** A cause of slowness, and the part of the standout that names it. */
export interface Cause {
  /** Further flags of `up` and of `load`. */
  readonly up?: string
  readonly load?: string
  readonly plant?: (testnet: LocalTestnet, context: TestContext) => Promise<void> | void
  readonly expected: object
}

/** Starts processes whose disks a file can slow (`slow-disk.ts`), by default one shard of them. */
export async function startTestnet(
  context: TestContext,
  flags = '--shards 1',
): Promise<LocalTestnet> {
  const env = { NODE_OPTIONS: `--import ${import.meta.resolve('./slow-disk.ts')}` }
  const testnet = LocalTestnet.forTest(context, { env })
  await testnet.expect(`up --detach --mode processes ${flags}`, /^0 /)
  return testnet
}

const folderOf = ({ dataDirectory }: ValidatorStatus) => dirname(dataDirectory)

export const causes: Readonly<Record<string, Cause>> = {
  'a delayed link': {
    async plant(testnet) {
      const validator = await testnet.validator({ shard: 0, validator: 2 })
      const { admin } = await loadNodeConfig(join(folderOf(validator), 'node.json'))
      const secrets = loadTokenSecrets(testnetFolder(testnet.place.home, testnet.name))
      const token = deriveBearerToken(secrets.admin, validator)
      const client = new AdminClient(must(admin, 'an admin port').listen, token)
      await client.putLinks([{ id: 'far', peers: 'all', latencyMs: 400, forMs: 600_000 }])
    },
    expected: { kind: 'validator', name: '0/2', cause: 'network' },
  },
  'a starved CPU': {
    async plant(testnet, context) {
      const { pid } = await testnet.validator({ shard: 0, validator: 1 })
      limitCpu(must(pid, 'a process'), context)
    },
    load: '--rate 600',
    expected: { kind: 'validator', name: '0/1', cause: 'cpu' },
  },
  'a slow disk': {
    async plant(testnet) {
      const validator = await testnet.validator({ shard: 0, validator: 3 })
      writeFileSync(join(folderOf(validator), 'slow-disk'), '')
    },
    expected: { kind: 'validator', name: '0/3', cause: 'disk' },
  },
  'a long batchAgeMs under heavy load': {
    up: '--shards 1 --set protocol.batchAgeMs=1000',
    load: '--rate 5000',
    expected: { kind: 'step', step: 'batching' },
  },
  'a hot shard': {
    plant: ({ home }) => writeFileSync(join(home, 'users.js'), HOT_SHARD_PROFILE),
    up: '--shards 2',
    load: '--rate 3000 --profile users.js',
    expected: { kind: 'shard', shard: 1, isHot: true },
  },
}

const HOT_SHARD_PROFILE = `export default ({ accountsPerShard, random }) => () => {
  const shard = random.chance(0.97) ? 1 : 0
  const payer = random.below(accountsPerShard)
  const payee = (payer + 1) % accountsPerShard
  return { kind: 'transfer', from: [shard, payer], to: [shard, payee], amount: 1 }
}`

/** Limits a process to a tenth of a core, as Kubernetes would. It takes Linux and root. */
function limitCpu(pid: number, context: TestContext): void {
  const isUnified = existsSync('/sys/fs/cgroup/cgroup.controllers')
  const group = join('/sys/fs/cgroup', isUnified ? '' : 'cpu', `shardnet-starved-${pid}`)
  mkdirSync(group)
  // Hooks run in the order in which they were added, so the testnet has stopped by then.
  context.after(() => rmdirSync(group))
  writeFileSync(join(group, isUnified ? 'cpu.max' : 'cpu.cfs_quota_us'), '10000')
  writeFileSync(join(group, 'cgroup.procs'), String(pid))
}
