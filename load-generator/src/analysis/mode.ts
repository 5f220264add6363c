import type { Reading } from '../resources/reading.ts'
import type { LoadResult } from '../result/result.ts'

type ModeFields = Pick<LoadResult['configuration'], 'mode' | 'shared'>

/** What the validators of a dense process have in common. */
const SHARED = [
  'one process and its main thread',
  'signature checks, each done once for all',
  'messages in memory, without libp2p',
]

/** How the validators ran, by their own metrics; nothing where none could be read. */
export function modeOf(readings: readonly Reading[]): ModeFields {
  const counts = readings
    .flatMap(({ validators }) => validators)
    .map((reading) => reading?.processValidators ?? 0)
  if (counts.some((count) => count > 1)) return { mode: 'dense', shared: [...SHARED] }
  return counts.includes(1) ? { mode: 'processes', shared: [] } : {}
}

/** Sentences that say whether the validators ran as processes or in dense mode; none if unknown. */
export function modeSentences({ mode, shared = [] }: ModeFields): readonly string[] {
  if (mode === undefined) return []
  if (mode === 'processes') return ['one process per validator.']
  return [
    `dense: the validators share ${shared.join('; ')}.`,
    'Processor time, memory and latency are not those of real validators; --mode processes gives each a process with libp2p.',
  ]
}
