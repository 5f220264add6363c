import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { scrapeMetrics } from '@shardnet/load-generator'
import { API_VERSION } from '@shardnet/operator/api'
import { Random } from '@shardnet/protocol/primitives'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import { LocalTestnet, type Running } from '../local-testnet.ts'
import { startScale } from '../reshard/steps.ts'
import { callBetweenChains, TWO_CHAINS } from './chain-calls.ts'

const isExhaustive = process.env['SHARDNET_EXHAUSTIVE'] !== undefined
const MINUTES = isExhaustive ? 120 : 12
const MINUTE_MS = 60_000
const READINGS_PER_MINUTE = 6
/**
 * The limits on memory and disk use in the soak's second half: on the growth in MB an hour, and on
 * the mean in MB. Resident memory follows the peaks of buffers, so with the same data in use its
 * slope lies between 4 and 9 for a validator, and between 4 and 11 for the RPC node. Its mean
 * varies by only 2 %, and so shows a native leak better.
 */
const LIMITS = {
  heap: { slope: 2.5, mean: Infinity },
  memory: { slope: 10, mean: 142 },
  rpcMemory: { slope: 14, mean: 246 },
  rpcDisk: { slope: 70, mean: Infinity },
}
/** A validator's disk budget. It is small, so that it prunes before it moves to another shard. */
const DISK_MIB = 192
/**
 * Shards by minute. All reshardings come early: each one replaces every process and every disk, and
 * in the second half it would hide any leak.
 */
const SHARDS_AT = [
  { minute: MINUTES / 12, shards: 3 },
  { minute: MINUTES / 6, shards: 2 },
]
const KILLS = ['kill', 'kill --for 20s']
const OTHER_FAULTS = ['pause', 'partition', 'delay --latency 200ms', 'loss --share 20%']

const TESTNET = {
  shards: 2,
  genesis: { evm: { ...TWO_CHAINS, cellsMax: 65_536 } },
  storage: { size: `${DISK_MIB}Mi` },
  protocol: { epochBlocks: 200, reconfiguration: { every: '45s' } },
  placement: {
    spread: 'Validators',
    regions: ['aws-us-east-1', 'aws-eu-west-1', 'aws-ap-northeast-1'],
  },
}
const LOAD_TEST = {
  apiVersion: API_VERSION,
  kind: 'LoadTest',
  metadata: { name: 'soak' },
  spec: {
    testnet: 'local',
    // The payloads fill the RPC node's index within an hour.
    workload: { profile: 'blob', blobBytesMax: 6_000 },
    arrivals: { schedule: [{ rate: 20, for: `${MINUTES}m` }] },
  },
}

/** Sizes in bytes. */
interface Reading {
  readonly hours: number
  /** The mean size of the JavaScript heap and buffers of the validators that are never killed. */
  readonly heap: number
  /** The mean resident memory of the validators that are never killed. */
  readonly memory: number
  /** The largest. It is held against the budget, because it falls whenever that validator moves. */
  readonly disk: number
  readonly rpcMemory: number
  readonly rpcDisk: number
}

test(`${MINUTES} minutes of payments, calls, faults, moves and reshardings lose nothing`, async (context) => {
  const testnet = LocalTestnet.forTest(context)
  testnet.writeTestnet('local', TESTNET, 'testnet.json')
  writeFileSync(join(testnet.home, 'load.json'), JSON.stringify(LOAD_TEST))
  await testnet.expect('up testnet.json --mode processes --detach', /^0 /)
  const url = (await testnet.status()).url ?? assert.fail('the testnet has no URL')
  const load = testnet.start('load load.json --out out')
  await load.says(/ [1-9]\d* committed\/s/)
  const [readings, calls] = await Promise.all([
    breakAndRead(testnet, load),
    callBetweenChains(url, AbortSignal.timeout(MINUTES * MINUTE_MS)),
  ])

  const { output } = await load.ended
  const { counts, resharding, reconfigurations = [] } = testnet.resultIn('out')
  context.diagnostic(
    `${counts.committed} payments, ${calls} calls, ${reconfigurations.length} configurations`,
  )
  const secondHalf = readings.filter(({ hours }) => hours >= MINUTES / 120)
  const exceeded = (['heap', 'memory', 'rpcMemory', 'rpcDisk'] as const).filter((name) => {
    const { mean, slope } = fitLine(secondHalf.map((each) => [each.hours, each[name] / 1e6]))
    context.diagnostic(`${name}: ${mean.toFixed(1)} MB, growing by ${slope.toFixed(1)} MB an hour`)
    return !(slope <= LIMITS[name].slope && mean <= LIMITS[name].mean)
  })
  const diskMib = Math.round(Math.max(...readings.map(({ disk }) => disk)) / 2 ** 20)
  context.diagnostic(`largest disk of a validator: ${diskMib} of ${DISK_MIB} MiB`)
  assert.deepEqual([counts.lost, counts.committed], [0, counts.sent], output)
  assert.equal(resharding?.stages.length, SHARDS_AT.length + 1)
  assert.ok(reconfigurations.length >= MINUTES / 2, 'reconfigurations went on')
  await testnet.expect('down --check', /^0 .*Safety check passed/s)
  assert.ok(diskMib <= DISK_MIB, `a validator's disk has ${diskMib} MiB`)
  // In the short form, heaps and logs are still filling.
  if (isExhaustive) assert.deepEqual(exceeded, [])
})

