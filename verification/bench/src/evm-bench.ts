import { measureEvmSigning } from '@shardnet/load-generator/bench'
import { runChainLoad } from '@shardnet/load-generator/chain'
import { mustBeLinux } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria } from './load-settings.ts'
import { EvmNode } from './peers/evm-node.ts'
import { saturationOf } from './saturate.ts'
import { type Sample, takeSample, type Timing } from './window.ts'

const RATE = 1_000
const KEPT_SHARE_MIN = 0.9
const TIMING: Timing = { warmUpMs: 10_000, windowMs: 20_000 }
/** Blocks stay less than half full, so the base fee does not rise. */
const GETH = '--dev.period 1 --dev.gaslimit 100000000 --miner.gaslimit 100000000'

/** The load generator's CPU time for a transfer on geth, with its signature and its receipt. */
export async function measureEvm(context: BenchContext): Promise<Figures> {
  const { signal, note, warn, log } = context
  mustBeLinux()
  const timing = { ...TIMING, ...context.options }
  const signing = await measureEvmSigning()
  using geth = await EvmNode.start('geth', GETH, signal)
  note('evm', `${RATE} transfers/s on ${await geth.call('web3_clientVersion')}, ${signing.signer}`)
  const samples: Sample[] = []
  const { counts, generator } = await runChainLoad({
    ...{ spec: { kind: 'evm' }, seed: 1, search: null, criteria: benchCriteria, signal, say: log },
    inputs: { endpoints: [geth.url], funder: (await geth.newFunder()).key },
    arrivals: {
      process: 'poisson',
      schedule: [{ rate: RATE, forMs: timing.warmUpMs + timing.windowMs }],
    },
    onProgress: (progress) => samples.push(takeSample([], progress)),
  })
  signal.throwIfAborted()
  for (const reason of generator.reasons) warn(reason)
  if (counts.committed < counts.sent) warn(`${counts.sent - counts.committed} did not commit`)
  const cost = saturationOf(samples, timing, 0)
  if (cost.committedPerSecond < KEPT_SHARE_MIN * RATE)
    warn('geth fell behind, so the CPU time includes transfers that had not committed yet')
  return {
    evmSignedPerSecond: signing.perSecond,
    evmCommittedPerSecond: cost.committedPerSecond,
    evmCpuMicrosecondsPerTransaction: cost.loadCpuMicroseconds,
  }
}
