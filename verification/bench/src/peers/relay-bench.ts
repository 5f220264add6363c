/**
 * The bench `relay` measures the agents that carry a program's connections in a cluster. It sends
 * small and large messages through two of them. Then it offers half of its highest rate to a tuned
 * CometBFT, once with direct links and once with peers and load behind four of them.
 *
 * CometBFT has half of the cores in all runs, and agents and load share the rest. At this rate it
 * keeps its cores busy, so agents on the same ones would show as a smaller machine, and not as a
 * longer path. Their CPU time is a figure of its own.
 */
import { reverseOnEvenRound } from '@shardnet/load-generator/report'
import { computeProgramPorts } from '@shardnet/operator/api'
import { must } from '@shardnet/protocol/primitives'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { cpus } from 'node:os'
import { BenchError } from '../bench-error.ts'
import { mustBeLinux } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import type { OpenLoad } from '../light/reading.ts'
import { cpuMicrosecondsOf, machineMicroseconds } from '../process-readings.ts'
import { OTHERS_SHARE_MAX } from '../window.ts'
import { buildCometbft, type CometbftPlan, withCometbft } from './cometbft-network.ts'
import { CometbftOpenLoad } from './cometbft-open-load.ts'
import { fastTuning } from './cometbft-settings.ts'
import { measureCometbft } from './peers-bench.ts'
import { createRelayTunnels, RELAY, relayHost } from './relay-network.ts'
import { splitCores } from './split-cores.ts'

const ROUND_TRIPS = 3_000
const STREAM_MEBIBYTES = 500

/** One round. Every second one runs CometBFT behind the relays first. */
export async function measureRelay(context: BenchContext): Promise<Figures> {
  const { signal, repetition, log } = context
  mustBeLinux()
  const built = await buildCometbft(signal)
  await using cleanUp = new AsyncDisposableStack()
  const program = `${cleanUp.use(splitCores()).onOthers} ${built}`
  const tunnels = createRelayTunnels()
  const relays = tunnels.map(({ validator }) =>
    cleanUp.adopt(fork(new URL('relay-process.ts', import.meta.url), [`${validator}`]), (child) => {
      child.kill()
    }),
  )
  const startup = AbortSignal.any([signal, AbortSignal.timeout(60_000)])
  await Promise.all(relays.map((child) => once(child, 'message', { signal: startup })))
  const readCpuSeconds = () => relays.map(({ pid = 0 }) => cpuMicrosecondsOf(pid) / 1e6)
  const ofBytes = await measureBytes(readCpuSeconds)
  const timing = { warmUpMs: 5_000, windowMs: 15_000, ...context.options }
  const { committedPerSecond: highest } = await measureCometbft(
    context,
    timing,
    program,
    fastTuning,
  )
  const plan = { program, validators: RELAY.validators, settings: fastTuning.settings, signal }
  for (const each of tunnels) cleanUp.defer(() => each.close())
  const ports = await Promise.all(tunnels.map((each) => each.forwardRpc()))
  const relayed = { hostOf: relayHost, rpcPorts: ports }
  const load = { rate: highest / 2, forMs: timing.warmUpMs + timing.windowMs, seed: repetition }
  const runs = new Map<boolean, Awaited<ReturnType<typeof offer>>>()
  for (const isRelayed of reverseOnEvenRound(repetition, [false, true])) {
    log(`relay: ${Math.round(load.rate)}/s ${isRelayed ? 'through the relays' : 'directly'}`)
    const run = await offer({ ...plan, ...(isRelayed && { relayed }) }, load, readCpuSeconds)
    if (run.othersShare > OTHERS_SHARE_MAX)
      context.warn(`round ${repetition}: other processes disturbed the latency of CometBFT`)
    runs.set(isRelayed, run)
  }
  const direct = must(runs.get(false), 'it ran')
  const through = must(runs.get(true), 'it ran')
  return {
    ...ofBytes,
    relayOfferedPerSecond: load.rate,
    relayDirectP50Ms: direct.p50Ms,
    relayRateRatio: through.committed / direct.committed,
    relayLatencyRatio: through.p50Ms / direct.p50Ms,
    relayCores: through.relayCores,
    relayValidatorCores: through.validatorCores,
  }
}

async function offer(plan: CometbftPlan, load: OpenLoad, readCpuSeconds: () => readonly number[]) {
  return withCometbft(plan, async (network, signal) => {
    const generator = await CometbftOpenLoad.open(network, signal)
    const readOfValidators = () => network.pids.map((pid) => cpuMicrosecondsOf(pid) / 1e6)
    const readOfOthers = () =>
      [...readCpuSeconds(), ...readOfValidators(), cpuMicrosecondsOf(process.pid) / 1e6].reduce(
        (rest, own) => rest - own,
        machineMicroseconds() / 1e6,
      )
    const before = {
      relays: readCpuSeconds(),
      validators: readOfValidators(),
      others: readOfOthers(),
    }
    const { committed, latency } = await generator.offer(load)
    if (latency === null) throw new BenchError('CometBFT committed nothing')
    const seconds = load.forMs / 1_000
    const relayCores = findMostSince(before.relays, readCpuSeconds()) / seconds
    const validatorCores = findMostSince(before.validators, readOfValidators()) / seconds
    const othersShare = (readOfOthers() - before.others) / seconds / cpus().length
    return { committed, p50Ms: latency.p50Ms, relayCores, validatorCores, othersShare }
  })
}

/** The largest gain among some processes. */
function findMostSince(before: readonly number[], now: readonly number[]): number {
  return Math.max(...now.map((seconds, index) => seconds - (before[index] ?? 0)))
}

/** Measures round trips and a stream from validator 0 to validator 1, which echoes single bytes. */
async function measureBytes(readCpuSeconds: () => readonly number[]): Promise<Figures> {
  const [port = 0] = computeProgramPorts(RELAY.program, 1).peers
  await using server = createServer({ noDelay: true }, (socket) =>
    socket.on('data', (bytes: Buffer) => bytes[0] === 1 && socket.write(bytes)),
  )
  await once(server.listen(port, relayHost(1)), 'listening')
  const measureMedianMs = async (host: string): Promise<number> => {
    const socket = connect(port, host).setNoDelay()
    const times: number[] = []
    while (times.length < ROUND_TRIPS) {
      const fromMs = performance.now()
      socket.write(Buffer.of(1))
      await once(socket, 'data')
      times.push(performance.now() - fromMs)
    }
    socket.end()
    return times.sort((a, b) => a - b)[ROUND_TRIPS / 2] ?? 0
  }
  const relayAddedMs = (await measureMedianMs(relayHost(0))) - (await measureMedianMs(relayHost(1)))
  const before = readCpuSeconds()
  const socket = connect(port, relayHost(0)).resume()
  const mebibyte = Buffer.alloc(2 ** 20)
  for (let sent = 0; sent < STREAM_MEBIBYTES; sent++)
    if (!socket.write(mebibyte)) await once(socket, 'drain')
  await once(socket.end(), 'close')
  const gigabits = (8 * STREAM_MEBIBYTES * mebibyte.length) / 1e9
  return { relayAddedMs, relayGigabits: gigabits / findMostSince(before, readCpuSeconds()) }
}
