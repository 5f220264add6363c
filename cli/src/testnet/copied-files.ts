import type { AuditInput } from '@shardnet/audit'
import { computeNetworkId, parseGenesis } from '@shardnet/node/config'
import { parseVolumeClaimSeat } from '@shardnet/operator/disk-claims'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { InputError } from '../process/input-error.ts'
import { ensureCachedAccountTable } from './account-table.ts'

/**
 * Reads a folder that was copied from a cluster as in docs/how-to/runbooks.md, as input for the
 * safety check. It holds `genesis.json`, any `genesis-*.json` of predecessors, and the disks. Disks
 * of other networks are ignored.
 * @throws {InputError} when no disk is of the network of the genesis.
 */
export async function readCopiedTestnet(folder: string): Promise<AuditInput> {
  const names = await readdir(folder)
  const newest = await readCopiedGeneration(folder, 'genesis.json', names)
  if (newest.validators.length === 0) {
    const expected = `copies of disks of network ${newest.networkId}, named after their volume claims`
    throw new InputError([`DIR: expected ${expected}, got none in ${folder}`])
  }
  const others = await Promise.all(
    names
      .filter((name) => /^genesis-.*\.json$/.test(name))
      .map((name) => readCopiedGeneration(folder, name, names)),
  )
  const listPredecessors = ({ genesis }: typeof newest): (typeof newest)[] => {
    const found = others.find(({ networkId }) => networkId === genesis.predecessor)
    return found === undefined ? [] : [...listPredecessors(found), found]
  }
  const accountsFile = await ensureCachedAccountTable(newest.genesis)
  return { ...newest, accountsFile, predecessors: listPredecessors(newest) }
}

async function readCopiedGeneration(folder: string, genesisName: string, names: readonly string[]) {
  const genesisFile = join(folder, genesisName)
  const genesis = parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile)
  const networkId = computeNetworkId(genesis)
  const validators = names.flatMap((name) => {
    const seat = parseVolumeClaimSeat(
      name,
      genesis.ceremony === undefined ? networkId : genesis.instance,
    )
    return seat === null ? [] : [{ ...seat, dataDirectory: join(folder, name) }]
  })
  const number = /-g(\d+)-shard-\d+-\d+$/.exec(validators[0]?.dataDirectory ?? '')?.[1]
  const numbered = number === undefined ? {} : { generation: Number(number) }
  return { ...numbered, genesis, genesisFile, networkId, validators }
}
