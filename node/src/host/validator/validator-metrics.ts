import { channel } from 'node:diagnostics_channel'
import type { Logger } from 'pino'
import type { NodeSetup } from '../../config/node-setup.ts'
import { chooseMetricsProfile } from '../metrics/profile.ts'
import type { Effect, Note } from '@shardnet/protocol/consensus'
import { chainsOfShard, type EvmOutput, readEvmHead } from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'
import {
  type BlockHeader,
  DECISION_NAMES,
  decisionNameOf,
  resultNameOf,
  seatName,
  isStopped,
} from '@shardnet/protocol/wire'
import type { CheckAnswer } from '../../runtime/batches/batch-checker.ts'
import type { AdmissionQueue } from '../../runtime/batches/admission-queue.ts'
import type { Execution } from '../../runtime/chain/block-executor.ts'
import type { OpenedChain } from '../chain/opened-chain.ts'
import { OutboxAges } from '../chain/outbox-ages.ts'
import { secondsSinceProposalArrived } from '../../runtime/consensus/arrival.ts'
import type { GroupSynced } from '../storage/write-ahead-log.ts'
import { readSeatAssignment } from '../membership/mover.ts'
import { selectMetricCatalogue, type NodeCatalogue } from '../metrics/catalogue.ts'
import { createMetrics, type Metrics } from '../metrics/create-metrics.ts'
import { MedianWindow } from '../metrics/median-window.ts'
import { type ProcessUse, trackProcessMetrics } from '../metrics/process-metrics.ts'
import { trackNetworkMetrics } from '../network/network-metrics.ts'
import type { Transport } from '../network/transport.ts'
import type { RuleLinkShaper } from '../network/rule-link-shaper.ts'
import { evmExecutionSeconds } from '../crypto/ledger-parameters.ts'
import { activeSignatureKernel } from '../crypto/kernel.ts'
import { processLanes } from '../crypto/lanes-switch.ts'
import type { SignatureChecks } from '../crypto/signature-pool.ts'
import { DISK_STATES, type DiskGuard } from '../snapshot/disk-guard.ts'

/**
 * The channel that tells the loader of a bundle that the start-up code has run (tools/programs).
 */
const EXECUTED = channel('shardnet:executed')

/** The parts of the process that are read at every scrape. */
interface WatchedProcess {
  readonly network: Transport
  readonly shaper: RuleLinkShaper
  readonly signatures: SignatureChecks
}

/** The parts of a shard host that are read at every scrape. */
export interface WatchedShard {
  readonly chain: OpenedChain
  readonly transactions: AdmissionQueue
  readonly disk: DiskGuard
  readonly isStandby: () => boolean
}

/** Hexadecimal digits of a root that a metric's number holds exactly: 48 bits. */
const FINGERPRINT_DIGITS = 12
const HEADER_AGES = 33

/** Records a validator's events and state in its Prometheus metrics. */
export class ValidatorMetrics {
  readonly metrics: Metrics<NodeCatalogue>
  readonly #switchProbe: (isOn: boolean) => void
  readonly #id: string
  #self: number
  #movedAtMs: number | null = null
  readonly #headerAges = new MedianWindow(HEADER_AGES)
  #outboxAges: OutboxAges
  #watched: WatchedShard | null = null
  /** The waits of the watched admission queue that are counted already. */
  #waitedMs = { admission: 0, batching: 0 }

  constructor({ config, genesis }: NodeSetup, use: ProcessUse) {
    this.#id = seatName(config)
    this.#self = config.validator
    this.#outboxAges = new OutboxAges(genesis.shards)
    this.metrics = createMetrics(selectMetricCatalogue(genesis), {
      constantLabels: { shard: String(config.shard), validator: String(config.validator) },
    })
    this.metrics.setProfile(chooseMetricsProfile(config, genesis))
    this.#switchProbe = trackProcessMetrics(this.metrics, use)
    const kernel = activeSignatureKernel().name === 'webassembly' ? 'webassembly' : 'native'
    this.metrics.handles.signatureKernel.set(1, { kernel })
  }

  close(): void {
    this.#switchProbe(false)
  }

