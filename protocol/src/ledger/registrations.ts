import { Configurations } from '../membership/configurations.ts'
import { ByteReader } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { faultyMaxOf, seatName, type ValidatorId } from '../wire/committee.ts'
import {
  readKeyReplacement,
  type Replacement,
  REPLACEMENTS_MAX,
  writeKeyReplacement,
} from '../wire/configuration.ts'
import {
  type ClaimVerifier,
  isClaimProven,
  type RegisterRequest,
} from '../wire/register-request.ts'
import { resultCode, type ResultCode } from '../wire/result-code.ts'
import { REGISTRATIONS_MAX, systemCell } from './cell-limits.ts'
import type { LedgerParameters } from './ledger-parameters.ts'
import type { SystemCells } from './system-cells.ts'

/**
 * The keys that the owner has registered in shard 0 since the genesis, each in a system cell with
 * the configuration in which it joins. See protocol/docs/reconfiguration.md.
 */
export class Registrations {
  readonly #parameters: LedgerParameters
  readonly #cells: SystemCells
  readonly #byConfiguration = new Map<number, readonly Replacement[]>()
  /** The latest registration of each validator id. */
  readonly #latest = new Map<string, { readonly configuration: number; readonly peerKey: string }>()
  readonly #genesis: Configurations
  readonly #faultyMax: number
  readonly #registeredKeys = new Set<string>()
  /** The cached verdicts on claims: anybody can replay a request, and each costs a pairing. */
  readonly #verdicts = new Map<string, boolean>()
  #genesisKeys: ReadonlySet<string> | undefined
  #count = 0

  constructor(parameters: LedgerParameters, cells: SystemCells) {
    this.#parameters = parameters
    this.#cells = cells
    const { committeeSize = 1, registry } = parameters.reconfiguration ?? {}
    this.#genesis = new Configurations({ ...parameters, committees: registry?.committees ?? [] })
    this.#faultyMax = faultyMaxOf(committeeSize)
    for (let at = 0; at < REGISTRATIONS_MAX; at++) {
      const stored = cells.read(systemCell.firstRegistration + at)
      if (stored === null) break
      const reader = new ByteReader(stored)
      this.#index(reader.u32(), readKeyReplacement(reader))
    }
  }

  /**
   * The registered validator keys that join in a configuration, in the order of their registration.
   */
  of(configuration: number): readonly Replacement[] | undefined {
    return this.#byConfiguration.get(configuration)
  }

  /**
   * Returns the result that a request to register keys would have in this state: UNKNOWN, STALE,
   * FULL, DECLINED or OK.
   */
  check(request: RegisterRequest): ResultCode {
    const { id, replaces, claim } = request
    const registry = this.#parameters.reconfiguration?.registry
    if (this.#faultyMax === 0 || !registry?.committees[id.shard]?.members[id.validator])
      return resultCode.unknown
    const latest = (this.#latest.get(seatName(id)) ?? this.#genesis.keysOf(id)).peerKey
    const ofGenesis = (this.#genesisKeys ??= new Set(
      registry.committees.flatMap(({ members }) =>
        members.flatMap((it) => [it.blsKey, it.peerKey]),
      ),
    ))
    const isUsed = (key: string): boolean => ofGenesis.has(key) || this.#registeredKeys.has(key)
    // mutant: replayed-register, used-key
    if (replaces !== latest || isUsed(claim.blsKey) || isUsed(claim.peerKey))
      return resultCode.stale
    if (this.#count === REGISTRATIONS_MAX) return resultCode.full
    return this.#isProven(request, registry.verifier) ? resultCode.ok : resultCode.declined
  }

  /**
   * Queues a key registration that passed `check`, for the first configuration with room from
   * `earliest` on.
   */
  add({ id, claim: { blsKey, peerKey } }: RegisterRequest, earliest: number): void {
    let configuration = Math.max(earliest, (this.#latest.get(seatName(id))?.configuration ?? 0) + 1)
    while (!this.#hasRoom(configuration, id)) configuration++
    const replacement = { id, keys: { blsKey, peerKey } }
    const writer = new ByteWriter().u32(configuration)
    writeKeyReplacement(writer, replacement)
    this.#cells.write(systemCell.firstRegistration + this.#count, writer.finish())
    this.#index(configuration, replacement)
  }

  /**
   * Whether a configuration can take a new key for this id. At most f members of a committee
   * change, so that the others can hand over and serve the state. The ledger does not follow moves:
   * with them, any two validators may share a committee.
   */
  #hasRoom(configuration: number, id: ValidatorId): boolean {
    const joining = this.of(configuration) ?? []
    const shardOf = (one: ValidatorId) =>
      this.#parameters.reconfiguration?.everyMs ? 0 : this.#genesis.seatOf(one, 0).shard
    const beside = joining.filter((other) => shardOf(other.id) === shardOf(id))
    // mutant: all-keys-at-once
    return joining.length < REPLACEMENTS_MAX && beside.length < this.#faultyMax
  }

  #index(configuration: number, replacement: Replacement): void {
    const { id, keys } = replacement
    this.#byConfiguration.set(configuration, [...(this.of(configuration) ?? []), replacement])
    this.#latest.set(seatName(id), { configuration, peerKey: keys.peerKey })
    this.#registeredKeys.add(keys.blsKey).add(keys.peerKey)
    this.#count++
  }

  #isProven({ id, claim }: RegisterRequest, verifier: ClaimVerifier): boolean {
    const name = JSON.stringify([id, claim])
    const isProven =
      this.#verdicts.get(name) ?? isClaimProven(this.#parameters.networkId, id, claim, verifier)
    if (this.#verdicts.size === REGISTRATIONS_MAX) this.#verdicts.clear()
    this.#verdicts.set(name, isProven)
    return isProven
  }
}
