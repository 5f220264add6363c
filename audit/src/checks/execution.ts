/**
 * Checks that the committee signed the results that follow from the ledger's rules. It executes the
 * ordered blocks in the audit's replay, and their headers must name the state, outbox and result
 * roots, the drain and the next configuration that the replay has at the header's executed height.
 * A log must start an epoch with the replay's counts of messages, and no account may use a nonce
 * twice. The findings of the replay's own checks of deals and Ethereum chains are collected here,
 * and Ethereum blocks are offered to `../replay/evm-sample.ts` for a second execution.
 */
import type { Roots } from '@shardnet/protocol/wire'
import type { EvmSample } from '../replay/evm-sample.ts'
import type { FindingLog } from '../findings/finding-log.ts'
import type { KeptEpoch } from './history.ts'
import type { OrderedBlock } from './ordering.ts'
import type { RecordReader } from '../read/record-reader.ts'
import type { ReplayedEvmBlock } from '../replay/evm.ts'
import { MESSAGE_BYTES } from '../formats/message.ts'
import type { Replay, ReplayBlock } from '../replay/replay.ts'
import type { FindingCode } from '../findings/report.ts'
import {
  describeDrain,
  describeNextConfiguration,
  describeDrainRound,
} from '../formats/system-cells.ts'

/** The result of replaying one shard's chain. */
export interface Execution {
  readonly roots: Roots
  /**
   * The greatest height whose state roots a block header named and the audit's replay confirmed.
   */
  readonly confirmedTo: number
}

/**
 * Replays the epochs' blocks from the replay's present state on, and compares its state roots with
 * those in the headers.
 */
export async function executeEpochs(
  replay: Replay,
  epochs: readonly KeptEpoch[],
  tools: ExecutionTools,
): Promise<Execution> {
  const named = collectNamedRoots(epochs)
  const comparison = new RootComparison(replay, tools.findings)
  comparison.compare(named.get(replay.height), replay.roots())
  const work = epochs
    .flatMap(({ ordered }) => ordered)
    .reduce((sum, one) => sum + estimateWork(one), 0)
  let done = 0
  for (const epoch of epochs) {
    checkStarts(epoch, replay, tools.findings)
    for (const block of epoch.ordered) {
      const { evmBlocks } = replay.execute(loadReplayBlock(block, tools.reader))
      done += estimateWork(block)
      for (const made of evmBlocks) await checkEvmBlock(made, replay, done / work, tools)
      const namers = named.get(replay.height)
      // Roots that nobody names need not be computed.
      if (namers !== undefined) comparison.compare(namers, replay.roots())
    }
    // Each epoch has files of its own, and there may be thousands.
    tools.reader.close()
  }
  const broken = replay.accounts.firstBrokenWindow()
  if (broken !== null) {
    const { shard } = replay.rules
    const message = `account ${broken.address.toString('hex')}: its ${broken.noncesUsed} transactions do not match its nonce window at ${broken.nonceBase}`
    tools.findings.add({ code: 'executedTwice', shard, message })
  }
  for (const message of replay.deals.problems())
    tools.findings.add({ code: 'dealBroken', shard: replay.rules.shard, message })
  for (const problem of replay.evm.problems) tools.findings.add(problem)
  for (const name of ['callsSent', 'callsDelivered', 'callsFailed', 'callsRetried'] as const)
    tools.findings.checked[name] += replay.evm.calls[name]
  return { roots: replay.roots(), confirmedTo: comparison.confirmedTo }
}

/** A rough measure of the time that a block takes: its transactions, and one for itself. */
function estimateWork({ batches }: OrderedBlock): number {
  return batches.reduce((sum, { rows }) => sum + (rows?.length ?? 0) / 2, 1)
}

async function checkEvmBlock(
  block: ReplayedEvmBlock,
  { rules: { shard }, height }: Replay,
  progress: number,
  { findings, evmSample }: ExecutionTools,
): Promise<void> {
  findings.checked.evmBlocks += 1
  const opinion = await evmSample.offer(block, progress)
  if (opinion === null || opinion.kind === 'outOfTime') return
  findings.checked.evmBlocksExecutedAgain += 1
  if (opinion.kind === 'different')
    findings.add({ code: 'evmBlockWrong', shard, height, message: opinion.difference })
}

/**
 * Compares the message counts that each validator logged at an epoch's start with the replay's. No
 * certificate covers them.
 */
function checkStarts({ epoch, parts }: KeptEpoch, replay: Replay, findings: FindingLog): void {
  const { channels, rules } = replay
  const describe = (taken: readonly number[], acknowledged: readonly number[]) =>
    `[${taken.join(', ')}] taken and [${acknowledged.join(', ')}] acknowledged`
  const own = describe(
    channels.map((one) => one.taken),
    channels.map((one) => one.acknowledged),
  )
  for (const { validator, id, start } of parts) {
    const logged = start === null ? own : describe(start.inNext, start.acknowledged)
    if (logged === own) continue
    const message = `epoch ${epoch} starts with messages ${logged}, but the replay has ${own}`
    findings.add({ code: 'epochStartWrong', shard: rules.shard, validator, id, message })
  }
}