  /** Sets the shard host that scrapes read from now on. */
  watchShard(watched: WatchedShard): void {
    if (watched.transactions !== this.#watched?.transactions)
      this.#waitedMs = { admission: 0, batching: 0 }
    this.#watched = watched
    if (watched.chain.replica.parameters.configurations !== undefined) this.#onSeat(watched.chain)
    this.#reportCompared(watched.chain)
  }

  /** Relabels the metrics for a new seat, and resets the values of the former shard's state. */
  #onSeat({ seated: { config, genesis }, index }: OpenedChain): void {
    const { handles, relabel } = this.metrics
    relabel({ shard: String(config.shard), validator: String(config.validator), id: this.#id })
    this.metrics.setProfile(chooseMetricsProfile(config, genesis))
    this.#self = config.validator
    this.#outboxAges = new OutboxAges(genesis.shards)
    const { comparedHeight, comparedFingerprint, supply, escrowAmount } = handles
    for (const gauge of [comparedHeight, comparedFingerprint, supply, escrowAmount]) gauge.set(0)
    for (const counter of [handles.sentAmount, handles.receivedAmount]) counter.reset()
    if (index.moved !== null) this.#movedAtMs ??= performance.now()
    else if (this.#movedAtMs !== null) {
      handles.moves.inc()
      handles.moveSeconds.set((performance.now() - this.#movedAtMs) / 1000)
      this.#movedAtMs = null
    }
  }

  watch({ network, shaper, signatures }: WatchedProcess): void {
    const { handles } = this.metrics
    trackNetworkMetrics(network, shaper, this.metrics)
    this.metrics.onScrape(() => {
      const watched = this.#watched
      if (watched === null) return
      const { chain, transactions } = watched
      const { replica, ledger } = chain
      handles.accounts.set(ledger.accountCount)
      const escrows = ledger.escrowSummary()
      handles.escrows.set(escrows.count)
      handles.escrowAge.set(escrows.oldestAgeMs / 1000)
      handles.signatureCpuSeconds.total(signatures.cpuSeconds)
      handles.signatureVectorDisabled.set(processLanes.defect === null ? 0 : 1)
      handles.headerAge.set(this.#headerAges.median)
      handles.pendingTransactions.set(transactions.pending)
      this.#readWaits(transactions)
      handles.view.set(replica.view)
      handles.height.set(replica.tip.height)
      handles.executedHeight.set(ledger.height)
      handles.batchesWaiting.set(transactions.batchesWaiting)
      handles.epoch.set(replica.parameters.epoch)
      handles.epochStartHeight.set(replica.parameters.base.height)
      handles.voting.set(replica.canVote && chain.index.moved === null ? 1 : 0)
      handles.configuration.set(readSeatAssignment(chain).configuration)
      handles.newestConfiguration.set(replica.parameters.configurations?.newest ?? 0)
      const isWaiting = (ledger.drawProgress()?.kind ?? 'waiting') === 'waiting'
      handles.reconfiguring.set(isWaiting || isStopped(ledger.roots.drain) ? 0 : 1)
      handles.drainRound.set(ledger.roots.drain?.round ?? 0)
      handles.drainAttempt.set(ledger.roots.drain?.attempt ?? 0)
      handles.standby.set(watched.isStandby() ? 1 : 0)
      this.#readDisk(watched)
      this.#readChains(chain)
      this.#readOutboxes(chain)
    })
  }

  #readWaits(transactions: AdmissionQueue): void {
    for (const step of ['admission', 'batching'] as const) {
      const waitedMs = transactions.waitedMs(step)
      this.metrics.handles.waitSeconds.add((waitedMs - this.#waitedMs[step]) / 1000, { step })
      this.#waitedMs[step] = waitedMs
    }
  }

  #readOutboxes({ ledger }: OpenedChain): void {
    const { handles } = this.metrics
    const { shard, shards } = ledger.parameters
    const now = { height: ledger.height, ms: performance.now() }
    const others = Array.from({ length: shards }, (_, other) => other).filter(
      (other) => other !== shard,
    )
    const ages = others.map((other) =>
      this.#outboxAges.ageOf(other, now, ledger.acknowledgedOf(other)),
    )
    handles.outboxInFlight.set(
      others.reduce((sum, other) => sum + ledger.unacknowledgedOf(other), 0),
    )
    handles.outboxLagHeights.set(Math.max(0, ...ages.map(({ height }) => height)))
    handles.outboxLagSeconds.set(Math.max(0, ...ages.map(({ ms }) => ms)) / 1000)
  }

  #readChains({ ledger }: OpenedChain): void {
    const { evm, shard, shards } = ledger.parameters
    if (evm === undefined) return
    const { evmHeight, evmCells, evmCellsLimit } = this.metrics.handles
    // A validator that has moved holds other chains.
    for (const gauge of [evmHeight, evmCells, evmCellsLimit]) gauge.reset()
    for (const chain of chainsOfShard(shard, shards, evm.parameters.chains)) {
      const head = readEvmHead(chain, ledger.readCell)
      if (head === null) continue
      const labels = { chain: String(chain) }
      evmHeight.set(head.number, labels)
      evmCells.set(head.cellCount, labels)
      evmCellsLimit.set(evm.parameters.cellsMax, labels)
    }
  }

  #readDisk({ chain: { log, index, snapshots }, disk }: WatchedShard): void {
    const { handles } = this.metrics
    handles.logUsed.set(log.bytesUsed)
    handles.logBudget.set(log.bytesUsed + disk.ampleBytes)
    handles.logPressure.set(DISK_STATES.indexOf(disk.state))
    handles.snapshotBytes.set(snapshots.retention.files.at(-1)?.bytes ?? 0)
    handles.logParts.set(index.parts.length)
    handles.logFirstHeight.set(index.first.height)
  }

  onSync({ bytes, syncMs }: GroupSynced): void {
    const { handles } = this.metrics
    handles.fsyncs.inc()
    handles.fsyncSeconds.observe(syncMs / 1000)
    handles.logWritten.add(bytes)
  }

  onStep(seconds: number): void {
    this.metrics.handles.stepSeconds.observe(seconds)
  }

  onRoutedBundleRefused(code: string, logger: Logger): void {
    const message = 'foreignImport'
    logger.debug({ from: -1, message, code }, 'message refused')
    this.metrics.handles.refusedMessages.inc({ message })
  }

  onMalformed(): void {
    this.metrics.handles.refusedMessages.inc({ message: 'undecodable' })
  }

  onNote(note: Note, logger: Logger): void {
    const { handles } = this.metrics
    switch (note.kind) {
      case 'sleep':
        return this.#switchProbe(!note.isAsleep)
      case 'enteredView':
        this.#switchProbe(true)
        return handles.viewsEntered.inc({ reason: note.reason })
      case 'skipped':
        logger.info({ view: note.view, proposer: note.proposer }, 'view skipped')
        return handles.skips.inc({ proposer: note.proposer === this.#self ? 'self' : 'other' })
      case 'refused':
        logger.debug({ from: note.from, message: note.message, code: note.code }, 'message refused')
        return handles.refusedMessages.inc({ message: note.message })
      case 'coded':
        return handles.batchesCoded.inc({ outcome: note.outcome })
      case 'packedParcels':
        return this.onPacked(note.count)
      case 'evidence':
        logger.warn({ validator: note.validator, view: note.view }, 'evidence of misbehaviour')
        return handles.evidence.inc()
      case 'signedElsewhere':
        return logger.error(
          'a signature of this validator is missing in its log (is the folder an old copy, or the key in use elsewhere?): it votes no more in this epoch',
        )
      case 'logConfirmed':
        return logger.debug('log confirmed')
      case 'vote':
        return handles.votes.inc({ vote: note.vote })
    }
  }

  onPrepared({ proposer, timeMs }: BlockHeader, hash: Hash): void {
    const seconds = this.#onCertificate(hash, 'prepare')
    if (proposer !== this.#self) this.#headerAges.add((Date.now() - timeMs) / 1000)
    else if (seconds !== null) this.metrics.handles.ownPrepareSeconds.observe(seconds)
  }

  onCommitted({ proposal, hash }: Extract<Effect, { kind: 'commit' }>): void {
    this.#onCertificate(hash, 'commit')
    if (proposal.header.proposer !== this.#self) return
    const isEmpty = proposal.body.batches.length === 0 && proposal.body.imports.length === 0
    this.metrics.handles.proposals.inc({ content: isEmpty ? 'empty' : 'full' })
  }

  /** Counts the check of another member's batch or parcel. */
  onChecked({ input: { kind, verdict }, signatures }: CheckAnswer): void {
    if (verdict === 'unchecked') return
    if (kind === 'batchChecked') this.metrics.handles.batchesReceived.inc({ verdict })
    this.onSignatures(signatures, verdict === 'badSignature' ? 1 : 0)
  }

  onPacked(count: number): void {
    const { handles } = this.metrics
    handles.batchesMade.inc()
    handles.batchTransactions.observe(count)
  }

  onOwnBatchOrdered(ageMs: number): void {
    this.metrics.handles.batchOrderSeconds.observe(ageMs / 1000)
  }

  onBundle(): void {
    this.metrics.handles.bundles.inc()
  }

  onSignaturesAnswered(seconds: number): void {
    this.metrics.handles.signatureCheckSeconds.observe(seconds)
  }

  onExecuted({ executed, imports, seconds, secondsSinceCommit }: Execution): void {
    const { handles } = this.metrics
    this.#afterBlock(executed)
    EXECUTED.publish(null)
    handles.executeSeconds.observe(seconds)
    if (executed.evm !== undefined) this.#onEvmPass(executed.evm)
    for (const [code, count] of executed.resultCounts.entries()) {
      if (count === 0) continue
      handles.results.add(count, { result: resultNameOf(code) })
      handles.waitSeconds.add(count * secondsSinceCommit, { step: 'execution' })
    }
    const decided = executed.event.decisions.map(({ code }) => decisionNameOf(code))
    for (const decision of DECISION_NAMES) {
      const count = decided.filter((name) => name === decision).length
      if (count > 0) handles.decisions.add(count, { decision })
    }
    handles.imports.add(imports.length)
    for (const { count } of executed.event.credits) handles.importedMessages.add(count)
  }

  #onEvmPass(output: EvmOutput): void {
    if (output.results.length + output.delivered === 0) return
    const { handles } = this.metrics
    handles.evmPassSeconds.observe(evmExecutionSeconds(output))
    handles.evmWork.add(output.work)
    handles.evmDeliveries.add(output.delivered)
    for (const { gasUsed } of output.blocks) handles.evmGasUsed.add(gasUsed)
    if (output.panickedAt !== null) handles.evmPanics.inc()
  }

  /** Records the seconds since the block's proposal, and returns them; null if unknown. */
  #onCertificate(hash: Hash, certificate: 'prepare' | 'commit'): number | null {
    if (this.#watched === null) return null
    const seconds = secondsSinceProposalArrived(
      this.#watched.chain.replica,
      hash,
      performance.now(),
    )
    if (seconds !== null) this.metrics.handles.certificateSeconds.observe(seconds, { certificate })
    return seconds
  }

  /**
   * Records the state right after a block: the outboxes' sequence numbers and, at compared heights,
   * the fingerprint and the supply.
   */
  #afterBlock({ height }: Execution['executed']): void {
    const chain = this.#watched?.chain
    if (chain === undefined) return
    const now = { height, ms: performance.now() }
    for (const [other, pair] of (chain.ledger.pairsAt(height) ?? []).entries())
      if (pair !== null) this.#outboxAges.note(other, now, pair.outSequence)
    if (chain.roots.compared?.height === height) this.#reportCompared(chain)
  }

  /**
   * Sets the metrics by which validators are compared: height, state fingerprint, supply and its
   * parts. After a restart the amounts are those of the checkpoint, whose supply is the same.
   */
  #reportCompared({ ledger, roots: { compared } }: OpenedChain): void {
    if (compared === null) return
    const { height, roots } = compared
    const { handles } = this.metrics
    const { balances, escrows, totalOut, totalIn } = ledger.supplyParts()
    const sent = totalOut.reduce((sum, amount) => sum + amount, 0n)
    const received = totalIn.reduce((sum, amount) => sum + amount, 0n)
    handles.comparedHeight.set(height)
    handles.comparedFingerprint.set(Number.parseInt(roots.state.slice(0, FINGERPRINT_DIGITS), 16))
    handles.supply.set(Number(BigInt.asUintN(53, balances + escrows + sent - received)))
    handles.escrowAmount.set(Number(escrows))
    handles.sentAmount.total(Number(sent))
    handles.receivedAmount.total(Number(received))
  }

  onSignatures(checked: number, invalid: number): void {
    if (checked === 0) return
    const { handles } = this.metrics
    handles.signatureBatch.observe(checked)
    handles.signaturesChecked.add(checked - invalid, { verdict: 'valid' })
    handles.signaturesChecked.add(invalid, { verdict: 'invalid' })
  }
}
