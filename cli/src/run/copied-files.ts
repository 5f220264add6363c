import type { AuditInput } from '@shardnet/audit'
import { ensureAccountTable, networkIdOf, parseGenesis } from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { seatOfClaim } from '@shardnet/operator/disk-claims'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { InputError } from '../input-error.ts'
import { localPlace } from '../place.ts'

/**
 * The files of a testnet that docs/how-to/runbooks/safety-check-failed.md copies from a cluster.
 * Disks of other networks may lie beside them.
 * @throws {InputError} when no disk is of the network of the genesis.
 */
export async function copiedFiles(folder: string): Promise<AuditInput> {
  const genesisFile = join(folder, 'genesis.json')
  const genesis = parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile)
  const networkId = networkIdOf(genesis)
  const validators = (await readdir(folder)).flatMap((name) => {
    const seat = seatOfClaim(name, networkId)
    return seat === null ? [] : [{ ...seat, dataDirectory: join(folder, name) }]
  })
  if (validators.length === 0) {
    const expected = `copies of disks of network ${networkId}, named as their claims`
    throw new InputError([`DIR: expected ${expected}, got none in ${folder}`])
  }
  const { seed, shards, accounts } = genesis
  const plan = { seed, shards, perShard: accounts.perShard }
  const deriveKeys = (seeds: Uint8Array) => SignatureKernel.load().derivePublicKeys(seeds)
  const { file } = await ensureAccountTable(localPlace().cacheFolder, plan, deriveKeys)
  return { genesisFile, accountsFile: file, validators }
}
