import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { createAccountSeeder, accountSlot } from '@shardnet/client/genesis'
import {
  mustHold,
  asciiBytes,
  ByteWriter,
  domainHash,
  type Hash,
} from '@shardnet/protocol/primitives'
import { ADDRESS_BYTES, deriveAccountAddress } from '@shardnet/protocol/wire'
import { createDomainHasher } from './domain-hasher.ts'
import { nullIfMissing, writeFileDurably } from './files.ts'
import { ConfigError } from './problems.ts'

const TABLE_DOMAIN = 'shardnet/accounts/v1'
const SEED_BYTES = 32
const KEY_BYTES = 32

/** Bytes of one account in the table of funded accounts: ed25519 key, address. */
export const ACCOUNT_ROW_BYTES = KEY_BYTES + ADDRESS_BYTES

/** Derives Ed25519 public keys from seeds. Both are concatenated, 32 bytes each. */
export type KeyDeriver = (seeds: Uint8Array) => Uint8Array

/** The inputs from which the genesis accounts are derived: the public seed, and their number. */
export interface AccountPlan {
  readonly seed: string
  readonly shards: number
  readonly perShard: number
}

const KEYS_PER_CALL = 4_096

/** Derives the table of a genesis' funded accounts: rows of key and address, by shard and index. */
export function deriveAccountTable(plan: AccountPlan, deriveKeys: KeyDeriver): Uint8Array {
  const table = new Uint8Array(plan.shards * plan.perShard * ACCOUNT_ROW_BYTES)
  fillAccountTable(table, plan, deriveKeys).toArray()
  return table
}

/** Derives one shard's rows of that table. */
export function deriveShardAccounts(
  plan: AccountPlan,
  deriveKeys: KeyDeriver,
  shard: number,
): Uint8Array {
  const rows = new Uint8Array(plan.perShard * ACCOUNT_ROW_BYTES)
  fillShardAccounts(rows, plan, deriveKeys, shard).toArray()
  return rows
}

/** Fills an account table in steps, and yields the number of finished accounts after each. */
function* fillAccountTable(table: Uint8Array, plan: AccountPlan, deriveKeys: KeyDeriver) {
  const { shards, perShard } = plan
  for (let shard = 0; shard < shards; shard++) {
    const rows = sliceShardAccounts(table, perShard, shard)
    yield* fillShardAccounts(rows, plan, deriveKeys, shard).map((done) => shard * perShard + done)
  }
}

function* fillShardAccounts(
  rows: Uint8Array,
  { seed, shards, perShard }: AccountPlan,
  deriveKeys: KeyDeriver,
  shard: number,
) {
  const seedOf = createAccountSeeder(seed)
  for (let first = 0; first < perShard; first += KEYS_PER_CALL) {
    const count = Math.min(KEYS_PER_CALL, perShard - first)
    const seeds = new Uint8Array(count * SEED_BYTES)
    for (let i = 0; i < count; i++) seeds.set(seedOf(shard, first + i), i * SEED_BYTES)
    const keys = deriveKeys(seeds)
    mustHold(keys.length === count * KEY_BYTES, 'one public key per seed')
    for (let i = 0; i < count; i++) {
      const key = keys.subarray(i * KEY_BYTES, (i + 1) * KEY_BYTES)
      const row = (first + i) * ACCOUNT_ROW_BYTES
      rows.set(key, row)
      rows.set(deriveAccountAddress(accountSlot(shard, shards, first + i), key), row + KEY_BYTES)
    }
    yield first + count
  }
}

/** Computes the `tableHash` of a genesis: `domainHash('shardnet/accounts/v1', table)`. */
export function hashAccountTable(table: Uint8Array): Hash {
  return createDomainHasher(TABLE_DOMAIN).update(table).digest('hex') as Hash
}

/** Returns one shard's rows of the account table, as a view and not a copy. */
export function sliceShardAccounts(table: Uint8Array, perShard: number, shard: number): Uint8Array {
  const length = perShard * ACCOUNT_ROW_BYTES
  mustHold((shard + 1) * length <= table.length, 'the table has rows for the shard')
  return table.subarray(shard * length, (shard + 1) * length)
}

/** An account table that is stored in the cache folder, with its file and hash. */
export interface CachedAccountTable {
  readonly file: string
  readonly hash: Hash
  readonly table: Uint8Array
}

