// The validator's program, in which the last member of shard 0 can be turned against the others by
// an order in its folder. The validator itself is unchanged, and so are all others. No part of what
// is shipped.
import { dirname } from 'node:path'
import { loadNodeSetup } from '@shardnet/node/config'

const [command, configFile] = process.argv.slice(2)

async function armHostile(file: string): Promise<void> {
  const setup = await loadNodeSetup(file)
  const { shard, validator } = setup.config
  if (shard !== 0 || validator !== setup.genesis.validatorsPerShard - 1) return
  const [{ PeerNetwork }, { HostileMember, takeOver }, { runAttackLoop }] = await Promise.all([
    import('@shardnet/node/peers'),
    import('./hostile-member.ts'),
    import('./attack-loop.ts'),
  ])
  const member = new HostileMember(setup)
  takeOver(PeerNetwork.prototype, member)
  void runAttackLoop(dirname(file), async () => member.begin()).then(() => member.end())
}

if (command === 'run' && configFile !== undefined) await armHostile(configFile)
await import(import.meta.resolve('@shardnet/node/main'))
