/** Parses a VALIDATOR argument. */

import {
  buildSuggestedCommands,
  listTestnets,
  LocalError,
  type LocalPlace,
  type ObservedStatus,
  observeLocalTestnet,
  fetchLocalStatus,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { isSameSeat } from '@shardnet/protocol/routing'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { resolveTestnetName } from './testnet-name.ts'
import { normalizeHttpAddress } from './typed-url.ts'

/** A parsed VALIDATOR argument. The form `0/2` leaves testnet and generation unset. */
export interface ValidatorArgument {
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
): Promise<ValidatorArgument | null> {
  const seat = SEAT.exec(typed)
  if (seat !== null) return { shard: Number(seat[1]), validator: Number(seat[2]) }
  if (/:\d/.test(typed)) return findValidatorByAddress(place, normalizeHttpAddress(typed))
  return parseValidatorName(typed)
}

/** Reads a validator's name, such as `demo-g1-shard-0-2`. Null for any other text. */
export function parseValidatorName(name: string): Required<ValidatorArgument> | null {
  const [, testnet, ...numbers] = NAME.exec(name) ?? []
  const [generation = 0, shard = 0, validator = 0] = numbers.map(Number)
  return testnet === undefined ? null : { testnet, generation, shard, validator }
}

/**
 * Finds the validator that a VALIDATOR argument names, with the status of its local testnet, which
 * need not run. The default generation is the serving one.
 * @param among the command's TESTNET argument.
 * @throws {InputError} when there is no such validator; LocalError when there is no such testnet.
 */
export async function findValidator(
  place: LocalPlace,
  typed: string,
  among: { readonly testnet?: string | undefined } = {},
): Promise<{ readonly status: ObservedStatus; readonly validator: FoundValidator }> {
  const refuse = (expected: string) =>
    new InputError([formatFlagProblem('VALIDATOR', expected, JSON.stringify(typed))])
  const meant = await parseValidator(place, typed)
  if (meant === null) throw refuse(VALIDATOR_EXPECTED)
  const status = await observeLocalTestnet(
    place,
    resolveTestnetName(place, among.testnet, meant.testnet),
  )
  const generation = meant.generation ?? status.network?.generation ?? 0
  const found = status.generations
    .find(({ network }) => network.generation === generation)
    ?.validators.find((each) => isSameSeat(each, meant))
  if (found === undefined)
    throw refuse(
      `a validator of ${status.name} (see ${buildSuggestedCommands(status.name).status})`,
    )
  return { status, validator: found }
}

/** Converts a validator's name to its id, such as `0/2`. */
export function validatorNameToId(name: string): string {
  return name.replace(NAME, '$3/$4')
}

/**
 * Replaces the names of the serving generation's validators in a text with ids, such as `0/2`.
 * Validators of other generations keep their names, because an id would mean another validator.
 * File paths are not changed.
 */
export function shortenValidatorNames(
  text: string,
  { name, network }: { name: string; network: { generation: number } | null },
): string {
  const serving = `${name}-g${network?.generation ?? 1}-shard-`
  return text.replaceAll(/[\w/-]+(?:\.\w+)*/g, (word) =>
    word.startsWith(serving) ? validatorNameToId(word) : word,
  )
}

/** Parses a validator's pod name as kubectl prints it. Returns null for any other spelling. */
export function parsePodName(typed: string): { testnet: string; name: string } | null {
  const testnet = NAME.exec(typed)?.[1]
  return testnet === undefined ? null : { testnet, name: typed.slice(typed.indexOf('/') + 1) }
}

async function findValidatorByAddress(place: LocalPlace, address: string | null) {
  for (const testnet of listTestnets(place)) {
    const status = await fetchLocalStatus(place, testnet).catch((error: unknown) => {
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
