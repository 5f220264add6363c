/** Parses a VALIDATOR argument. */

import {
  commandsFor,
  listTestnets,
  LocalError,
  type LocalPlace,
  type ObservedStatus,
  observeTestnet,
  statusOf,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { isSameSeat } from '@shardnet/protocol/routing'
import { flagProblem, InputError } from '../process/input-error.ts'
import { testnetName } from './testnet-name.ts'
import { normalisedAddress } from './typed-url.ts'

/** A parsed VALIDATOR argument. The form `0/2` leaves testnet and generation unset. */
export interface TypedValidator {
  readonly testnet?: string
  readonly generation?: number
  readonly shard: number
  readonly validator: number
}

/** A validator of a testnet of this machine, with its files. */
export type FoundValidator = TestnetStatus['generations'][number]['validators'][number]

export const VALIDATOR_EXPECTED =
  'a validator as shard/index such as 0/2, or its name or RPC address'

const SEAT = /^(\d{1,5})\/(\d{1,5})$/
const NAME = /^(?:pods?\/)?([a-z0-9-]+)-g(\d{1,9})-shard-(\d{1,5})-(\d{1,5})$/

/**
 * Reads `shard/index`, a name as kubectl prints it, or the RPC address of a validator
 * of this machine. Null when the text is none of these.
 */
export async function parseValidator(
  place: LocalPlace,
  typed: string,
): Promise<TypedValidator | null> {
  const seat = SEAT.exec(typed)
  if (seat !== null) return { shard: Number(seat[1]), validator: Number(seat[2]) }
  const [, testnet, ...numbers] = NAME.exec(typed) ?? []
  const [generation = 0, shard = 0, validator = 0] = numbers.map(Number)
  if (testnet !== undefined) return { testnet, generation, shard, validator }
  return /:\d/.test(typed) ? listenerAt(place, normalisedAddress(typed)) : null
}

/**
 * The validator that is meant, and its testnet, which need not run. Without a generation it is of
 * the one that serves.
 * @param among the TESTNET that was typed beside it.
 * @throws {InputError} when there is no such validator; LocalError when there is no such testnet.
 */
export async function findValidator(
  place: LocalPlace,
  typed: string,
  among: { readonly testnet?: string | undefined } = {},
): Promise<{ readonly status: ObservedStatus; readonly validator: FoundValidator }> {
  const refuse = (expected: string) =>
    new InputError([flagProblem('VALIDATOR', expected, JSON.stringify(typed))])
  const meant = await parseValidator(place, typed)
  if (meant === null) throw refuse(VALIDATOR_EXPECTED)
  const status = await observeTestnet(place, testnetName(place, among.testnet, meant.testnet))
  const generation = meant.generation ?? status.network?.generation ?? 0
  const found = status.generations
    .find(({ network }) => network.generation === generation)
    ?.validators.find((each) => isSameSeat(each, meant))
  if (found === undefined)
    throw refuse(`a validator of ${status.name} (see ${commandsFor(status.name).status})`)
  return { status, validator: found }
}

/** A validator's id, such as `0/2`, from its name. */
export function idOfName(name: string): string {
  return name.replace(NAME, '$3/$4')
}

/**
 * Replaces the names of the serving generation's validators in a text with ids, such as `0/2`.
 * Validators of other generations keep their names, because an id would mean another validator.
 * File paths are not changed.
 */
export function withIds(
  text: string,
  { name, network }: { name: string; network: { generation: number } | null },
): string {
  const serving = `${name}-g${network?.generation ?? 1}-shard-`
  return text.replaceAll(/[\w/-]+(?:\.\w+)*/g, (word) =>
    word.startsWith(serving) ? idOfName(word) : word,
  )
}

/** Reads a name as kubectl prints it; null for any other spelling. */
export function parsePodName(typed: string): { testnet: string; name: string } | null {
  const testnet = NAME.exec(typed)?.[1]
  return testnet === undefined ? null : { testnet, name: typed.slice(typed.indexOf('/') + 1) }
}

async function listenerAt(place: LocalPlace, address: string | null) {
  for (const testnet of listTestnets(place)) {
    const status = await statusOf(place, testnet).catch((error: unknown) => {
      if (error instanceof LocalError) return null // It must not hide the others.
      throw error
    })
    // A testnet that is stopped may have left its ports to another one.
    if (status === null || status.state === 'stopped') continue
    const all = [...status.validators, ...status.otherValidators]
    const found = all.find(({ httpAddress }) => httpAddress === address)
    if (found === undefined) continue
    const { generation, shard, validator } = found
    return { testnet, generation, shard, validator }
  }
  return null
}
