import { StuckError } from '@shardnet/node/until'
import type { LocalTestnet } from '@shardnet/cli/testing'
import { ExitWatch } from '../testnet/exit-watch.ts'
import type { Workload } from './workload.ts'

/**
 * Runs steps under a load, and then stops load and testnet.
 * @returns the testnet's last status, and as `problems` unexpected exits and a step that was stuck.
 */
export async function runUnderLoad(
  testnet: LocalTestnet,
  load: Workload,
  steps: (exits: ExitWatch) => Promise<void>,
) {
  const problems: string[] = []
  const exits = new ExitWatch(testnet, (violation) => void problems.push(violation))
  load.start()
  try {
    await steps(exits)
  } catch (error) {
    if (!(error instanceof StuckError)) throw error
    problems.push(error.message)
  } finally {
    load.close()
    await exits.close()
  }
  const last = await testnet.status()
  await testnet.stop()
  return { last, problems }
}