/**
 * Loads an account table from the cache folder, or derives and stores it if it is missing or
 * damaged. Two launchers may do so at once: both write the same bytes atomically.
 * @param onProgress gets the number of accounts derived so far. The event loop runs in between.
 */
export async function ensureAccountTable(
  folder: string,
  plan: AccountPlan,
  deriveKeys: KeyDeriver,
  onProgress?: (accounts: number) => void,
): Promise<CachedAccountTable> {
  const pointer = join(folder, `accounts-of-${hashAccountPlan(plan)}`)
  const cached = await readCached(folder, pointer)
  if (cached !== null) return cached
  const table = new Uint8Array(plan.shards * plan.perShard * ACCOUNT_ROW_BYTES)
  for (const accounts of fillAccountTable(table, plan, deriveKeys)) {
    onProgress?.(accounts)
    await setImmediate()
  }
  const tableHash = hashAccountTable(table)
  const file = tableFile(folder, tableHash)
  await writeFileDurably(file, table)
  await writeFileDurably(pointer, asciiBytes(tableHash))
  return { file, hash: tableHash, table }
}

/**
 * Returns an account table's path in a cache folder. It is named by its hash, so that one name
 * never holds two contents.
 */
function tableFile(folder: string, tableHash: Hash): string {
  return join(folder, `accounts-${tableHash}.bin`)
}

function hashAccountPlan({ seed, shards, perShard }: AccountPlan): Hash {
  const text = new TextEncoder().encode(seed)
  const writer = new ByteWriter(16 + text.length).u16(shards).u32(perShard).sized(text)
  return domainHash('shardnet/account-plan/v2', writer.finish())
}

async function readCached(folder: string, pointer: string): Promise<CachedAccountTable | null> {
  const named = await readIfThere(pointer)
  if (named === null) return null
  const name = Buffer.from(named).toString('latin1')
  if (!/^[0-9a-f]{64}$/.test(name)) return null
  // Just matched against the form of a hash.
  const tableHash = name as Hash
  const file = tableFile(folder, tableHash)
  const table = await readIfThere(file)
  if (table === null || hashAccountTable(table) !== tableHash) return null
  return { file, hash: tableHash, table }
}

function readIfThere(file: string): Promise<Uint8Array | null> {
  return readFile(file).catch(nullIfMissing)
}

/**
 * Reads the file with the table of funded accounts, and checks it against the genesis.
 * @throws ConfigError when it is another table, or a damaged one.
 */
export async function loadAccountTable(file: string, expected: string): Promise<Uint8Array> {
  const table = await readIfThere(file)
  if (table === null) throw missingTable(file)
  checkTableHash(file, hashAccountTable(table), expected)
  return table
}

const READ_BYTES = 1_048_576

/**
 * Reads the file with the table of funded accounts, checks it against the genesis, and keeps only
 * one shard's rows: the table of 112 shards has 72 MB.
 * @throws ConfigError when it is another table, or a damaged one.
 */
export async function loadShardAccounts(
  file: string,
  { perShard, tableHash }: { readonly perShard: number; readonly tableHash: string },
  shard: number,
): Promise<Uint8Array> {
  const handle = await open(file).catch(nullIfMissing)
  if (handle === null) throw missingTable(file)
  const rows = new Uint8Array(perShard * ACCOUNT_ROW_BYTES)
  const first = shard * rows.length
  const buffer = new Uint8Array(READ_BYTES)
  const hashing = createDomainHasher(TABLE_DOMAIN)
  let filled = 0
  try {
    for (let at = 0; ;) {
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, at)
      if (bytesRead === 0) break
      const piece = buffer.subarray(0, bytesRead)
      hashing.update(piece)
      const own = piece.subarray(Math.max(0, first - at), Math.max(0, first + rows.length - at))
      rows.set(own, filled)
      filled += own.length
      at += bytesRead
    }
  } finally {
    await handle.close()
  }
  checkTableHash(file, hashing.digest('hex'), tableHash)
  return rows.subarray(0, filled)
}

function missingTable(file: string): ConfigError {
  return new ConfigError(file, [{ path: '', expected: 'the table of accounts', got: 'no file' }])
}

function checkTableHash(file: string, found: string, expected: string): void {
  if (found === expected) return
  throw new ConfigError(file, [
    { path: '', expected: `the table with hash ${expected}`, got: `hash ${found}` },
  ])
}
