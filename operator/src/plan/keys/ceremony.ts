/**
 * The decisions of a genesis ceremony's coordinator (protocol/docs/bootstrapping.md), for the
 * hub's `key-coordinator.ts` and the local `ceremony-driver.ts`.
 *
 * A coordinator need remember only the document that it has published. While that has no
 * committees, `planCeremony` waits for a key record from every validator, verifies their signatures
 * and proofs of possession and that no key occurs twice, and then has their list published, the
 * registry. The genesis follows as soon as any validator shows a valid proof of the random draw of
 * committees. While there is nothing to publish, `planCeremony` says why.
 *
 * `registration.ts` decides whether the owner signs for the new keys of a validator that lost its
 * disk, and `replacement.ts` whether a testnet allows giving up keys now.
 */
import { type CeremonyReport, REGISTRY_REFUSALS } from '@shardnet/node/client'
import {
  computeCeremonyId,
  createDrawCheck,
  listKeyRecords,
  keyRecordPreimage,
  type Genesis,
  hashRegistry,
  findUnprovenValidators,
} from '@shardnet/node/config'
import { createCryptoVerifier } from '@shardnet/node/crypto'
import { bytesOfHex, must } from '@shardnet/protocol/primitives'
import { seatName, type ValidatorId } from '@shardnet/protocol/wire'

const NAMED_MAX = 8

/** The next step of a ceremony's coordinator. */
export type CeremonyStep =
  | {
      readonly kind: 'wait'
      readonly phase: 'keyRecords' | 'draw'
      /** Sentences that name the validators for which a ceremony waits. */
      readonly message: string
      /**
       * Whether a key record or the registry of a ceremony was refused, so that waiting may not be
       * enough.
       */
      readonly isRefused: boolean
    }
  /**
   * Publishes a ceremony's registry in place of its parameters. No validator accepts a second
   * registry.
   */
  | { readonly kind: 'publishRegistry'; readonly draft: Genesis }
  | { readonly kind: 'publishGenesis'; readonly genesis: Genesis }

interface Answer {
  readonly id: ValidatorId
  readonly report: CeremonyReport | null
}

/**
 * The next step of a ceremony. It verifies all that it takes from a report.
 * @param draft the document that is published now, which is all the state that a coordinator has.
 * @param reportOf returns the report of the validator with an id, or null.
 */
export function planCeremony(
  draft: Genesis,
  reportOf: (id: ValidatorId) => CeremonyReport | null,
): CeremonyStep {
  const ceremonyId = computeCeremonyId(draft)
  const answers = Array.from({ length: draft.shards }, (_, shard) =>
    Array.from({ length: draft.validatorsPerShard }, (__, validator): Answer => {
      const report = reportOf({ shard, validator })
      return { id: { shard, validator }, report: report?.ceremonyId === ceremonyId ? report : null }
    }),
  )
  return draft.committees.length === 0
    ? planRegistry(draft, answers)
    : planGenesis(draft, answers.flat())
}

function planRegistry(parameters: Genesis, byShard: readonly Answer[][]): CeremonyStep {
  const wait = (message: string, isRefused: boolean): CeremonyStep => {
    return { kind: 'wait', phase: 'keyRecords', message, isRefused }
  }
  const refuse = (who: readonly Pick<Answer, 'id'>[], what: string): CeremonyStep =>
    wait(`The ceremony cannot go on: ${validatorNamesText(who)} ${what}.`, true)
  const silent = byShard.flat().filter(({ report }) => report === null)
  if (silent.length > 0)
    return wait(`The ceremony waits for the keys of ${validatorNamesText(silent)}.`, false)
  const committees = byShard.map((answers, shard) => {
    return { shard, members: answers.flatMap(({ report }) => report?.keyRecord ?? []) }
  })
  const draft = { ...parameters, committees }
  const unsigned = findBadlySigned(parameters, byShard.flat())
  if (unsigned.length > 0)
    return refuse(unsigned, 'sent a key record that is not signed by its peer key')
  const unproven = findUnprovenValidators(draft).map((id) => ({ id }))
  if (unproven.length > 0) return refuse(unproven, 'sent an invalid proof of possession')
  // Last, so that nobody is named whose public key was only copied.
  const keyRecords = listKeyRecords(draft)
  const twins = (['blsKey', 'peerKey'] as const)
    .flatMap((field) => [...Map.groupBy(keyRecords, (keyRecord) => keyRecord[field]).values()])
    .find(({ length }) => length > 1)
  if (twins === undefined) return { kind: 'publishRegistry', draft }
  return refuse(twins, 'have the same key')
}

function findBadlySigned(parameters: Genesis, answers: readonly Answer[]): Answer[] {
  const ceremonyId = computeCeremonyId(parameters)
  const verifier = createCryptoVerifier('bls')
  return answers.filter(({ id, report }) => {
    const { keyRecord, peerSignature } = must(report, 'all have answered')
    const signed = keyRecordPreimage(ceremonyId, id, keyRecord)
    return !verifier.verifyPeer(keyRecord.peerKey, signed, bytesOfHex(peerSignature))
  })
}

function planGenesis(registry: Genesis, answers: readonly Answer[]): CeremonyStep {
  const check = createDrawCheck(registry)
  for (const proof of new Set(answers.flatMap(({ report }) => report?.proof ?? []))) {
    const randomness = check(proof)
    if (randomness !== null)
      return { kind: 'publishGenesis', genesis: { ...registry, ceremony: { randomness, proof } } }
  }
  const refusals = Object.entries(REGISTRY_REFUSALS).flatMap(([code, reason]) => {
    const refusing = answers.filter(({ report }) => report?.refusal === code)
    return refusing.length === 0
      ? []
      : [`The registry is refused by ${validatorNamesText(refusing)}: ${reason}.`]
  })
  const hash = hashRegistry(registry)
  const absent = answers.filter(({ report }) => !report?.refusal && report?.registry !== hash)
  const without = absent.length === 0 ? '' : `, so far without ${validatorNamesText(absent)}`
  const message = [`The ceremony waits for the draw of the seats${without}.`, ...refusals].join(' ')
  return { kind: 'wait', phase: 'draw', message, isRefused: refusals.length > 0 }
}

function validatorNamesText(all: readonly { readonly id: ValidatorId }[]): string {
  const names = all.slice(0, NAMED_MAX).map(({ id }) => seatName(id))
  const more = all.length > NAMED_MAX ? ` and ${all.length - NAMED_MAX} more` : ''
  return `${all.length === 1 ? 'validator' : 'validators'} ${names.join(', ')}${more}`
}
