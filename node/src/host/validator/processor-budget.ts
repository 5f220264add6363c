import { availableParallelism } from 'node:os'
import type { NodeSetup } from '../../config/node-setup.ts'
import type { ProcessorBudget } from '../../runtime/ports.ts'

/** The part of a machine's cores that its validators use at light load, together. */
const MACHINE_SHARE = 0.62
/** Cores that one process uses at most: nearly all of its work is on one thread. */
const PROCESS_CORES_MAX = 0.8
/** Validators for each core above which a machine is crowded. */
const CROWDED_PER_CORE = 4

/** The seats that run in this process, which is the unit that processor time is known for. */
const seatsHere = new Set<string>()

/**
 * The budget of a validator: its equal share of the machine. Validators that listen on a loopback
 * address can reach only each other, so the whole network is on this machine then.
 */
export function createProcessorBudget({
  config,
  genesis,
  keys,
}: Pick<NodeSetup, 'config' | 'genesis' | 'keys'>): ProcessorBudget {
  const isLocal = /^(127\.|localhost:|\[::1\])/.test(config.listen.p2p)
  const onMachine = isLocal ? genesis.shards * genesis.validatorsPerShard : 1
  const coresEach = (MACHINE_SHARE * availableParallelism()) / onMachine
  seatsHere.add(`${keys.shard}/${keys.validator}`)
  let beforeMs = usedMs()
  return {
    isCrowded: onMachine > CROWDED_PER_CORE * availableParallelism(),
    takeSpentMs() {
      const spentMs = usedMs() - beforeMs
      beforeMs += spentMs
      return spentMs / Math.min(PROCESS_CORES_MAX, coresEach * seatsHere.size)
    },
  }
}

function usedMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}
