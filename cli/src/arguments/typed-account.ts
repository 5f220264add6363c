/** Parses an ACCOUNT argument and finds the account's key. */

import { type Account, accountOf, cellOf, slotOf, type Testnet } from '@shardnet/client'
import { accountSlot } from '@shardnet/client/genesis'
import { bytesOfHex } from '@shardnet/protocol/primitives'
import { overlapOf, ownerOfSlot } from '@shardnet/protocol/wire'
import { flagProblem } from '../process/input-error.ts'
import { readTyped } from './typed-file.ts'
import { hexOfTyped } from './typed-hash.ts'

/** An account as it was typed, and the flag or field that messages blame. */
export interface TypedAccount {
  readonly label: string
  readonly text: string
}

const NAME = /^(\d{1,5})\/(\d{1,9})$/
const EXPECTED = 'shard/index such as 0/1, or an address of 64 hexadecimal characters'

/** Checks what can be told without the testnet, and adds to `problems`. */
export function parseAccount(label: string, text: string, problems: string[]): TypedAccount {
  const got = /^0x[\da-f]{40}$/i.test(text)
    ? 'an Ethereum address (use an Ethereum tool such as cast with a chain’s URL)'
    : JSON.stringify(text)
  if (!NAME.test(text) && hexOfTyped(text) === null)
    problems.push(flagProblem(label, EXPECTED, got))
  return { label, text }
}

/** The secrets of `--key-file`, one on each line. No message shows what the file holds. */
export function parseKeyFile(file: string | undefined, problems: string[]): readonly string[] {
  if (file === undefined) return []
  if (hexOfTyped(file) !== null) {
    problems.push(flagProblem('--key-file', 'a file, or - for standard input', 'a key itself'))
    return []
  }
  const lines = readTyped(file, '--key-file').trim().split(/\s+/)
  const secrets = lines.flatMap((line) => hexOfTyped(line) ?? [])
  if (secrets.length < lines.length)
    problems.push(flagProblem('--key-file', '64 hexadecimal characters a line', 'something else'))
  return secrets
}

/** The key of a CELL: 64 digits as they are, and a name in the slot of its owner's address. */
export function cellKeyOf(typed: string, owner: string): string {
  return hexOfTyped(typed) ?? cellOf({ slot: slotOf(bytesOfHex(owner)) }, typed)
}

/**
 * The accounts of one testnet. `shard/index` is a place in the first generation's table, which an
 * account keeps for good. A method that adds to `problems` returns a value that nobody may use.
 */
export class AccountBook {
  readonly #testnet: Testnet
  readonly #secrets: readonly string[]

  constructor(testnet: Testnet, secrets: readonly string[] = []) {
    this.#testnet = testnet
    this.#secrets = secrets
  }

  /** The addresses that the keys of the file have by themselves; without a file, account 0/0. */
  defaults(label: string): readonly [TypedAccount, ...TypedAccount[]] {
    const [first = '0/0', ...others] = this.#secrets.map((secret) => accountOf(secret).address)
    return [{ label, text: first }, ...others.map((text) => ({ label, text }))]
  }

  addressOf(typed: TypedAccount, problems: string[]): string {
    return hexOfTyped(typed.text) ?? this.#funded(typed, problems).address
  }

  /** The account with its secret key, which comes from the genesis seed or from `--key-file`. */
  payerOf(typed: TypedAccount, problems: string[]): Account {
    const address = hexOfTyped(typed.text)
    if (address === null) return this.#funded(typed, problems)
    const slot = slotOf(bytesOfHex(address))
    const own = this.#secrets
      .map((secret) => accountOf(secret, slot))
      .find((each) => each.address === address)
    if (own !== undefined) return own
    const name = this.nameOf(address)
    const expected = 'a funded account, or one whose key is in --key-file'
    if (name === null) problems.push(flagProblem(typed.label, expected, address))
    return this.#funded({ ...typed, text: name ?? '0/0' }, problems)
  }

  /** `shard/index`; null for an address that the genesis did not fund. */
  nameOf(address: string): string | null {
    const { shards, perShard } = this.#testnet.layout.accounts
    const slot = slotOf(bytesOfHex(address))
    const shard = ownerOfSlot(slot, shards)
    for (let index = 0; index < perShard; index++) {
      if (accountSlot(shard, shards, index) !== slot) continue
      if (this.#testnet.fundedAccount(shard, index).address === address) return `${shard}/${index}`
    }
    return null
  }

  /** The first funded account that a shard has now; null if it has none. */
  firstOf(owner: number): string | null {
    const { shards, accounts } = this.#testnet.layout
    const { first, last } = overlapOf(owner, shards, accounts.shards)
    for (let shard = first; shard <= last; shard++)
      for (let index = 0; index < accounts.perShard; index++)
        if (ownerOfSlot(accountSlot(shard, accounts.shards, index), shards) === owner)
          return `${shard}/${index}`
    return null
  }

  #funded({ label, text }: TypedAccount, problems: string[]): Account {
    const { shards, accounts } = this.#testnet.layout
    const [shard = NaN, index = NaN] = NAME.exec(text)?.slice(1).map(Number) ?? []
    if (shard < accounts.shards && index < accounts.perShard)
      return this.#testnet.fundedAccount(shard, index)
    const kept = shards === accounts.shards ? '' : ' (accounts keep their names in a resharding)'
    const expected = `shard/index with shard below ${accounts.shards} and index below ${accounts.perShard}${kept}`
    problems.push(flagProblem(label, expected, JSON.stringify(text)))
    return this.#testnet.fundedAccount(0, 0)
  }
}
