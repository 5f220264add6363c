import { crc32 } from 'node:zlib'
import { ChargedCrypto, createCpuChargedErasureCoder } from '@shardnet/model/parts'
import { readSeatAssignment, LogReplay, RootsHistory, listStateSources } from '@shardnet/node/parts'
import { ChainIndex } from '@shardnet/node/runtime'
import { Recovery, buildReplicaTrust, type ReplicaOptions } from '@shardnet/protocol/consensus'
import { Ledger } from '@shardnet/protocol/ledger'
import {
  LogError,
  splitLogPosition,
  computeLogRecordBytes,
  type LoggedRecord,
} from '@shardnet/protocol/log'
import { Configurations } from '@shardnet/protocol/membership'
import { decodeWith, must, ZERO_HASH } from '@shardnet/protocol/primitives'
import {
  inheritLedger,
  readSnapshot,
  restoreCopiedLedger,
  SnapshotError,
  type SnapshotContext,
} from '@shardnet/protocol/snapshot'
import {
  nextConfigurationNumber,
  encodeLogRecord,
  readLogRecord,
  type EpochStart,
  type LogRecord,
} from '@shardnet/protocol/wire'
import { NEW_SEGMENT, type Disk } from './disk.ts'
import { MachineLog } from './machine-log.ts'
import type { MachineHost } from './machine-watch.ts'

/** A machine's disk, read to its end. */
export interface OpenedFolder extends OpenedState {
  readonly log: MachineLog
  readonly index: ChainIndex
  readonly recovery: Recovery
  readonly crypto: ChargedCrypto
  readonly context: SnapshotContext
  /** Its key is not that of the seat which the log gives it: it has yet to join. */
  readonly isWaiting: boolean
}

interface OpenedState {
  /** `peers`: nothing here fits the log, and the ledger means nothing. */
  readonly source: 'checkpoint' | 'snapshot' | 'genesis' | 'peers'
  readonly ledger: Ledger
  readonly roots: RootsHistory
  /** Of a snapshot that is ahead of the log. */
  readonly joined?: EpochStart
}

/**
 * Opens the disk as `openChain` does: the replica from the log, the ledger from a state that fits
 * it. Calls back unless the machine dies meanwhile.
 * @throws LogError when the log is damaged.
 */
export function openFolder(machine: MachineHost, done: (opened: OpenedFolder) => void): void {
  const inherited = loadInherited(machine)
  const options = { ...replicaOptionsOf(machine), configurations: loadConfigurations(machine) }
  const crypto = new ChargedCrypto(options.crypto)
  const recovery = new Recovery(
    { ...options, crypto, coder: createCpuChargedErasureCoder(crypto) },
    [],
    machine.id,
  )
  const { log, index, read, take } = replayLog(machine, recovery)
  if (log === null || machine.edge('recovery done')) return
  const { configuration, ...seat } = readSeatAssignment({ replica: recovery.replica, index })
  machine.reseat(seat)
  if (index.moved !== null)
    machine.ports.watch.onMembership(machine, { kind: 'moved', record: index.moved })
  const context = contextOf(machine, options)
  const state = openState(machine, { index, context, configuration }, inherited)
  const { peerKey } = options.configurations?.keysOf(machine.id, configuration) ?? machine.keys
  const isWaiting = peerKey !== machine.keys.peerKey
  const finish = (): void => {
    const { source, ledger, roots } = state
    if (source !== 'checkpoint') machine.folder.dropCheckpoint()
    // An inherited ledger counts as stored, like that of a snapshot.
    if (source === 'snapshot' || (source === 'genesis' && options.isSuccessor === true)) {
      const puts = [...ledger.allEntries()].flat()
      machine.folder.saveCheckpoint({ height: ledger.height, puts, deletes: [] })
    }
    const durable = isWaiting ? [] : durableOf(machine.disk, read)
    const records = durable.slice(durable.findLastIndex(({ kind }) => kind === 'moved') + 1)
    const hasState = source !== 'peers'
    machine.ports.watch.onBoot(machine, { records, hasState, ledger, roots: roots.entries })
    machine.world.counts.add(`start from: ${source}`)
    done({ ...state, log, index, recovery, crypto, context, isWaiting })
  }
  if (state.joined === undefined) return finish()
  machine.ports.watch.onFolder(machine, { kind: 'joined' })
  const records = recovery.recordsToJoin(state.joined).map(encodeLogRecord)
  log.append(records, 'newSegment', (positions) =>
    machine.guarded(() => {
      for (const [at, bytes] of records.entries())
        take({ position: must(positions[at], 'a record has a position'), bytes })
      if (!machine.edge('join logged')) finish()
    }),
  )
}

function loadConfigurations({ world, folder }: MachineHost): Configurations | undefined {
  if (world.plan.reconfigureEveryMs === undefined) return undefined
  const configurations = new Configurations(world.genesis)
  for (const proof of folder.loadMembership().configurations) configurations.add(proof)
  return configurations
}

