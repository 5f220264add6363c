import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { decodeMembershipFile } from '@shardnet/protocol/membership-file'
import type { Hash } from '@shardnet/protocol/primitives'
import { blockHashOf, type ConfigurationProof, type ValidatorId } from '@shardnet/protocol/wire'
import type { FindingLog } from './finding-log.ts'
import type { ValidatorFolder } from './folder.ts'
import { isSystemError } from './log-reader.ts'
import type { ShardRules } from './network.ts'
import { Seating } from './seating.ts'
import { VoteIndex } from './vote-index.ts'

/**
 * The seats of all configurations that some folder proves, back to the genesis. Each needs a commit
 * certificate of shard 0 under the one before, and two for one number are a fork.
 */
export async function provedSeatingOf(
  genesis: readonly ShardRules[],
  folders: readonly ValidatorFolder[],
  findings: FindingLog,
): Promise<Seating> {
  const seating = new Seating(genesis)
  if (genesis[0]?.reconfiguration === undefined) return seating
  for (const folder of folders) {
    const id = { shard: folder.shard, validator: folder.validator }
    for (const [before, proof] of proofsIn(folder, findings).entries()) {
      const known = seating.randomnessOf(before + 1)
      if (known !== undefined && known === proof.header.executed.roots.next?.randomness) continue
      const rules = seating.rulesOf(0, proof.header.epoch, before)
      const proved = await provedBy(proof, rules, id, findings)
      if (proved === null) break
      if (known === undefined) {
        seating.add(proved)
        continue
      }
      const message = `configuration ${before + 1} is certified with ${known} and with ${proved}`
      findings.add({ code: 'fork', shard: 0, message })
      break
    }
  }
  findings.checked.configurations += seating.newest
  return seating
}

/** The randomness of the configuration after that of `rules`; null after a finding. */
async function provedBy(
  { header, certificate }: ConfigurationProof,
  rules: ShardRules,
  holder: ValidatorId,
  findings: FindingLog,
): Promise<Hash | null> {
  const { context, configuration } = rules
  const { next } = header.executed.roots
  const votes = new VoteIndex(rules, findings)
  votes.addCertificate(certificate, holder.validator, holder)
  await votes.settle()
  const isOurs = header.context === context && header.configuration === configuration
  const isCertified = votes.isCertified(['commit'], header.view, blockHashOf(header))
  if (isOurs && isCertified && next?.number === configuration + 1) return next.randomness
  const message = `its configuration ${configuration + 1} is not certified by shard 0 under the one before`
  findings.add({ code: 'configurationWrong', ...holder, message })
  return null
}

function proofsIn(
  { shard, validator, dataDirectory }: ValidatorFolder,
  findings: FindingLog,
): readonly ConfigurationProof[] {
  const file = join(dataDirectory, 'configurations')
  try {
    return existsSync(file) ? decodeMembershipFile(readFileSync(file), crc32).configurations : []
  } catch (error) {
    if (!isSystemError(error)) throw error
    findings.add({ code: 'folderUnreadable', shard, validator, message: error.message })
    return []
  }
}
