/**
 * This folder has most of the rules that need the records of more than one folder, or a replay, and
 * the signature checks of transactions. `../audit.ts`, `../audit-generation.ts` and
 * `../audit-shard.ts` apply them.
 *
 * This file checks that a shard has one history. At most one block ends an epoch, and the next
 * epoch's end names it, also where the blocks between them are pruned. An end names the next
 * epoch's configuration, which is its own or the one after it, and a block imports no bundle whose
 * configuration differs from its own by more than one. For the epochs that the logs have kept, this
 * file then finds the committed chain and applies `block-rules.ts`, `ordering.ts`, `allowances.ts`,
 * `own-signatures.ts`, `own-height.ts` and the vote rules.
 *
 * `configuration-check.ts` proves the committees before the logs are read, and `signature-check.ts`
 * verifies transactions while they are. `execution.ts` compares the replay with the headers, and
 * `cross-shard.ts` compares the imports with their sources. For a successor, `drain-outcome.ts` or
 * `origin.ts` find the state that its predecessor left, and `cut-check.ts` compares the successor
 * with that. `common-end.ts` prepares copies of running validators. `shard-end.ts` reduces a shard
 * to what `../join` needs, and `gaps.ts` finds gaps in a generation.
 */
import type { Hash } from '@shardnet/protocol/primitives'
import { blockHashOf, nextConfigurationNumber } from '@shardnet/protocol/wire'
import { checkAllowances } from './allowances.ts'
import { checkProposalRules } from './block-rules.ts'
import {
  findCommittedChain,
  listProvedEpochLinks,
  type Chain,
  type ChainStart,
} from '../read/chain.ts'
import type { EpochRecords } from '../read/epoch-records.ts'
import type { FindingLog } from '../findings/finding-log.ts'
import type { FolderFacts } from '../read/folder.ts'
import { checkVoteRules, type PartFacts } from '../read/log-part.ts'
import { resolveOrderedBatches, type OrderedBlock } from './ordering.ts'
import { verifyValidatorLogHeight } from './own-height.ts'
import { checkSignaturesLogged, findSigningFloor, type SigningFloor } from './own-signatures.ts'
import type { ShardRecords } from '../read/shard-records.ts'

/**
 * An epoch that at least one validator's log still holds. Everything but its execution has been
 * checked.
 */
export interface KeptEpoch {
  readonly epoch: number
  readonly chain: Chain
  /**
   * An epoch's committed blocks with their batches and imports, up to the first block with a
   * missing batch or bundle.
   */
  readonly ordered: readonly OrderedBlock[]
  /**
   * The validators' log parts for this epoch, each with the height up to which it holds the whole
   * chain, and with its signing floor.
   */
  readonly parts: readonly (PartFacts & { readonly height: number; readonly floor: SigningFloor })[]
}

/**
 * Checks a shard's epoch links, and the votes, forks and blocks of all kept epochs. Returns those
 * epochs in ascending order.
 */
export function checkShardHistory(
  shard: ShardRecords,
  folders: readonly FolderFacts[],
  genesisHash: Hash,
  findings: FindingLog,
): readonly KeptEpoch[] {
  checkLinks(shard, genesisHash, findings)
  checkConfigurations(shard, findings)
  const partsByEpoch = Map.groupBy(
    folders.flatMap(({ parts }) => parts),
    (part) => shard.at(part),
  )
  const growing = new Set(shard.isRunning ? folders.map((folder) => folder.parts.at(-1)) : [])
  return shard.epochs.flatMap((records) => {
    const { epoch, configuration } = records.rules
    const sink = records.findings
    // A start with a forged link is a finding against its holder. It must not pass for a fork.
    const parts = (partsByEpoch.get(records) ?? [])
      .filter((part) => !shard.isRunning || hasProvedStart(part, shard))
      .map((part) => ({ ...part, floor: findSigningFloor(part, records, growing.has(part)) }))
    const agreeing = selectAgreeingParts(parts)
    const [first] = agreeing
    if (first === undefined) return []
    for (const part of parts)
      checkVoteRules(part, records, resolveEpochBase(part, genesisHash), sink)
    checkSignaturesLogged(records, parts, sink)
    const { size, quorum } = records.rules
    const isVouched = first.start === null || agreeing.length > size - quorum
    const start = { logged: first.start, validator: isVouched ? undefined : first.validator }
    // A member that has left keeps nothing of its former shard.
    const isLeft = configuration < shard.seating.newest && parts.length < size
    const isPruned =
      shard.isRunning || isLeft || folders.some((folder) => hasDropped(folder, epoch))
    const chain = findCommittedChain(
      records,
      { base: resolveEpochBase(first, genesisHash), isPruned },
      findings,
    )
    checkProposalRules(records, chain, sink)
    checkAllowances(parts, records, chain)
    const ordered = resolveOrderedBatches(records, chain, start, sink)
    checkImportAges(ordered, findings)
    return {
      epoch,
      chain,
      ordered,
      parts: parts.map((part) => ({
        ...part,
        height: verifyValidatorLogHeight(part, chain, records, sink),
      })),
    }
  })
}

