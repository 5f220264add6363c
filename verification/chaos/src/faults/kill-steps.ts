import type { ValidatorStatus } from '@shardnet/operator/local'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import { StuckError } from '@shardnet/node/until'
import type { LocalTestnet } from '@shardnet/cli/testing'
import { selectorOf, type StepOutcome, type StepContext, victimOf } from './step.ts'
import { stateOfProcess } from '../testnet/process-state.ts'
import type { Step } from './schedule.ts'
import { type ProcessExit, commitGapAfter, type ShardSample, type CommitGap } from './commit-gap.ts'
import { newestBlock, untilInSync } from '../testnet/probes.ts'
import { faultStatus, putFault } from '../testnet/inject.ts'

/** A process ends within milliseconds of its signal, and recovery counts from there. */
const POLL_END_EVERY_MS = 5

export async function killOne(step: Step, { testnet }: StepContext): Promise<StepOutcome> {
  const seat = victimOf(step)
  const before = await testnet.validator(seat)
  await putFault(testnet, { action: 'kill', selector: selectorOf(seat) })
  const goneMs = await untilGone(testnet, [before])
  const inSyncMs = await recoveryOf(testnet, before, goneMs)
  return { victims: [seat], hasFired: true, seen: 'another process', inSyncMs }
}

export async function killProposer(
  { shard }: Step,
  { testnet }: StepContext,
): Promise<StepOutcome> {
  const before = await testnet.status()
  const put = await putFault(testnet, {
    action: 'kill',
    selector: { shards: [shard], role: 'Proposer' },
  })
  const targets = await testnet.until('a proposer that is hit', async () => {
    const { targets } = put.targets.length > 0 ? put : await faultStatus(testnet, put.id)
    return targets.length > 0 ? targets : null
  })
  const members = before.validators.filter((each) => each.shard === shard)
  const victim = members.find(({ name }) => targets.includes(name))
  if (victim === undefined) throw new StuckError(`no proposer of shard ${shard}`)
  const { validator } = victim
  const goneMs = await untilGone(testnet, [victim])
  const [{ turn, gapMs }, inSyncMs] = await Promise.all([
    gapAfter(testnet, shard, { atMs: goneMs, validator, size: members.length }),
    recoveryOf(testnet, victim, goneMs),
  ])
  return {
    victims: [{ shard, validator }],
    hasFired: true,
    seen: `another process, blocks past its turn in view ${turn}`,
    longestGapMs: gapMs,
    inSyncMs,
  }
}

export async function killAll(
  _step: Step | null,
  { testnet }: Pick<StepContext, 'testnet'>,
): Promise<StepOutcome> {
  const { validators } = await testnet.status()
  const shards = [...new Set(validators.map(({ shard }) => shard))]
  await putFault(testnet, { action: 'kill', selector: { all: true } })
  const goneMs = await untilGone(testnet, validators)
  const goneAtMs = Date.now()
  // Heights from before the kill are unknown, so the block's timestamp shows that it is newer.
  let left = shards
  await testnet.until(
    'every shard commits a block that was proposed after all were gone',
    async () => {
      const blocks = await Promise.all(left.map((shard) => newestBlock(testnet, shard)))
      left = left.filter((_, at) => (blocks[at]?.timeMs ?? 0) <= goneAtMs)
      return left.length === 0
    },
  )
  const firstCommitMs = performance.now() - goneMs
  for (const seat of validators) await untilAnother(testnet, seat)
  for (const seat of validators) await untilInSync(testnet, seat)
  return { victims: validators, hasFired: true, seen: 'all new processes', firstCommitMs }
}

/** Waits until all these processes are gone, and returns that time. */
async function untilGone(
  testnet: LocalTestnet,
  killed: readonly ValidatorStatus[],
): Promise<number> {
  const isGone = () => killed.every(({ pid }) => pid === null || stateOfProcess(pid) === 'gone')
  await testnet.until(`${killed.map(seatName).join(', ')} gone`, () => isGone(), {
    everyMs: POLL_END_EVERY_MS,
  })
  return performance.now()
}

/** Polls a shard until it commits past the next view of its killed proposer. */
function gapAfter(testnet: LocalTestnet, shard: number, exit: ProcessExit): Promise<CommitGap> {
  const polled: ShardSample[] = []
  const observe = async (): Promise<CommitGap | null> => {
    const block = await newestBlock(testnet, shard, exit.validator)
    if (block !== null) polled.push({ atMs: performance.now(), view: block.shardView, block })
    return commitGapAfter(exit, polled)
  }
  const name = seatName({ shard, validator: exit.validator })
  const height = (): string => `(height ${polled.at(-1)?.block.height})`
  return testnet.until(`a block past the turn of ${name}`, observe, { progress: height })
}

/** Milliseconds from the exit until the restarted validator is in sync. */
async function recoveryOf(
  testnet: LocalTestnet,
  killed: ValidatorStatus,
  goneMs: number,
): Promise<number> {
  await untilAnother(testnet, killed)
  await untilInSync(testnet, killed)
  return performance.now() - goneMs
}

async function untilAnother(
  testnet: LocalTestnet,
  before: Seat & Pick<ValidatorStatus, 'pid'>,
): Promise<void> {
  await testnet.until(`${seatName(before)} is another process`, async () => {
    const { pid } = await testnet.validator(before)
    return pid !== null && pid !== before.pid
  })
}
