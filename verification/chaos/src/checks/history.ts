/** What the client was told about one of its transactions. */
export interface HistoryEntry {
  /** Hash of its bytes, hexadecimal. */
  readonly id: string
  readonly shard: number
  /** Whether a validator that never loses data acknowledged it as durable. */
  isAcknowledged: boolean
  /** Result in the first commit event that showed it with an effect; null while none did. */
  result: string | null
  height: number | null
  /** The value read, in hexadecimal; null unless the transaction is a read. */
  read: string | null
}

/** One execution of a transaction, as the independent reader found it in the files. */
export interface FoundExecution {
  readonly shard: number
  readonly height: number
  readonly result: string
  readonly read: string | null
}

/**
 * Results of transactions that had no effect: a copy of one that was executed before, or one that
 * came too late or early.
 */
const NO_EFFECT: ReadonlySet<string> = new Set(['STALE', 'AHEAD', 'EXPIRED', 'UNKNOWN'])

export function hasNoEffect(result: string): boolean {
  return NO_EFFECT.has(result)
}

/**
 * Heights up to which the log of each honest validator holds the whole committed chain of its
 * shard.
 */
export interface OwnHeight {
  readonly shard: number
  readonly validator: number
  readonly height: number
}

/**
 * The entries that the files can confirm or refute. This excludes those committed in the pruned
 * part of the chain, unless they took effect a second time.
 */
export function checkableEntries(
  entries: readonly HistoryEntry[],
  found: ReadonlyMap<string, readonly FoundExecution[]>,
  replayedFrom: readonly { readonly height: number }[],
): readonly HistoryEntry[] {
  return entries.filter(({ id, shard, height }) => {
    const isPruned = height !== null && height <= (replayedFrom[shard]?.height ?? 0)
    return !isPruned || (found.get(id) ?? []).some(({ result }) => !hasNoEffect(result))
  })
}

/**
 * Compares the client's history with the files: every acknowledged transaction must be on every
 * honest chain exactly once, with the reported result. Returns the violations; a history without
 * any acknowledgement is one.
 */
export function checkHistory(
  entries: Iterable<HistoryEntry>,
  found: ReadonlyMap<string, readonly FoundExecution[]>,
  ownHeights: readonly OwnHeight[],
): readonly string[] {
  const violations: string[] = []
  let acknowledged = 0
  const neededHeight = new Map<number, number>()
  for (const entry of entries) {
    const effects = (found.get(entry.id) ?? []).filter(({ result }) => !hasNoEffect(result))
    if (entry.isAcknowledged) acknowledged++
    violations.push(...problemsOf(entry, effects))
    for (const { shard, height } of effects)
      neededHeight.set(shard, Math.max(height, neededHeight.get(shard) ?? 0))
  }
  if (acknowledged === 0)
    violations.push('nothing was acknowledged in the kept history, so nothing is proved')
  for (const { shard, validator, height } of ownHeights) {
    const needed = neededHeight.get(shard) ?? 0
    if (height >= needed) continue
    violations.push(
      `validator ${validator} of shard ${shard} holds its chain up to ${height}, transactions of the client are at ${needed}`,
    )
  }
  return violations
}

function problemsOf(entry: HistoryEntry, effects: readonly FoundExecution[]): readonly string[] {
  const { id, shard, isAcknowledged, result, height, read } = entry
  const name = `transaction ${id.slice(0, 16)} of shard ${shard}`
  const [first] = effects
  if (first === undefined) {
    const isReported = isAcknowledged || result !== null
    return isReported ? [`${name} was ${reportedAs(entry)} and is in no chain`] : []
  }
  const problems: string[] = []
  if (effects.length > 1) {
    const heights = effects.map((effect) => effect.height).join(', ')
    problems.push(`${name} was executed ${effects.length} times, at heights ${heights}`)
  }
  if (first.shard !== shard) problems.push(`${name} was executed in shard ${first.shard}`)
  if (result !== null && (result !== first.result || height !== first.height)) {
    problems.push(
      `${name} was reported as ${result} at height ${height}, the files say ${first.result} at ${first.height}`,
    )
  } else if (result !== null && read !== first.read) {
    problems.push(`${name} was reported to have read ${read}, the files say ${first.read}`)
  }
  return problems
}

function reportedAs({ result, height }: HistoryEntry): string {
  return result === null ? 'acknowledged' : `reported as ${result} at height ${height}`
}