/** A successor's validator that has not inherited takes no part in epoch 0, whatever its roots. */
function replicaOptionsOf({ world: { genesis }, id, folder, keys }: MachineHost): ReplicaOptions {
  const options = { ...genesis.replicaOptionsOf(id), crypto: keys.crypto }
  if (!genesis.isSuccessor) return options
  const unknown = { state: ZERO_HASH, outbox: ZERO_HASH, result: ZERO_HASH }
  return { ...options, genesisRoots: folder.inheritedRoots ?? unknown }
}

/** The state that fetched files give. Its roots are kept for good before the log can need them. */
function loadInherited(machine: MachineHost): Ledger | null {
  const { world, id, folder } = machine
  if (folder.inheritedFiles === null) return null
  const context = world.genesis.inheritanceOf(id)
  const files = folder.inheritedFiles
  const hash = world.genesis.tableHash()
  const ledger =
    'pages' in files
      ? restoreCopiedLedger(files, context, hash)
      : inheritLedger(files, context, hash)
  machine.ports.watch.onFolder(machine, { kind: 'inherited', ledger })
  folder.inheritedRoots = ledger.roots
  return ledger
}

function contextOf(
  { world: { genesis, plan }, seat }: MachineHost,
  options: ReplicaOptions,
): SnapshotContext {
  return {
    parameters: genesis.ledgerParametersOf(seat.shard),
    trust: buildReplicaTrust(options),
    checksum: crc32,
    pieceBytes: plan.epochs.pieceBytes,
  }
}

function replayLog(machine: MachineHost, recovery: Recovery) {
  const index = new ChainIndex(machine.world.genesis.tableHash())
  const replay = new LogReplay(index, recovery)
  const refuse = (problem: string | null): void => {
    if (problem !== null) throw new LogError('damaged', `${machine.name}: ${problem}`)
  }
  const read: LoggedRecord[] = []
  const take = (record: LoggedRecord): void => {
    refuse(replay.take(record.position, record.bytes))
    if (replay.records > 0) read.push(record)
  }
  const ports = {
    later: (delayMs: number, run: () => void) => machine.later(delayMs, run),
    edge: (name: string) => machine.edge(name),
    fail: ({ code, message }: LogError) => machine.stop({ kind: 'disk', code, message }),
  }
  const log = MachineLog.open(machine.logOptions(), ports, take)
  if (log !== null) refuse(replay.finish(log.tail.segmentNumber))
  return { log, index, read, take }
}

function openState(
  machine: MachineHost,
  {
    index,
    context,
    configuration,
  }: Pick<OpenedFolder, 'index' | 'context'> & { configuration: number },
  inherited: Ledger | null,
): OpenedState {
  const { folder, seat } = machine
  const { genesis } = machine.world
  const roots = new RootsHistory()
  folder.snapshots.remove(NEW_SEGMENT)
  folder.snapshots.syncNames()
  for (const source of listStateSources(index, folder.checkpointHeight, folder.files())) {
    const found = { source: source.kind, roots }
    if (source.kind === 'genesis') {
      const ledger = genesis.isSuccessor ? inherited : genesis.ledgerOf(seat.shard)
      if (ledger === null) continue
      return { ...found, ledger }
    }
    if (source.kind === 'checkpoint') {
      const entries = roots.load(folder.loadCheckpoint())
      return { ...found, ledger: Ledger.restore(context.parameters, entries, genesis.tableHash()) }
    }
    const restored = loadSnapshot(machine, source.epoch, context, index.moved !== null)
    if (restored === null) continue
    if (source.isAhead && nextConfigurationNumber(restored.start.link.header) !== configuration) {
      folder.snapshots.remove(source.epoch)
      continue
    }
    return { ...found, ledger: restored.ledger, ...(source.isAhead && { joined: restored.start }) }
  }
  return { source: 'peers', roots, ledger: genesis.ledgerOf(seat.shard) }
}

function loadSnapshot(
  machine: MachineHost,
  epoch: number,
  context: SnapshotContext,
  hasMoved: boolean,
) {
  const { snapshots } = machine.folder
  try {
    const bytes = snapshots.read(epoch, 0, Infinity)
    return readSnapshot(bytes, context, machine.world.genesis.tableHash())
  } catch (error) {
    const isDamage = error instanceof SnapshotError && ['damaged', 'unproved'].includes(error.code)
    const isOfFormerSeat = hasMoved && error instanceof SnapshotError && error.code === 'otherShard'
    if (!isDamage && !isOfFormerSeat) throw error
    if (isDamage)
      machine.ports.watch.onFolder(machine, { kind: 'unreadable', epoch, message: error.message })
    snapshots.remove(epoch)
    snapshots.syncNames()
    return null
  }
}

/** The records that the medium has, and not only the page cache. */
function durableOf(disk: Disk, read: readonly LoggedRecord[]): LogRecord[] {
  return read.flatMap(({ position, bytes }) => {
    const { segment, offset } = splitLogPosition(position)
    if (offset + computeLogRecordBytes(bytes) > disk.syncedOf(segment)) return []
    const decoded = decodeWith(bytes, readLogRecord)
    return decoded.kind === 'value' ? [decoded.value] : []
  })
}
