import { afterEach } from 'node:test'
import { rpcMethods, type WrittenResult } from '@shardnet/client/rpc'
import { DEFAULT_PROTOCOL } from '../../src/config/protocol-checks.ts'
import { domainHash, hashOfBytes, hexOf, sha256, type Hash } from '@shardnet/protocol/primitives'
import { catalogue, type NodeCatalogue } from '../../src/host/metrics/catalogue.ts'
import { createMetrics, type Metrics } from '../../src/host/metrics/create-metrics.ts'
import { CommitteeCalls } from '../../src/host/rpc/committee-calls.ts'
import { CommitRing, RING_RULES } from '../../src/host/rpc/commit-ring.ts'
import { RpcServer, type RpcServerOptions } from '../../src/host/rpc/rpc-server.ts'
import type { RpcLimits } from '../../src/host/rpc/rpc-limits.ts'
import type { CommitNotice } from '../../src/runtime/chain/final-block.ts'
import type { Lookups, PreparedNotice, ValidatorApi } from '../../src/host/rpc/validator-api.ts'
import type { Submission, SubmitAnswer } from '../../src/runtime/batches/submission.ts'

export const NETWORK_ID: Hash = domainHash('test/rpc', Uint8Array.of(1))

export const NETWORK: WrittenResult<'shardnet_getNetwork'> = {
  networkId: NETWORK_ID,
  shards: 4,
  validatorsPerShard: 7,
  parameters: {
    protocol: DEFAULT_PROTOCOL,
    accounts: { shards: 2, perShard: 10, balance: '1000', tableHash: NETWORK_ID },
    seed: 'test',
    instance: '00'.repeat(16),
  },
}

// A function that answers null fits every lookup that has to find something.
const nothing = Object.fromEntries(
  Object.keys(rpcMethods).map((name) => [name, () => null]),
) as unknown as Lookups

/** A validator that does what the test says. */
export class FakeApi implements ValidatorApi {
  joining = (): string | null => null
  succession = (): string | null => null
  awaitCopy = (): Promise<void> => Promise.resolve()
  awaitOffer = (_successor: string, _waitMs: number): Promise<void> => Promise.resolve()
  readonly identity = {
    networkId: NETWORK_ID,
    id: { shard: 1, validator: 2 },
    shard: 1,
    validator: 2,
    shards: 4,
    validatorsPerShard: 7,
    softwareVersion: '0.1.0',
  }
  readonly ring: CommitRing
  readonly submissions: Submission[] = []
  readonly prepared = new Set<(notice: PreparedNotice) => void>()
  notReady: string | null = null
  wakes = 0
  height = 0
  /** What becomes of a submission; by default all of it is acknowledged in the next turn. */
  onSubmit: (submission: Submission) => SubmitAnswer = ({ listener, firstReference, count }) => {
    setImmediate(() => listener.onAcknowledged(firstReference, count))
    return { kind: 'taken' }
  }
  /** Accounts and cells exist where the first byte is 1; what nobody speaks of does not exist. */
  readonly lookups: { -readonly [M in keyof Lookups]: Lookups[M] } = {
    ...nothing,
    shardnet_status: () => ({ ...this.identity, ...this.status() }),
    shardnet_getNetwork: () => NETWORK,
    shardnet_getPeers: () => this.peers(),
    shardnet_getAccount: ({ address }) =>
      address[0] === 1
        ? {
            height: this.height,
            balance: '12345678901234567',
            nonceBase: 3,
            nonceBitmap: '0x5',
            proof: null,
          }
        : null,
    shardnet_getCell: ({ key }) =>
      key[0] === 1
        ? { height: this.height, value: hexOf(Uint8Array.of(key[1] ?? 0, 255)), proof: null }
        : null,
  }

  constructor(noticesMax = 100) {
    this.ring = new CommitRing({ ...RING_RULES, noticesMax, bytesMax: 50_000_000, newest: 0 })
  }

  status() {
    return {
      view: 9,
      committedHeight: this.height,
      executedHeight: this.height,
      quietMs: 0,
      timeoutMs: 2_000,
      epochStartHeight: 0,
      counters: { blocks: 0, results: 0, committed: 0, batches: [] },
      lowestBlockHeight: 1,
      lowestResultHeight: 1,
      lowestEventHeight: this.ring.from(0)?.height ?? this.height + 1,
      epoch: 0,
      votesFromEpoch: 0,
      disk: 'ample' as const,
      accounts: 3,
      configuration: 0,
      reconfiguration: null,
      drain: null,
      standby: null,
      inherited: null,
      notReady: this.notReady,
      notReadyCode: this.notReady === null ? null : ('starting' as const),
    }
  }

  submit(submission: Submission): SubmitAnswer {
    this.submissions.push(submission)
    return this.onSubmit(submission)
  }

  roomFor = (): number => 0

  peers() {
    return [
      {
        shard: 1,
        validator: 0,
        address: '127.0.0.1:1',
        isConnected: true,
        queuedBytes: 0,
        lastError: null,
      },
    ]
  }

  eventFrom(height: number): CommitNotice | null {
    return this.ring.from(height)
  }

  event(height: number): CommitNotice | null {
    return this.ring.at(height)
  }

  syncLog = (): Promise<void> => Promise.resolve()

  keepAwake(): void {
    this.wakes += 1
  }

  subscribeCommits(listener: (notice: CommitNotice) => void) {
    return this.ring.subscribe(listener)
  }

  subscribePrepared(listener: (notice: PreparedNotice) => void) {
    this.prepared.add(listener)
    return () => void this.prepared.delete(listener)
  }

  /** Commits the next height with an event of that many bytes. */
  commit(eventBytes = 100): CommitNotice {
    this.height++
    const event = new Uint8Array(eventBytes).fill(this.height)
    const notice = {
      height: this.height,
      blockHash: domainHash('test/block', event.subarray(0, 1)),
      event,
      digest: hashOfBytes(sha256(event)),
    }
    this.ring.push(notice)
    return notice
  }
}

/** A running server around a fake validator. */
export interface Running {
  readonly api: FakeApi
  readonly server: RpcServer
  readonly metrics: Metrics<NodeCatalogue>
  readonly address: string
  readonly port: number
  readonly errors: unknown[]
}

/** For a server that knows no other validator, and whose signatures nobody checks. */
export function noCommittee(): CommitteeCalls {
  return new CommitteeCalls({ peers: [], entryPoints: [] }, () => new Uint8Array(64))
}

const running: RpcServer[] = []

afterEach(async () => {
  for (const server of running.splice(0)) await server.stop()
})

/** Starts a server on a free port; stopped after the test. */
export async function startServer(
  limits: Partial<RpcLimits> = {},
  options: Partial<RpcServerOptions> & { api?: FakeApi } = {},
): Promise<Running> {
  const api = options.api ?? new FakeApi()
  const errors: unknown[] = []
  const metrics = createMetrics(catalogue)
  const server = new RpcServer({
    api,
    metrics,
    listen: { port: 0 },
    limits,
    committee: noCommittee(),
    onError: (error) => errors.push(error),
    ...options,
  })
  await server.start()
  running.push(server)
  const { host, port } = server.address
  return { api, server, metrics, address: `${host}:${port}`, port, errors }
}

/** One series of a scrape. */
export async function valueOf(metrics: Metrics<NodeCatalogue>, series: string): Promise<number> {
  const line = (await metrics.render()).split('\n').find((text) => text.startsWith(`${series} `))
  return line === undefined ? Number.NaN : Number(line.slice(series.length + 1))
}
