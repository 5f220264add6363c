import { basename, dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import { z } from 'zod'
import type { Ledger } from '@shardnet/protocol/ledger'
import { LogError } from '@shardnet/protocol/log'
import { ByteReader, ByteWriter, decodeWith, type Hash, must } from '@shardnet/protocol/primitives'
import {
  inheritLedger,
  buildCutLedger,
  restoreCopiedLedger,
  SnapshotError,
  type FinishedCopy,
  type InheritanceContext,
  type InheritedFiles,
} from '@shardnet/protocol/snapshot'
import { decodeMembershipFile, encodeMembershipFile } from '@shardnet/protocol/membership'
import {
  type ConfigurationProof,
  type EpochLink,
  readEpochLink,
  writeCertifiedHeader,
  writeEpochLink,
} from '@shardnet/protocol/wire'
import { createNativeTrust } from '../../client/native-trust.ts'
import { hash, whole } from '@shardnet/client/rpc'
import type { Genesis } from '@shardnet/client/genesis'
import { originSnapshotPath } from '../../config/node-config.ts'
import type { NodeSetup } from '../../config/node-setup.ts'
import {
  ConfigError,
  parseJson,
  parseWithSchema,
  type Problem,
  describeValue,
} from '../../config/problems.ts'
import { buildLedgerParameters } from '../crypto/ledger-parameters.ts'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { loadDataFile, saveDataFile } from '../storage/data-file.ts'
import { asLogError } from '../storage/disk-error.ts'
import { realFiles } from '../storage/real-files.ts'
import { removeIfExists } from '../storage/replace-file.ts'
import { encodeCanonicalHex } from '../common/canonical-hex.ts'
import { tableHash } from '../crypto/table-hash.ts'
import { decodeCopyFile, isCopyFile, type CopyFile } from './copy-file.ts'
import { readOriginSnapshots } from './origin.ts'

const CHECKSUM_BYTES = 4

const root = hash.transform((text) => text as Hash)
const bytesText = z.string().regex(/^[0-9a-f]+$/)
const Inherited = z.strictObject({
  format: z.literal(1),
  /**
   * The number of the resharding attempt in which the ledger was inherited. A network that begins
   * with snapshots has attempt 0, and no decision.
   */
  attempt: whole,
  /**
   * The predecessor's epoch link that proves the resharding decision, by which clients verify the
   * succession.
   */
  decision: bytesText.nullable(),
  /**
   * The proofs of the predecessor's configurations, which say who may sign the epoch link in
   * `decision`.
   */
  configurations: z.array(bytesText).default([]),
  roots: z.strictObject({ state: root, outbox: root, result: root }),
  accounts: whole,
  cells: whole,
  balance: z.string().regex(/^\d+$/),
})
/**
 * The content of `inherited.json`: a summary of the state at height 0, whose roots every later
 * start needs for its log.
 */
export type Inherited = z.output<typeof Inherited>

/**
 * Builds the context for {@link Inheritance} and `inheritLedger`: the ledger's parameters, and the
 * trust in the predecessor.
 */
export function buildInheritanceContext(setup: NodeSetup, predecessor: Genesis) {
  const parameters = buildLedgerParameters(setup)
  return { parameters, predecessor: createNativeTrust(predecessor), checksum: crc32 }
}

/** The ledger at height 0, with its summary for `inherited.json`. */
export interface InheritedLedger {
  readonly ledger: Ledger
  readonly inherited: Inherited
}

/** Checks that a predecessor has epochs, and the seed, accounts and chains of this genesis. */
export function checkPredecessor(predecessor: Genesis, { config, genesis }: NodeSetup): void {
  const problems: Problem[] = (['seed', 'accounts'] as const)
    .filter((field) => !isDeepStrictEqual(genesis[field], predecessor[field]))
    .map((field) => ({
      path: field,
      expected: `${JSON.stringify(predecessor[field])}, as in the predecessor's genesis`,
      got: JSON.stringify(genesis[field]),
    }))
  if (!isDeepStrictEqual(genesis.evm, predecessor.evm)) {
    const expected = "the Ethereum chains of the predecessor's genesis, if it has any"
    problems.push({ path: 'evm', expected, got: describeValue(genesis.evm) })
  }
  if (predecessor.protocol.epochBlocks === 0) {
    const expected = 'a network with epochs, because a successor begins with its snapshots'
    problems.push({ path: 'predecessor', expected, got: describeValue(genesis.predecessor) })
  }
  if (problems.length > 0) throw new ConfigError(config.genesisFile, problems)
}

/**
 * The two files of a successor's validator that inherits: all that it fetched, which stays until a
 * snapshot of its own network is durable, and `inherited.json`, which stays for good. A network
 * that begins with snapshots fetches nothing, and only reads its `originDirectory`. Only the holder
 * of the log's lock may use it. Methods throw a LogError when the file system fails.
 */
export class InheritanceFiles {
  readonly #setup: NodeSetup
  readonly #fetched: string
  readonly #earlyCopy: string
  readonly #summary: string

  constructor(setup: NodeSetup) {
    const folders = resolveDataPaths(setup.config.dataDirectory)
    this.#setup = setup
    this.#fetched = folders.inheritance
    this.#earlyCopy = folders.earlyCopy
    this.#summary = folders.inherited
  }

  /**
   * Saves the genesis, decision, snapshots and configurations that were fetched from the
   * predecessor. Afterwards no start needs the predecessor.
   */
  saveFetched(
    predecessor: Genesis,
    { decision, snapshots }: InheritedFiles,
    configurations: readonly ConfigurationProof[] = [],
  ): Promise<void> {
    const length = snapshots.reduce((sum, bytes) => sum + bytes.length, 0)
    const writer = new ByteWriter(length + 65_536).u32(0)
    writeSuccession(writer, { predecessor, configurations, decision })
    for (const bytes of snapshots) writer.sized(bytes)
    const bytes = writer.finish()
    new DataView(bytes.buffer, bytes.byteOffset).setUint32(0, crc32(bytes.subarray(CHECKSUM_BYTES)))
    return saveDataFile(this.#fetched, bytes)
  }

  /**
   * Completes the file of an early copy, whose pages are all written, and saves `inherited.json`.
   * Afterwards no start needs the predecessor, and the validator may vote with this ledger.
   */
  async saveCopy(
    predecessor: Genesis,
    { ledger, decision, links }: FinishedCopy,
    configurations: readonly ConfigurationProof[],
    file: CopyFile,
  ): Promise<InheritedLedger> {
    const writer = new ByteWriter()
    writeSuccession(writer, { predecessor, configurations, decision })
    for (const link of links) writeEpochLink(writer, link)
    await file.finish(writer.finish())
    return this.#saveSummary(summarizeInheritance(ledger, decision, configurations))
  }

  async removeFetched(): Promise<void> {
    for (const file of [this.#fetched, this.#earlyCopy])
      await removeIfExists(realFiles, dirname(file), basename(file)).catch((error: unknown) =>
        Promise.reject(asLogError(error, file)),
      )
  }

  /**
   * Loads `inherited.json`; null for a validator that has not inherited.
   * @throws ConfigError if the file is malformed.
   */
  async loadSummary(): Promise<Inherited | null> {
    const bytes = await loadDataFile(this.#summary)
    return (
      bytes && parseWithSchema(this.#summary, Inherited, parseJson(this.#summary, String(bytes)))
    )
  }

  /**
   * Builds a successor's ledger at height 0 from the saved copy or snapshots, and makes
   * `inherited.json` durable. Returns null if nothing was fetched, or if the file is corrupt and
   * has to be fetched again.
   */
  async loadLedger(warn: (sentence: string) => void): Promise<InheritedLedger | null> {
    const { snapshots } = this.#setup.genesis
    const loaded = await (snapshots ? this.#loadOrigin(snapshots, warn) : this.#loadFetched(warn))
    return loaded && this.#saveSummary(loaded)
  }

  async #saveSummary(loaded: InheritedLedger): Promise<InheritedLedger> {
    const known = await this.loadSummary()
    if (known === null)
      await saveDataFile(this.#summary, Buffer.from(`${JSON.stringify(loaded.inherited)}\n`))
    else if (known.roots.state !== loaded.inherited.roots.state)
      throw new LogError('damaged', `${this.#summary}: the predecessor left another state.`)
    return loaded
  }

  /**
   * Builds the ledger from the origin's snapshots. Returns null if a file is missing or wrong,
   * since the committee may have the state.
   */
  async #loadOrigin(blocks: readonly string[], warn: (sentence: string) => void) {
    const { config, genesis } = this.#setup
    const directory = must(config.originDirectory, 'a genesis with snapshots has their folder')
    try {
      const read = blocks.map((_, shard) => loadDataFile(originSnapshotPath(directory, shard)))
      const files = (await Promise.all(read)).filter((bytes) => bytes !== null)
      if (files.length < blocks.length) throw new SnapshotError('damaged', 'a snapshot is missing')
      const origin = readOriginSnapshots(files, genesis.predecessor as Hash)
      if (!isDeepStrictEqual(origin.cut.blocks, blocks))
        throw new SnapshotError('unproved', 'the genesis names other snapshots')
      checkPredecessor(origin.genesis, this.#setup)
      const context = buildInheritanceContext(this.#setup, origin.genesis)
      return summarizeInheritance(buildCutLedger(origin.cut, context, tableHash), null)
    } catch (error) {
      if (!(error instanceof SnapshotError)) throw error
      warn(`${directory} is not used: ${error.message}`)
      return null
    }
  }

  async #loadFetched(warn: (sentence: string) => void): Promise<InheritedLedger | null> {
    const bytes = await loadDataFile(this.#fetched)
    if (bytes === null) return null
    const loaded = isCopyFile(bytes) ? this.#readCopy(bytes) : this.#readSnapshots(bytes)
    if (loaded !== null) return loaded
    warn(`thrown away: ${this.#fetched} has another checksum`)
    await this.removeFetched()
    return null
  }

  #readCopy(bytes: Buffer): InheritedLedger | null {
    const file = decodeCopyFile(bytes, this.#fetched)
    if (file === null) return null
    const succession = decodeWith(file.proof, (from) => {
      const head = readSuccession(from)
      const links: EpochLink[] = []
      while (from.left > 0) links.push(readEpochLink(from))
      return { ...head, links }
    })
    // A file that is cut off between two records ends with a page.
    if (succession.kind === 'malformed') return null
    const files = { ...succession.value, pages: file.pages }
    return this.#inherit(files, (context) => restoreCopiedLedger(files, context, tableHash))
  }

  #readSnapshots(bytes: Buffer): InheritedLedger | null {
    const rest = bytes.subarray(CHECKSUM_BYTES)
    if (rest.length === 0 || bytes.readUInt32BE(0) !== crc32(rest)) return null
    const reader = new ByteReader(rest)
    const files = { ...readSuccession(reader), snapshots: [] as Uint8Array[] }
    while (reader.left > 0) files.snapshots.push(reader.sized(reader.left))
    return this.#inherit(files, (context) => inheritLedger(files, context, tableHash))
  }

  #inherit(
    { predecessor, configurations, decision }: Succession,
    build: (context: InheritanceContext) => Ledger,
  ): InheritedLedger {
    try {
      const context = buildInheritanceContext(this.#setup, predecessor)
      for (const proof of configurations) context.predecessor.configurations.add(proof)
      return summarizeInheritance(build(context), decision, configurations)
    } catch (error) {
      if (!(error instanceof SnapshotError)) throw error
      throw new LogError('damaged', `${this.#fetched}: ${error.message}.`, { cause: error })
    }
  }
}

/** The proof that a predecessor has handed its ledger to this network. */
interface Succession {
  readonly predecessor: Genesis
  readonly configurations: readonly ConfigurationProof[]
  readonly decision: EpochLink
}

function writeSuccession(writer: ByteWriter, succession: Succession): void {
  const { predecessor, configurations, decision } = succession
  writer.sized(Buffer.from(JSON.stringify(predecessor)))
  writer.sized(encodeMembershipFile({ configurations, link: null }, crc32))
  writeEpochLink(writer, decision)
}

function readSuccession(reader: ByteReader): Succession {
  // Checked against the network id when it was fetched, and by a checksum since.
  const predecessor = JSON.parse(new TextDecoder().decode(reader.sized(reader.left))) as Genesis
  const { configurations } = decodeMembershipFile(reader.sized(reader.left), crc32)
  return { predecessor, configurations, decision: readEpochLink(reader) }
}

function summarizeInheritance(
  ledger: Ledger,
  link: EpochLink | null,
  proofs: readonly ConfigurationProof[] = [],
): InheritedLedger {
  const attempt = link?.header.executed.roots.drain?.attempt ?? 0
  const decision = encodeCanonicalHex(link, writeEpochLink)
  const configurations = proofs.flatMap(
    (one) => encodeCanonicalHex(one, writeCertifiedHeader) ?? [],
  )
  const { roots, accountCount: accounts, cellCount: cells } = ledger
  const balance = String(ledger.supplyParts().balances)
  return {
    ledger,
    inherited: { format: 1, attempt, decision, configurations, roots, accounts, cells, balance },
  }
}
