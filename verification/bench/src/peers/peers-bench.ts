import type { Scrape } from '@shardnet/node/metrics'
import { must } from '@shardnet/protocol/primitives'
import { readFileSync } from 'node:fs'
import { benchHome, mustBeLinux, usualShape } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { TRANSFER_BYTES } from '../load-settings.ts'
import { megabytesOf } from '../process-readings.ts'
import { saturate, type Saturation, saturationOf } from '../saturate.ts'
import { checkCounts } from '../saturation-bench.ts'
import type { Timing } from '../window.ts'
import { CometbftLoad } from './cometbft-load.ts'
import { buildCometbft, withCometbft } from './cometbft-network.ts'
import { defaultTuning, fastTuning, noGossipTuning, type Tuning } from './cometbft-settings.ts'
import { inOrderOf, missOf, OUR_SIDE, ratioMinOf, rowsOfPair, type Side } from './pair.ts'

/** V8 compiles for about ten seconds of load. */
const TIMING: Timing = { warmUpMs: 10_000, windowMs: 15_000 }
/** Where other processes took more of the machine, a ratio says more about them than about us. */
const OTHERS_SHARE_MAX = 0.1
/** Where less of the machine was busy, a side waited for something else than a processor. */
const BUSY_SHARE_MIN = 0.85

/** What each side does for a transaction, so that nobody reads more into the ratio. */
const WORK = {
  'shardnet checks': 'the ed25519 signature of each transaction, in all four; BLS certificates',
  'CometBFT checks': 'no signature of a transaction; the ed25519 signature of each vote',
  'shardnet signs': 'votes with BLS, batches with ed25519; its clients sign before the window',
  'CometBFT signs': 'proposals and votes with ed25519; its clients sign nothing',
  'shardnet executes': 'a transfer: balances, nonce and a Merkle root of the state',
  'CometBFT executes': 'kvstore: one key is set, in memory; the state has no Merkle root',
  'shardnet indexes': 'the last 131,072 transactions in memory, when a client asks for one',
  'CometBFT indexes': 'with its defaults every transaction on disk; tuned, none',
  'shardnet syncs': 'each batch before it is acknowledged, and each vote before it is sent',
  'CometBFT syncs': 'its own proposals and votes before they are sent, and each block; no mempool',
  'shardnet encrypts': 'links between validators (Noise); not those of clients',
  'CometBFT encrypts': 'links between validators (SecretConnection); not those of clients',
}

/** One pair: four validators of CometBFT in each tuning, and four of ours, one after the other. */
export async function measurePeers(context: BenchContext): Promise<Figures> {
  const { signal, turn, say, note } = context
  mustBeLinux()
  const timing = { ...TIMING, ...context.choices }
  note('file system', (await benchHome()).fileSystem)
  const program = await buildCometbft(signal)
  const { warmUpMs, windowMs } = timing
  const times = `${warmUpMs / 1_000} s of warm-up, a window of ${windowMs / 1_000} s`
  note('peers', `four validators on loopback, transactions of ${TRANSFER_BYTES} bytes, ${times}`)
  const sides: Side[] = []
  for (const tuning of inOrderOf(turn, [noGossipTuning, fastTuning, defaultTuning, null])) {
    const side = tuning?.name ?? OUR_SIDE
    say(`peers: ${side}`)
    const saturation = await (tuning === null
      ? measureOurs(context, timing)
      : measureCometbft(context, timing, program, tuning))
    sides.push({ side, saturation })
    say(`peers: ${side} commits ${Math.round(saturation.committedPerSecond)}/s`)
    if (saturation.processorShare + saturation.othersShare < BUSY_SHARE_MIN)
      note(`pair ${turn}, ${side}`, 'left processors idle: timers, queues or disks were its limit')
    if (saturation.othersShare > OTHERS_SHARE_MAX)
      context.object(`pair ${turn}: other processes disturbed ${side}; see the column "others"`)
  }
  for (const [name, value] of Object.entries(WORK)) note(name, value)
  const rows = rowsOfPair(turn, sides, ratioMinOf(readFileSync('/proc/cpuinfo', 'latin1')))
  context.tables.peers.push(...rows)
  for (const row of rows) if (row.isMet === false) context.miss(missOf(row))
  return figuresOf(sides)
}

async function measureOurs(context: BenchContext, timing: Timing): Promise<Saturation> {
  const run = await saturate(context, usualShape, timing)
  checkCounts(context, run)
  context.note(
    `pair ${context.turn}, ${OUR_SIDE}'s load`,
    `${run.inFlightMax} in flight; ${run.accounts} accounts`,
  )
  context.note('signature kernel', liveKernelsOf(run.after))
  return run.saturation
}

/** The kernels that the validators themselves report as live. */
function liveKernelsOf(scrapes: readonly Scrape[]): string {
  const isLive = (kernel: string): boolean =>
    scrapes.some((each) => each.total('shardnet_signatures_kernel_live', { kernel }) > 0)
  return ['native', 'webassembly'].filter(isLive).join(' and ') || 'unknown'
}

function measureCometbft(
  { signal, note }: BenchContext,
  timing: Timing,
  program: string,
  tuning: Tuning,
): Promise<Saturation> {
  const { name, settings, inFlightMax } = tuning
  return withCometbft({ program, settings, signal }, async (network, untilEnd) => {
    const values = Object.entries(settings).map(([key, value]) => `${key}=${value}`)
    note(name, `${network.version}; ${inFlightMax} in flight; ${values.join(' ')}`)
    const load = new CometbftLoad(network, tuning, untilEnd)
    const moments = await load.run(timing.warmUpMs + timing.windowMs)
    return saturationOf(moments, timing, megabytesOf(network.pids).mean)
  })
}

function figuresOf(sides: readonly Side[]): Figures {
  const of = (name: string): Saturation =>
    must(
      sides.find(({ side }) => side === name),
      'every side was measured',
    ).saturation
  const ours = of(OUR_SIDE)
  const ratioTo = ({ name }: Tuning) => ours.committedPerSecond / of(name).committedPerSecond
  return {
    peersCommittedPerSecond: ours.committedPerSecond,
    peersCpuMicrosecondsPerTransaction: ours.cpuMicroseconds,
    cometbftCommittedPerSecond: of(defaultTuning.name).committedPerSecond,
    ratioToCometbft: ratioTo(defaultTuning),
    ratioToTunedCometbft: ratioTo(fastTuning),
    ratioToCometbftWithoutGossip: ratioTo(noGossipTuning),
  }
}
