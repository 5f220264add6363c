import { deriveBearerToken, loadNodeConfig } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { fetchCpuProfile } from '../common/fetch-profile.ts'
import { loadTokenSecrets } from './state/admin-secret.ts'
import { type TestnetFolder, validatorFiles } from './state/testnet-folder.ts'
import type { ValidatorStatus } from './state/testnet-status.ts'

/** Records a CPU profile of a validator on this machine, as `fetchCpuProfile` does. */
export async function profileLocalValidator(
  folder: TestnetFolder,
  holder: Pick<ValidatorStatus, 'generation' | 'shard' | 'validator'>,
  forMs: number,
): Promise<string> {
  const { configFile } = validatorFiles(folder, holder.generation, holder.shard, holder.validator)
  const { admin } = await loadNodeConfig(configFile)
  const { hostname, port } = new URL(`http://${must(admin, 'a local admin port').listen}`)
  const token = deriveBearerToken(loadTokenSecrets(folder).admin, holder)
  return fetchCpuProfile({ hostname, port }, token, forMs)
}