/**
 * Returns the consecutive epochs from `first` on that can be replayed in one go: it stops at the
 * first epoch whose blocks and bodies do not lead to the next.
 */
export function takeReplayableEpochs(
  epochs: readonly KeptEpoch[],
  first: number,
): readonly KeptEpoch[] {
  const run: KeptEpoch[] = []
  for (const next of epochs.filter(({ epoch }) => epoch >= first)) {
    const last = run.at(-1)
    if (next.epoch !== first + run.length) break
    if (last !== undefined && last.ordered.at(-1)?.block.hash !== next.chain.base.hash) break
    run.push(next)
  }
  return run
}

function hasProvedStart({ start }: PartFacts, shard: ShardRecords): boolean {
  if (start === null) return true
  const { header } = start.link
  const hash = blockHashOf(header)
  return listProvedEpochLinks(shard.at(header)).some((link) => blockHashOf(link.header) === hash)
}

/**
 * Returns the largest group of log parts that begin with the same message counts. No certificate
 * covers those counts.
 */
function selectAgreeingParts(parts: readonly PartFacts[]): readonly PartFacts[] {
  const groups = Map.groupBy(parts, ({ start }) => [start?.inNext, start?.acknowledged].join(' '))
  return [...groups.values()].toSorted((a, b) => b.length - a.length)[0] ?? []
}

function hasDropped({ parts }: FolderFacts, epoch: number): boolean {
  const next = parts.find((part) => part.epoch >= epoch)
  return next !== undefined && next.epoch > epoch
}

function resolveEpochBase({ start }: PartFacts, genesisHash: Hash): ChainStart['base'] {
  if (start === null) return { hash: genesisHash, view: 0, height: 0, timeMs: 0, drain: undefined }
  const { view, height, timeMs, executed } = start.link.header
  return { hash: blockHashOf(start.link.header), view, height, timeMs, drain: executed.roots.drain }
}

/**
 * Checks that each epoch has one end and that the next end names it, even if the blocks between
 * them are pruned.
 */
function checkLinks(shard: ShardRecords, genesisHash: Hash, findings: FindingLog): void {
  const ends = new Map([[-1, new Set([genesisHash])]])
  const note = (epoch: number, hash: Hash) =>
    ends.set(epoch, (ends.get(epoch) ?? new Set<Hash>()).add(hash))
  for (const records of shard.epochs) {
    const { epoch } = records.rules
    for (const hash of listCommittedEnds(records)) note(epoch, hash)
    for (const { header, mark } of listProvedEpochLinks(records)) {
      note(epoch, blockHashOf(header))
      note(epoch - 1, mark.previous)
    }
  }
  for (const [epoch, hashes] of ends) {
    if (hashes.size < 2) continue
    const message = `epoch ${epoch + 1} begins with ${hashes.size} blocks: ${[...hashes].toSorted().join(', ')}`
    const code = epoch < 0 ? 'genesisBlockWrong' : 'fork'
    findings.add({ code, shard: shard.rules.shard, message })
  }
}

/**
 * Checks that each epoch runs under one configuration: the proved one that the previous epoch end
 * names.
 */
function checkConfigurations(shard: ShardRecords, findings: FindingLog): void {
  const report = (message: string) =>
    findings.add({ code: 'configurationWrong', shard: shard.rules.shard, message })
  const numbers = new Map([[0, 0]])
  const note = (epoch: number, number: number) => {
    const known = numbers.get(epoch) ?? number
    if (known !== number) report(`epoch ${epoch} is under configurations ${known} and ${number}`)
    numbers.set(epoch, known)
  }
  for (const records of shard.epochs) {
    const { epoch, configuration } = records.rules
    if (records.votes.signed().some(Boolean)) note(epoch, configuration)
    for (const { header } of listProvedEpochLinks(records)) {
      const after = nextConfigurationNumber(header)
      const own = header.executed.roots.next?.randomness ?? shard.rules.networkId
      note(epoch + 1, after)
      if (after !== configuration && after !== configuration + 1)
        report(`epoch ${epoch} leads from configuration ${configuration} to ${after}`)
      if (own !== (shard.seating.randomnessOf(after) ?? own))
        report(`epoch ${epoch} ends with a configuration ${after} that shard 0 did not certify`)
    }
  }
}

/**
 * Reports each import whose configuration number is more than one away from that of the block that
 * orders it.
 */
function checkImportAges(ordered: readonly OrderedBlock[], findings: FindingLog): void {
  for (const { block, imports } of ordered) {
    const { shard, height, configuration } = block.header
    for (const { header } of imports) {
      if (Math.abs(header.configuration - configuration) <= 1) continue
      const message =
        `a block of configuration ${configuration} imports a bundle of ` +
        `configuration ${header.configuration}`
      findings.add({ code: 'configurationWrong', shard, height, message })
    }
  }
}

function listCommittedEnds({ votes, blocks }: EpochRecords): readonly Hash[] {
  return votes.certified('commit').flatMap(({ value }) => {
    const mark = blocks.get(value)?.body.mark
    if (mark === undefined || mark.kind === 'closing') return []
    return mark.kind === 'end' ? value : mark.end
  })
}
