// Test entry point that runs the unchanged validator. A trigger file in its folder makes the last
// validator of shard 0 Byzantine.
import { dirname } from 'node:path'
import { loadNodeSetup } from '@shardnet/node/config'
import { Replica } from '@shardnet/protocol/consensus'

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
  // An honest replica stops signing when a certificate shows it one of the forged votes.
  Object.defineProperty(Replica.prototype, 'canVote', { get: () => true })
  const member = new HostileMember(setup)
  takeOver(PeerNetwork.prototype, member)
  void runAttackLoop(dirname(file), async () => member.begin()).then(() => member.end())
}

if (command === 'run' && configFile !== undefined) await armHostile(configFile)
await import(import.meta.resolve('@shardnet/node/main'))