/** Reads a block's imports and batches from the folders in which they were found. */
function loadReplayBlock(
  { block, imports, batches }: OrderedBlock,
  reader: RecordReader,
): ReplayBlock {
  return {
    height: block.header.height,
    hasMark: block.body.mark !== undefined,
    header: block.header,
    draw: block.body.draw,
    next: block.body.proof?.header.executed.roots.next,
    imports: imports.map(({ header, pair, place, first, count, bytesBehindMessages }) => {
      const record = reader.read(place)
      const end = record.length - bytesBehindMessages
      const messages = record.subarray(end - count * MESSAGE_BYTES, end)
      return { source: header.shard, acknowledged: pair.inNext, first, messages }
    }),
    batches: batches.map(({ digest, place, rows }) => ({
      digest,
      body: rows === null ? Buffer.alloc(0) : reader.read(place),
      rows,
    })),
  }
}

/** The tools that the replays of all shards share. */
interface ExecutionTools {
  readonly reader: RecordReader
  readonly findings: FindingLog
  readonly evmSample: EvmSample
}

/**
 * The state roots that a block header names for an executed height, with that header's own height.
 */
interface NamedRoots {
  readonly height: number
  readonly roots: Roots
}

function collectNamedRoots(epochs: readonly KeptEpoch[]): Map<number, NamedRoots[]> {
  const named = new Map<number, NamedRoots[]>()
  for (const { header } of epochs.flatMap(({ chain }) => chain.blocks)) {
    const { height, roots } = header.executed
    const namers = named.getOrInsertComputed(height, () => [])
    namers.push({ height: header.height, roots })
  }
  return named
}

class RootComparison {
  readonly #replay: Replay
  readonly #findings: FindingLog
  confirmedTo = 0
  /**
   * The counts of transaction results at the latest comparison of state roots; null if that found a
   * difference.
   */
  #agreed: Replay['results'] | null = null

  constructor(replay: Replay, findings: FindingLog) {
    this.#replay = replay
    this.#findings = findings
  }

  compare(namers: readonly NamedRoots[] | undefined, own: Roots): void {
    for (const { height, roots } of namers ?? []) {
      this.#findings.checked.rootsCompared += 1
      const isState = this.#checkEqual('stateRootWrong', height, roots.state, own.state)
      const isOutbox = this.#checkEqual('outboxRootWrong', height, roots.outbox, own.outbox)
      const isResult = this.#checkEqual('resultRootWrong', height, roots.result, own.result)
      const drains = [describeDrain(roots.drain), describeDrain(own.drain)] as const
      const isDrawn = this.#checkEqual(
        'randomnessWrong',
        height,
        describeNextConfiguration(roots),
        describeNextConfiguration(own),
      )
      const isSame =
        this.#checkEqual('drainWrong', height, ...drains) &&
        isState &&
        isOutbox &&
        isResult &&
        isDrawn
      if (isSame) this.confirmedTo = Math.max(this.confirmedTo, this.#replay.height)
      if (!isState && !isResult) this.#checkStopped(height)
      this.#agreed = isSame ? { ...this.#replay.results } : null
      if (!isResult && roots.result === this.#replay.resultRootWithoutNonces()) {
        const { shard } = this.#replay.rules
        const message = `height ${this.#replay.height} executed transactions whose nonces were used before`
        this.#findings.add({ code: 'executedTwice', shard, height, message })
      }
    }
  }

  /**
   * Reports that a transaction had an effect in a shard that is stopped for a drain. It applies
   * when the roots differ and all of the replay's new results are STOPPED.
   */
  #checkStopped(height: number): void {
    const { results, rules, drain } = this.#replay
    const before: Readonly<Record<string, number>> = this.#agreed ?? results
    const added = Object.entries(results).filter(([name, count]) => count !== before[name])
    if (added.map(([name]) => name).join() !== 'STOPPED') return
    const message = `a transaction had an effect by height ${this.#replay.height}, in a shard that is ${describeDrainRound(drain.current)}`
    this.#findings.add({ code: 'executedWhileStopped', shard: rules.shard, height, message })
  }

  #checkEqual(code: FindingCode, height: number, named: string, own: string): boolean {
    if (named === own) return true
    const { shard } = this.#replay.rules
    const message =
      `the header has ${named} for executed height ${this.#replay.height}, but the replay ` +
      `has ${own}`
    this.#findings.add({ code, shard, height, message })
    return false
  }
}
