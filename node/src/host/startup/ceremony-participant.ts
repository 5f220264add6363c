/**
 * A validator's part in the ceremony by which a network without a dealer gets its genesis. The
 * coordinator publishes parameters, a registry and the genesis as files, and `hold-ceremony.ts`
 * passes each to the participant and serves its report.
 *
 * The participant makes its own keys, and answers the parameters with a key record. It accepts a
 * registry that has its keys and whose proofs of possession hold. It writes the registry's hash to
 * its disk and accepts no other, because with two registries the coordinator could choose between
 * two draws of the seats. A member of the root group (`root-group.ts`) runs as a validator of that
 * network of one shard until the first seats are drawn, and reports the proof.
 *
 * If the genesis has its keys, it logs its activation record before it writes `config.keyFile`. So
 * that file without a log means a lost log, and is not activated again. The participant saves its
 * state to disk before it reports it, so a new process goes on where a killed one was. See
 * protocol/docs/bootstrapping.md.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Genesis, computeNetworkId } from '@shardnet/client/genesis'
import { asciiBytes, hexOf } from '@shardnet/protocol/primitives'
import { seatName } from '@shardnet/protocol/wire'
import {
  type CeremonyReport,
  REGISTRY_REFUSALS,
  type RegistryRefusal,
} from '../../client/ceremony-report.ts'
import {
  computeCeremonyId,
  createKeyRecord,
  keyRecordPreimage,
  hashRegistry,
  findUnprovenValidators,
} from '../../config/ceremony.ts'
import { readText, writeFileDurably } from '../../config/files.ts'
import type { NodeConfig } from '../../config/node-config.ts'
import { ConfigError } from '../../config/problems.ts'
import {
  createValidatorKeys,
  loadValidatorKeys,
  saveValidatorKeys,
  type ValidatorKeys,
} from '../../config/validator-keys.ts'
import { createCrypto } from '../crypto/crypto.ts'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { writeActivationRecord } from '../storage/activate.ts'
import { Validator, type ValidatorContext } from '../validator/validator.ts'
import { loadDrawProof, loadCeremonyRootGroupSetup } from './root-group.ts'

export class Participant {
  readonly #config: NodeConfig
  readonly #context: ValidatorContext
  readonly #keys: ValidatorKeys
  #accepted: string | null = null
  #shown: Omit<CeremonyReport, 'registry' | 'proof'> | null = null
  #proof: string | null = null
  #root: Validator | null = null

  private constructor(config: NodeConfig, context: ValidatorContext, keys: ValidatorKeys) {
    this.#config = config
    this.#context = context
    this.#keys = keys
  }

  /** Creates a participant, with new keys unless its disk has them. */
  static async open(config: NodeConfig, context: ValidatorContext): Promise<Participant> {
    const { keyFile, registryFile } = locateCeremonyFiles(config)
    if (!existsSync(keyFile)) await saveValidatorKeys(keyFile, createValidatorKeys(config))
    const participant = new Participant(config, context, await loadValidatorKeys(keyFile))
    if (existsSync(registryFile)) participant.#accepted = await readText(registryFile)
    return participant
  }

  /**
   * The validator's report to the ceremony's coordinator; null until it was shown a draft of the
   * genesis.
   */
  get report(): CeremonyReport | null {
    return this.#shown && { ...this.#shown, registry: this.#accepted, proof: this.#proof }
  }

  /** Describes the step that the ceremony waits for, as a clause for the validator's log. */
  waitsFor(): string {
    if (this.#shown === null) return 'the coordinator has yet to publish the ceremony’s parameters'
    const { refusal } = this.#shown
    if (refusal !== null) return `it refuses the registry: ${REGISTRY_REFUSALS[refusal]}`
    if (this.#accepted === null) return 'the registry needs the keys of all validators'
    if (this.#root === null) return 'the coordinator has yet to publish the genesis'
    return `the genesis needs the root group’s draw: ${this.#root.waitsFor() ?? 'it is under way'}`
  }

  /** Answers parameters with a key record, and a registry by taking part or with a refusal. */
  async onDraft(draft: Genesis): Promise<void> {
    const isRegistry = draft.committees.length > 0
    const refusal = isRegistry ? this.#check(draft) : null
    const keyRecord = createKeyRecord(draft, this.#keys)
    const ceremonyId = computeCeremonyId(draft)
    const signed = keyRecordPreimage(ceremonyId, this.#config, keyRecord)
    const peerSignature = hexOf(createCrypto(this.#keys, 'bls').signPeer(signed))
    this.#shown = { ceremonyId, keyRecord, peerSignature, refusal }
    const { logger } = this.#context
    if (refusal !== null) logger.error(`it refuses the registry: ${REGISTRY_REFUSALS[refusal]}`)
    else if (isRegistry) await this.#accept(draft)
    else logger.info({ peerKey: keyRecord.peerKey }, 'it has its keys, and waits for the registry')
  }

  /**
   * Checks whether the ceremony's root group has drawn the seats, and leaves it if so. The others
   * get the proof with the genesis.
   */
  async lookForDraw(): Promise<void> {
    if (this.#accepted === null || this.#proof !== null) return
    this.#proof = await loadDrawProof(locateCeremonyFiles(this.#config).rootOf(this.#accepted))
    if (this.#proof === null) return
    this.#context.logger.info('the root group has drawn the seats')
    await this.leaveRootGroup()
  }

  /**
   * Activates the validator in a verified genesis, and only then gives it its key file: so it is
   * never activated again after it could vote. If the genesis lacks its keys, it gets neither.
   * @throws ConfigError when the genesis is of another registry than the accepted one.
   */
  async onGenesis(genesis: Genesis): Promise<void> {
    const config = this.#config
    if (this.#isSecondRegistry(genesis)) {
      const expected = `those of registry ${this.#accepted}, the only one that validator ${seatName(config)} accepts`
      const got = `a second registry, ${hashRegistry(genesis)}`
      throw new ConfigError(config.genesisFile, [{ path: 'committees', expected, got }])
    }
    if (!this.#hasOwnKeys(genesis))
      return this.#context.logger.warn(
        `it is not in the genesis: ${REGISTRY_REFUSALS.keyRecordReplaced}`,
      )
    await writeActivationRecord({ config, genesis, networkId: computeNetworkId(genesis) })
    await saveValidatorKeys(config.keyFile, this.#keys)
  }

  async leaveRootGroup(): Promise<void> {
    await this.#root?.stop()
    this.#root = null
  }

  #check(registry: Genesis): RegistryRefusal | null {
    if (this.#isSecondRegistry(registry)) return 'secondRegistry'
    if (!this.#hasOwnKeys(registry)) return 'keyRecordReplaced'
    return findUnprovenValidators(registry).length > 0 ? 'possessionUnproven' : null
  }

  /**
   * Whether this validator has already accepted a different ceremony registry. With a draw for each
   * of two, the coordinator could choose between them.
   */
  #isSecondRegistry(registry: Genesis): boolean {
    return this.#accepted !== null && this.#accepted !== hashRegistry(registry)
  }

  #hasOwnKeys({ committees }: Genesis): boolean {
    const keyRecord = committees[this.#config.shard]?.members[this.#config.validator]
    return keyRecord?.blsKey === this.#keys.blsKey && keyRecord.peerKey === this.#keys.peerKey
  }

  async #accept(registry: Genesis): Promise<void> {
    const { rootOf, registryFile } = locateCeremonyFiles(this.#config)
    const hash = hashRegistry(registry)
    const setup = await loadCeremonyRootGroupSetup(
      registry,
      { ...this.#config, dataDirectory: rootOf(hash) },
      this.#keys,
    )
    if (this.#accepted === null) {
      if (setup !== null) await writeActivationRecord(setup)
      await writeFileDurably(registryFile, asciiBytes(hash))
      this.#accepted = hash
      this.#context.logger.info({ hash, isInRootGroup: setup !== null }, 'registry accepted')
    }
    await this.lookForDraw()
    if (setup === null || this.#root !== null || this.#proof !== null) return
    const logger = this.#context.logger.child({ rootSeat: setup.config.validator })
    const validator = await Validator.open(setup, { ...this.#context, logger })
    await validator.start(async () => {})
    this.#root = validator
  }
}

/**
 * Returns the paths of a validator's ceremony files: its keys, the accepted registry's hash, and
 * the root group's data folder.
 */
export function locateCeremonyFiles({ dataDirectory }: NodeConfig) {
  const { ceremony } = resolveDataPaths(dataDirectory)
  return {
    keyFile: join(ceremony, 'validator.key'),
    registryFile: join(ceremony, 'registry'),
    // One folder for each registry, since a process may be killed between its activation there and
    // its acceptance.
    rootOf: (registryHash: string) => join(ceremony, registryHash),
  }
}
