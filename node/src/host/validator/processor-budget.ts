import { availableParallelism } from 'node:os'
import type { NodeSetup } from '../../config/node-setup.ts'
import {
  isMachineCrowded,
  computeLightLoadCpuBudget,
  computeLoadCpuBudget,
} from '../../runtime/consensus/pace.ts'
import type { ProcessorBudget } from '../../runtime/ports.ts'

/** The seats that run in this process, which is the unit that processor time is known for. */
const seatsHere = new Set<string>()

/**
 * Creates a validator's processor budget: what the load is worth, and at most its equal share of
 * the machine. Validators that listen on a loopback address can reach only each other, so the whole
 * network is on this machine then.
 */
export function createProcessorBudget({
  config,
  genesis,
  keys,
}: Pick<NodeSetup, 'config' | 'genesis' | 'keys'>): ProcessorBudget {
  const isLocal = /^(127\.|localhost:|\[::1\])/.test(config.listen.p2p)
  const onMachine = isLocal ? genesis.shards * genesis.validatorsPerShard : 1
  const coresEach = availableParallelism() / onMachine
  seatsHere.add(`${keys.shard}/${keys.validator}`)
  let beforeMs = usedMs()
  return {
    isCrowded: isMachineCrowded(coresEach),
    takeSpentMs(orderedBytesPerSecond) {
      const spentMs = usedMs() - beforeMs
      beforeMs += spentMs
      const ofMachine = computeLightLoadCpuBudget(coresEach * seatsHere.size)
      const ofLoad =
        computeLoadCpuBudget(orderedBytesPerSecond, genesis.validatorsPerShard) * seatsHere.size
      return spentMs / Math.min(ofMachine, ofLoad)
    },
  }
}

function usedMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}
