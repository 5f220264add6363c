import { must } from '@shardnet/protocol/primitives'
import { formatDuration } from '../common/duration.ts'
import { coveredMs } from '../common/spans.ts'
import { formatMs } from '../result/number-text.ts'
import { formatValidators } from '../result/program-text.ts'
import { findIf, type Judgement } from './finding.ts'
import type { JudgedRun } from './judged-run.ts'

/**
 * The time that finality has to advance: three of Ethereum's epochs, five before the first final
 * block, and at least half a minute.
 */
const PAUSE_MAX = { blocks: 96, firstBlocks: 160, ms: 30_000 }

/**
 * Judges whether an EVM chain went on finalizing blocks: under the load, and at each validator of a
 * program after it. A chain whose final block was far behind its head at the start, as a rollup's
 * is, has twice as many blocks.
 */
export function judgeFinality(run: JudgedRun): Judgement {
  const { chain, shards, steadyState, blockGaps = [] } = run.figures
  const { finalized, recovery } = must(chain, 'a chain finalizes')
  const expected = 'the finalized block advances'
  const { height = 0, stuck = [] } = recovery?.finality ?? {}
  const withinMs = recovery?.withinMs ?? 0
  if (stuck.length > 0) {
    const findings = findIf(true, 'failed', 'stuck', () => {
      return `Finality did not advance beyond block ${height} at ${formatValidators(stuck)} within ${formatDuration(withinMs)} of the load’s end (program.catchUp)`
    })
    return { expected, measured: `stayed at block ${height}`, findings }
  }
  if (finalized === undefined) return leaveUnchecked(expected, 'the run saw no finalized block')
  const { heightFirst, heightLast, longestPauseMs } = finalized
  const behind = (shards[0]?.heightFirst ?? 0) - heightFirst
  const blocks = heightFirst === 0 ? PAUSE_MAX.firstBlocks : Math.max(PAUSE_MAX.blocks, 2 * behind)
  const limitMs = Math.max(PAUSE_MAX.ms, blocks * (steadyState.blockIntervalMs ?? Infinity))
  const isStuck =
    longestPauseMs - coveredMs([...blockGaps, ...run.excuses, ...run.unobserved]) > limitMs
  if (!isStuck && heightLast === heightFirst && !recovery?.finality)
    return leaveUnchecked(expected, `it stayed at block ${heightLast} in a run too short to tell`)
  return {
    expected,
    measured: `from block ${heightFirst} to ${heightLast}, at most ${formatMs(longestPauseMs)} apart`,
    findings: findIf(isStuck, 'failed', 'paused', () => {
      return `Finality did not advance for ${formatMs(longestPauseMs)} while the chain made blocks, and has to within ${formatMs(limitMs)}`
    }),
  }
}

function leaveUnchecked(expected: string, why: string): Judgement {
  const findings = findIf(true, 'unchecked', 'notChecked', () => `Finality was not checked: ${why}`)
  return { expected, measured: `not checked: ${why}`, findings }
}
