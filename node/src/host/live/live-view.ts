import { VALIDATORS_PER_SHARD_MAX } from '@shardnet/client/genesis'
import { seatName } from '@shardnet/protocol/wire'
import type { Json } from '../common/json.ts'
import type { LiveReading } from './live-reading.ts'
import { SECONDS_MAX, type LiveRecord, type Sample } from './live-stats.ts'

/** Changes when a field changes its meaning or goes. */
const VIEW_VERSION = 1
const WINDOW_SECONDS = SECONDS_MAX - 1
/** Longer lists would be read by nobody; the answer says how many there are. */
const PEERS_MAX = 128
const SHARDS_MAX = 128
const SEATS_MAX = VALIDATORS_PER_SHARD_MAX
const ERROR_LENGTH_MAX = 160

/** The answer of `GET /live/data.json`: bounded in size, whatever the network. Pure. */
export function liveView(byId: LiveReading): Json {
  const reading = bySeat(byId)
  const { identity, status, timeMs, record } = reading
  return {
    version: VIEW_VERSION,
    ...identity,
    id: { ...identity.id },
    ...status,
    timeMs,
    stallAfterMs: reading.stallAfterMs,
    upSeconds: Math.floor((record.nowMs - record.startedAtMs) / 1000),
    throughput: throughputOf(record),
    latency: {
      windowSeconds: WINDOW_SECONDS,
      commit: latencyOf(record.commitSamples, record.nowMs),
      ownBatches: latencyOf(record.batchSamples, record.nowMs),
    },
    shardList: shardsOf(reading),
    peers: peersOf(reading),
    seating: seatingOf(reading),
    blocks: record.blocks.map((row) => ({ ...row })),
    transactions: record.transactions.map((row) => ({ ...row })),
  }
}

/** The network knows its peers by id. */
function bySeat(reading: LiveReading): LiveReading {
  const { configurations, status } = reading
  if (configurations === undefined) return reading
  const peers = reading.peers.map((peer) => ({
    ...peer,
    ...configurations.seatOf(peer, status.configuration),
  }))
  return { ...reading, peers: peers.sort((a, b) => a.validator - b.validator) }
}

/** Who sits where under this validator's configuration, its own shard first. */
function seatingOf({ identity, status, configurations }: LiveReading): Json {
  if (configurations === undefined || status.reconfiguration === null) return null
  const { shards, validatorsPerShard } = identity
  const { configuration } = status
  const length = Math.min(shards, Math.floor(SEATS_MAX / validatorsPerShard))
  const committees = Array.from({ length }, (_, index) => {
    const shard = (identity.shard + index) % shards
    const ids = Array.from({ length: validatorsPerShard }, (__, validator) =>
      configurations.idAt({ shard, validator }, configuration),
    )
    const newcomers = ids.filter(
      (id) => configurations.seatOf(id, Math.max(0, configuration - 1)).shard !== shard,
    )
    return { shard, members: ids.map(seatName), newcomers: newcomers.map(seatName) }
  })
  const { randomness = null, replacements = [] } = configurations.at(configuration) ?? {}
  return { randomness: replacements.length > 0 ? null : randomness, committees }
}

/**
 * By whole second, oldest first, without the one that is under way; shorter when the process is
 * younger.
 */
function throughputOf({ nowMs, startedAtMs, committedBySecond, committedTotal }: LiveRecord): Json {
  const current = Math.floor(nowMs / 1000)
  const first = Math.max(current - WINDOW_SECONDS, Math.floor(startedAtMs / 1000))
  const perSecond = Array.from(
    { length: current - first },
    (_, index) => committedBySecond.get(first + index) ?? 0,
  )
  return { perSecond, committedTotal }
}

function latencyOf(samples: readonly Sample[], nowMs: number): Json {
  const ages = samples
    .filter(({ atMs }) => atMs > nowMs - WINDOW_SECONDS * 1000)
    .map(({ ms }) => ms)
    .sort((a, b) => a - b)
  const at = (share: number): number | null => ages[Math.ceil(share * ages.length) - 1] ?? null
  const [medianMs, p99Ms] = [at(0.5), at(0.99)]
  return medianMs === null ? null : { count: ages.length, medianMs, p99Ms }
}

/** This shard first, then the others in order, with what they proved to this one. */
function shardsOf({ identity, status, record, peers, outboxes }: LiveReading): Json {
  const connected = new Map<number, number>()
  for (const { shard, isConnected } of peers)
    if (isConnected) connected.set(shard, (connected.get(shard) ?? 0) + 1)
  const inFlight = new Map(outboxes.map((outbox) => [outbox.shard, outbox.inFlight]))
  const others = Array.from({ length: identity.shards }, (_, shard) => shard)
    .filter((shard) => shard !== identity.shard)
    .slice(0, SHARDS_MAX - 1)
  const own = {
    shard: identity.shard,
    height: status.committedHeight,
    heardSecondsAgo: null,
    inFlight: null,
    connectedPeers: connected.get(identity.shard) ?? 0,
  }
  const rows = others.map((shard) => {
    const heard = record.heardShards.get(shard)
    return {
      shard,
      height: heard?.height ?? null,
      heardSecondsAgo: heard === undefined ? null : Math.floor((record.nowMs - heard.atMs) / 1000),
      inFlight: inFlight.get(shard) ?? 0,
      connectedPeers: connected.get(shard) ?? 0,
    }
  })
  return [own, ...rows]
}

/** The members of this shard; when not all fit, those that are gone first. */
function peersOf({ identity, record, peers }: LiveReading): Json {
  const members = peers.filter(({ shard }) => shard === identity.shard)
  const isLong = members.length > PEERS_MAX
  const sorted = isLong
    ? members.toSorted((a, b) => Number(a.isConnected) - Number(b.isConnected))
    : members
  return sorted
    .slice(0, PEERS_MAX)
    .map(({ validator, address, isConnected, queuedBytes, lastError }) => ({
      validator,
      address,
      isConnected,
      queuedBytes,
      lastError: lastError?.slice(0, ERROR_LENGTH_MAX) ?? null,
      proposedHeight: record.proposedHeights.get(validator) ?? null,
    }))
}