/** Injects up to one fault a minute, reshards, checks safety, and reads memory and disk use. */
async function breakAndRead(testnet: LocalTestnet, load: Running): Promise<readonly Reading[]> {
  const readings: Reading[] = []
  const random = new Random(1, 'soak')
  const startMs = performance.now()
  const minute = () => Math.floor((performance.now() - startMs) / MINUTE_MS)
  const reshardings = [...SHARDS_AT]
  // A check can take minutes. Rounds that it displaces are left out, so that faults do not pile up.
  for (let round = 0; minute() < MINUTES - 1; round++) {
    const roundMs = performance.now()
    assert.equal(load.child.exitCode, null, `the load ended in minute ${minute()}`)
    await testnet.expect(`fault ${drawFault(random)}`, /^0 /)
    const shards =
      minute() >= (reshardings[0]?.minute ?? 0) ? reshardings.shift()?.shards : undefined
    if (shards !== undefined) await testnet.expect(startScale(testnet, `${shards}`), /^0 /)
    // Logs are pruned, so one check at the end would see only the last minutes.
    if (round % 4 === 3) await testnet.expect('check', /^0 .*Safety check passed/s)
    for (let part = 1; part <= READINGS_PER_MINUTE; part++) {
      const dueMs = roundMs + (part / READINGS_PER_MINUTE) * MINUTE_MS
      await delay(Math.max(0, dueMs - performance.now()))
      readings.push(await read(testnet, (performance.now() - startMs) / (60 * MINUTE_MS)))
    }
    // The runner of the suites ends one that stays silent.
    console.log(`minute ${minute()}: ${JSON.stringify(readings.at(-1))}`)
  }
  return readings
}

/** Only the first validator of a shard is killed, so that the other processes grow old. */
function drawFault(random: Random): string {
  const shard = random.below(2)
  return random.chance(1 / 3)
    ? `${random.pick(KILLS)} --validator ${shard}/0`
    : `${random.pick(OTHER_FAULTS)} --for 20s --validator ${shard}/${random.below(4)}`
}

async function read(testnet: LocalTestnet, hours: number): Promise<Reading> {
  const { validators, rpcNode } = await testnet.status()
  assert.ok(rpcNode !== null)
  const spared = validators.filter(({ validator }) => validator > 0)
  for (const { name, restarts, lastEnd } of spared)
    assert.equal(restarts, 0, `${name} ended by itself: ${lastEnd}`)
  assert.equal(rpcNode.lastEnd, null, 'the RPC node ended by itself')
  return {
    hours,
    heap: computeMean(
      await Promise.all(spared.map(({ httpAddress }) => readHeapBytes(httpAddress))),
    ),
    memory: computeMean(spared.map(({ pid }) => readMemoryBytes(pid))),
    disk: Math.max(...validators.map(({ dataDirectory }) => measureFolderBytes(dataDirectory))),
    rpcMemory: readMemoryBytes(rpcNode.pid),
    rpcDisk: measureFolderBytes(join(testnet.place.home, testnet.name, 'rpc-node')),
  }
}

/**
 * Reads the bytes in a validator's JavaScript heap and buffers from its metrics. It waits up to a
 * minute, because a fault may have paused the validator.
 */
async function readHeapBytes(httpAddress: string): Promise<number> {
  const scrape = await scrapeMetrics(httpAddress, AbortSignal.timeout(MINUTE_MS))
  const heap = scrape.total('shardnet_process_heap_used_bytes')
  const buffers = scrape.total('shardnet_process_external_bytes')
  // A missing metric reads as 0, which would never grow.
  assert.ok(heap > 0 && buffers > 0, `${httpAddress} does not report its heap and buffers`)
  return heap + buffers
}

/** Resident memory without mapped files, such as LevelDB's tables, which the kernel can drop. */
function readMemoryBytes(pid: number | null): number {
  return 1_024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])
}

function computeMean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}

/** Fits a line to points `[x, y]` by least squares, and returns its slope and the mean of y. */
function fitLine(points: readonly (readonly [number, number])[]) {
  const middle = computeMean(points.map(([x]) => x))
  const mean = computeMean(points.map(([, y]) => y))
  const covariance = computeMean(points.map(([x, y]) => (x - middle) * (y - mean)))
  return { mean, slope: covariance / computeMean(points.map(([x]) => (x - middle) ** 2)) }
}
