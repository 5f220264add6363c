/**
 * Checks that committees follow from the genesis. Each later configuration needs a commit
 * certificate of shard 0 under the one before it, and two different ones with one number are a
 * fork. A block may carry only the proof of the configuration after its own, and none in shard 0.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { decodeMembershipFile } from '@shardnet/protocol/membership-file'
import {
  blockHashOf,
  type Configuration,
  type ConfigurationProof,
  type Seat,
} from '@shardnet/protocol/wire'
import type { FindingLog } from '../findings/finding-log.ts'
import type { ValidatorFolder } from '../read/folder.ts'
import type { KeptEpoch } from './history.ts'
import { isSystemError } from '../read/log-reader.ts'
import type { ShardRules } from '../formats/network.ts'
import { Seating } from '../formats/seating.ts'
import { describeNextConfiguration } from '../formats/system-cells.ts'
import { VoteIndex } from '../read/vote-index.ts'

/**
 * Verifies the configurations in the folders, back to the genesis, and returns the seating of all
 * proved ones. Each needs a commit certificate of shard 0 under the one before, and two for one
 * number are a fork.
 */
export async function verifySeating(
  genesis: readonly ShardRules[],
  folders: readonly ValidatorFolder[],
  findings: FindingLog,
): Promise<Seating> {
  const seating = new Seating(genesis)
  if (genesis[0]?.reconfiguration === undefined) return seating
  const texts: string[] = []
  for (const folder of folders) {
    const id = { shard: folder.shard, validator: folder.validator }
    for (const [before, proof] of loadConfigurationProofs(folder, findings).entries()) {
      const known = texts[before]
      const text = describeNextConfiguration(proof.header.executed.roots)
      if (known === text) continue
      const rules = seating.deriveRules(0, proof.header.epoch, before)
      const proved = await verifyProof(proof, rules, id, findings)
      if (proved === null) {
        const message =
          `its configuration ${before + 1} is not certified by shard 0 under the previous ` +
          'configuration'
        findings.add({ code: 'configurationWrong', ...id, message })
        break
      }
      if (proved.replacements?.some((one) => !seating.isValidReplacement(one))) {
        const message = `${text} names an unknown validator, or an invalid key`
        findings.add({ code: 'configurationWrong', shard: 0, message })
        break
      }
      if (known === undefined) {
        seating.add(proved.randomness, proved.replacements)
        texts.push(text)
        continue
      }
      const message = `two conflicting configurations are certified: ${known} and ${text}`
      findings.add({ code: 'fork', shard: 0, message })
      break
    }
  }
  findings.checked.configurations += seating.newest
  return seating
}

/**
 * Checks that each block carries at most a valid proof of the configuration after its own, and that
 * no block of shard 0 carries one.
 */
export async function checkConfigurationProofs(
  seating: Seating,
  epochs: readonly KeptEpoch[],
  findings: FindingLog,
): Promise<void> {
  for (const { header, body } of epochs.flatMap(({ chain }) => chain.blocks)) {
    if (body.proof === undefined) continue
    const { shard, height, configuration, proposer } = header
    if (configuration > seating.newest) continue
    const rules = seating.deriveRules(0, body.proof.header.epoch, configuration)
    const isAllowed = shard !== 0 && rules.reconfiguration !== undefined
    const holder = { shard, validator: proposer }
    if (isAllowed && (await verifyProof(body.proof, rules, holder, findings)) !== null) continue
    const message = `the block carries an invalid proof of configuration ${configuration + 1} for its shard`
    findings.add({ code: 'configurationWrong', shard, height, message })
  }
}

/**
 * Verifies a proof of the configuration that follows a given one, and returns the proved
 * configuration; null if the proof is invalid.
 */
async function verifyProof(
  { header, certificate }: ConfigurationProof,
  rules: ShardRules,
  holder: Seat,
  findings: FindingLog,
): Promise<Configuration | null> {
  const { context, configuration } = rules
  const { next } = header.executed.roots
  const votes = new VoteIndex(rules, findings)
  votes.addCertificate(certificate, holder.validator, holder)
  await votes.settle()
  const isOurs = header.context === context && header.configuration === configuration
  const isCertified = votes.isCertified(['commit'], header.view, blockHashOf(header))
  return isOurs && isCertified && next?.number === configuration + 1 ? next : null
}

function loadConfigurationProofs(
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
