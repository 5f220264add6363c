/**
 * The bench `peers` compares the peak throughput of four validators with that of CometBFT in three
 * tunings (`cometbft-settings.ts`). The systems run one after the other on the same machine, under
 * a closed loop of transactions of the same size, and every second round reverses the order. They
 * do different work for a transaction, so the result says what each checks, signs, executes and
 * syncs. Two systems get no ratio if a load generator limited either (`round.ts`).
 *
 * The folder also starts other chains for other benches and for tests. `cometbft-network.ts` runs
 * CometBFT, `cometbft-open-load.ts` is its load in the bench `light`, and `evm-node.ts` and
 * `token-peers.ts` run anvil and geth. `tools.ts` gets the pinned programs.
 */

import { saturateCometbft } from '@shardnet/load-generator/bench'
import { reverseOnEvenRound } from '@shardnet/load-generator/report'
import type { Scrape } from '@shardnet/node/metrics'
import { benchHome, mustBeLinux, VALIDATORS } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { benchCriteria, TRANSFER_BYTES } from '../load-settings.ts'
import { meanPssMegabytes } from '../process-readings.ts'
import { saturate, saturationOf } from '../saturate.ts'
import { checkCounts } from '../saturation-bench.ts'
import {
  OTHERS_SHARE_MAX,
  type Sample,
  type Saturation,
  takeSample,
  type Timing,
} from '../window.ts'
import { buildCometbft, withCometbft } from './cometbft-network.ts'
import {
  defaultTuning,
  fastTuning,
  noGossipTuning,
  settingsText,
  type Tuning,
} from './cometbft-settings.ts'
import { isGeneratorLimited, OUR_SYSTEM, rowsOfRound } from './round.ts'

/** V8 compiles for about ten seconds of load. */
const TIMING: Timing = { warmUpMs: 10_000, windowMs: 15_000 }
/** Where less of the machine was busy, a system waited for something else than a processor. */
const BUSY_SHARE_MIN = 0.85

/** What each system does for a transaction, so that nobody reads more into the ratio. */
const WORK = {
  'shardnet checks': 'the ed25519 signature of each transaction, in all four, and of each vote',
  'CometBFT checks': 'no signature of a transaction; the ed25519 signature of each vote',
  'shardnet signs': 'votes and batches with ed25519; its clients sign before the window',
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

/** One round: four validators of CometBFT in each tuning, and four of ours, one after the other. */
export async function measurePeers(context: BenchContext): Promise<Figures> {
  const { signal, repetition: round, log, note } = context
  mustBeLinux()
  const timing = { ...TIMING, ...context.options }
  note('file system', (await benchHome()).fileSystem)
  const program = await buildCometbft(signal)
  const { warmUpMs, windowMs } = timing
  const times = `${warmUpMs / 1_000} s of warm-up, a window of ${windowMs / 1_000} s`
  note('peers', `four validators on loopback, transactions of ${TRANSFER_BYTES} bytes, ${times}`)
  const systems = new Map<string, Saturation>()
  for (const tuning of reverseOnEvenRound(round, [
    noGossipTuning,
    fastTuning,
    defaultTuning,
    null,
  ])) {
    const system = tuning?.name ?? OUR_SYSTEM
    log(`peers: ${system}`)
    const saturation = await (tuning === null
      ? measureOurs(context, timing)
      : measureCometbft(context, timing, program, tuning))
    systems.set(system, saturation)
    log(`peers: ${system} commits ${Math.round(saturation.committedPerSecond)}/s`)
    if (saturation.processorShare + saturation.othersShare < BUSY_SHARE_MIN)
      note(
        `round ${round}, ${system}`,
        'left processors idle: timers, queues or disks were its limit',
      )
    if (isGeneratorLimited(saturation))
      context.warn(`round ${round}: its load generator limited ${system}, which gives no ratio`)
    if (saturation.othersShare > OTHERS_SHARE_MAX)
      context.warn(`round ${round}: other processes disturbed ${system}; see the column "others"`)
  }
  for (const [name, value] of Object.entries(WORK)) note(name, value)
  context.tables.peers.push(...rowsOfRound(round, systems))
  return {}
}

async function measureOurs(context: BenchContext, timing: Timing): Promise<Saturation> {
  const run = await saturate(context, timing)
  checkCounts(context, run)
  context.note(
    `round ${context.repetition}, ${OUR_SYSTEM}'s load`,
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

/** Measures the peak throughput of CometBFT in one tuning. */
export function measureCometbft(
  { signal, note, warn }: BenchContext,
  timing: Timing,
  program: string,
  tuning: Tuning,
): Promise<Saturation> {
  const { name, settings, inFlightMax } = tuning
  const plan = { program, validators: VALIDATORS, settings, signal }
  return withCometbft(plan, async (network, untilEnd) => {
    note('CometBFT', network.version)
    note(name, `${inFlightMax} in flight; ${settingsText(settings)}`)
    const samples: Sample[] = []
    const { chain } = await saturateCometbft(network.rpcAddresses, TRANSFER_BYTES, {
      inFlightMax,
      criteria: benchCriteria,
      signal: untilEnd,
      warmUpMs: timing.warmUpMs,
      forMsMax: timing.warmUpMs + timing.windowMs,
      drainMsMax: 0,
      onProgress: (progress) => samples.push(takeSample(network.pids, progress)),
    })
    untilEnd.throwIfAborted()
    for (const finding of chain?.agreement.findings ?? []) warn(`${name}: ${finding}`)
    return saturationOf(samples, timing, meanPssMegabytes(network.pids))
  })
}
