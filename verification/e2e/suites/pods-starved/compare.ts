/** Compares what a user saw of a testnet with its ledger. Timestamps are Unix milliseconds. */
import type { LoadResult } from '@shardnet/load-generator'

/** A committed block, as the audit replayed it. */
export interface Block {
  readonly generation: number
  readonly shard: number
  readonly height: number
  /** The time at which the block was proposed. */
  readonly timeMs: number
  /** The height that the proposer had executed at that time. */
  readonly executedHeight: number
  /** The number of the load's transactions that have the result OK in it. */
  readonly committed: number
}

/** What one source showed at one time, of the whole testnet or of one shard. */
export interface View {
  /** The name of the source, such as `Testnet`, `Shard 1/0` or `page`. */
  readonly source: string
  readonly atMs: number
  /** The time of the observation, as the source gives it. */
  readonly observedAtMs: number
  readonly generation: number
  /** The shard that is shown; absent if the whole testnet is. */
  readonly shard?: number
  readonly state: string
  readonly message: string
  /** Whether the source says in any way, such as by `Ready`, that blocks commit. */
  readonly saysCommitting: boolean
  /** Whether the source says that no block came for too long. */
  readonly saysStalled: boolean
  readonly height?: number | undefined
  readonly rate?: number | undefined
}

/** Everything that a user could see of one run. */
export interface Recording {
  /** The views, oldest first. */
  readonly views: readonly View[]
  readonly loadTest: { readonly verdict?: unknown; readonly committedPerSecond?: unknown }
  readonly result: Pick<LoadResult, 'counts' | 'admission' | 'verdict' | 'safety' | 'resharding'>
}

/** The time after which every source must show that a shard has stopped, even a starved one. */
const STOP_SHOWN_MS = 60_000
/** A shard has not stalled while its blocks come more often than this. */
const GAP_MS_MIN = 8_000
/** How long before and after its own time stamp an observation may have been made. */
const SLACK_MS = { before: 20_000, after: 8_000 }
/** The longest time for which the Testnet shows a figure of its Shards. */
const FIGURE_AGE_MS = 45_000
const FLAP_MS = 20_000
const FLAPS_MAX = 2
const COPIES_SHARE_MAX = 0.2

/** Returns, by check, a sentence for each untrue thing that was shown; nothing if all was true. */
export function untruthsOf(
  recording: Recording,
  ledger: readonly Block[],
): Record<string, string[]> {
  const { views } = recording
  const sources = [...Map.groupBy(views, ({ source }) => source).values()]
  const ofViews = (check: (view: View, chains: readonly Chain[]) => string | null) =>
    views.flatMap((view) => {
      const text = check(view, chainsOf(view, ledger))
      return text === null ? [] : [`${view.source} at ${clockOf(view.atMs)}: ${text}`]
    })
  const found = {
    rate: [
      ...ofViews((view) => rateTooHigh(view, ledger)),
      ...sources.flatMap((each) => wrongTotal(each, ledger)),
    ],
    height: ofViews(wrongHeight),
    falseStall: [...ofViews(falseStall), ...sources.flatMap(risesWithoutBlock)],
    hiddenStop: ofViews(hiddenStop),
    flapping: sources.flatMap(flaps),
    neverShown: neverShown(views),
    result: wrongResult(recording, ledger),
    copies: tooManyCopies(recording.result),
  }
  const entries = Object.entries(found).filter(([, texts]) => texts.length > 0)
  return Object.fromEntries(entries.map(([check, texts]) => [check, texts.slice(0, 5)]))
}

type Chain = readonly Block[]

function chainsOf({ generation, shard }: View, ledger: readonly Block[]): readonly Chain[] {
  const own = ledger.filter((block) => block.generation === generation)
  const chains = [...Map.groupBy(own, (block) => block.shard)]
  return chains.filter(([index]) => index === (shard ?? index)).map(([, chain]) => chain)
}

/** The height that a shard had certainly executed at that time. */
function executedAt(chain: Chain, atMs: number): number {
  return chain.findLast(({ timeMs }) => timeMs <= atMs)?.executedHeight ?? 0
}

function totalOf(blocks: readonly Block[]): number {
  return blocks.reduce((sum, { committed }) => sum + committed, 0)
}

function rateTooHigh(view: View, ledger: readonly Block[]): string | null {
  const { rate = 0, observedAtMs, atMs, shard } = view
  // Around a resharding, the rate of the whole testnet has blocks of both generations.
  const generations = shard === undefined ? [1, 2] : [view.generation]
  const chains = generations.flatMap((generation) => chainsOf({ ...view, generation }, ledger))
  // The shards behind a sum were observed at different times.
  const untilMs = (shard === undefined ? atMs : observedAtMs) + SLACK_MS.after
  // The page's window is of whole seconds, so it ends up to a second before the observation.
  const endMs = view.source === 'page' ? observedAtMs - (observedAtMs % 1_000) : observedAtMs
  const peaks = [10, 20, 30, 40].map((seconds) => {
    const possible = chains.flatMap((chain) => {
      const before = executedAt(chain, endMs - seconds * 1_000)
      return chain.filter(({ height, timeMs }) => height > before && timeMs <= untilMs)
    })
    return totalOf(possible) / seconds
  })
  const most = Math.ceil(1.1 * Math.max(...peaks))
  return rate > most ? `${rate}/s, but the ledger allows at most ${most}/s` : null
}

/** The rates that a source of the whole testnet showed must add up to about the whole ledger. */
function wrongTotal(views: readonly View[], ledger: readonly Block[]): string[] {
  const source = views[0]?.source
  if (source !== 'Testnet' && source !== 'page') return []
  const shown = views.reduce(
    (sum, { rate = 0, atMs }, at) => sum + (rate * ((views[at + 1]?.atMs ?? atMs) - atMs)) / 1_000,
    0,
  )
  const total = totalOf(ledger)
  const isNear = shown >= 0.6 * total && shown <= 1.35 * total
  return isNear ? [] : [`${source}: the rates add up to ${Math.round(shown)}, not to ${total}`]
}

function wrongHeight({ height, atMs, observedAtMs }: View, chains: readonly Chain[]) {
  if (height === undefined || chains.length === 0) return null
  const least = Math.min(...chains.map((chain) => executedAt(chain, observedAtMs - FIGURE_AGE_MS)))
  const proposed = chains.map((chain) => chain.findLast(({ timeMs }) => timeMs <= atMs)?.height)
  const most = Math.max(...proposed.map((each) => each ?? 0))
  return height < least || height > most ? `height ${height}, not ${least} to ${most}` : null
}

function falseStall({ saysStalled, observedAtMs, state }: View, chains: readonly Chain[]) {
  if (!saysStalled || chains.length === 0) return null
  const hasGap = (chain: Chain): boolean => {
    const rises = chain.filter((one, at) => one.executedHeight !== chain[at - 1]?.executedHeight)
    const times = [-Infinity, ...rises.map(({ timeMs }) => timeMs), Infinity]
    return times.some((fromMs, at) => {
      const toMs = times[at + 1] ?? fromMs
      const isNear =
        fromMs <= observedAtMs + FIGURE_AGE_MS && toMs >= observedAtMs - SLACK_MS.before
      return isNear && toMs - fromMs >= GAP_MS_MIN
    })
  }
  return chains.some(hasGap) ? null : `${state}, but blocks kept coming`
}

/** A message may not give one time of the last block with a height that rises. */
function risesWithoutBlock(views: readonly View[]): string[] {
  const claims = views.flatMap(({ source, message }) => {
    const [, since, height] = /(?<!^Shard .*)seen since (\S+), at height (\d+)/.exec(message) ?? []
    return since === undefined ? [] : [{ since: `${source}: no block since ${since}`, height }]
  })
  return [...Map.groupBy(claims, ({ since }) => since)].flatMap(([since, same]) => {
    const heights = new Set(same.map(({ height }) => height))
    return heights.size > 2 ? [`${since}, at the heights ${[...heights].join(', ')}`] : []
  })
}

function hiddenStop({ saysCommitting, atMs, state }: View, chains: readonly Chain[]) {
  const ages = chains.map((chain) => chain.findLast(({ timeMs }) => timeMs <= atMs)?.timeMs ?? atMs)
  const silenceMs = atMs - Math.min(atMs, ...ages)
  const isHidden = saysCommitting && silenceMs > STOP_SHOWN_MS
  return isHidden ? `ready or committing as "${state}", ${silenceMs} ms after the last block` : null
}

/** A flap is a state that gives way to the one before it within a short time. */
function flaps(views: readonly View[]): string[] {
  const words = views.map((view) => ({ ...view, state: view.state.replace(/ \(.*|\d+/g, '') }))
  const changes = words.filter(({ state }, at) => state !== words[at - 1]?.state)
  const short = changes.filter(({ atMs }, at) => {
    const next = changes[at + 1]
    return next !== undefined && next.state === changes[at - 1]?.state && next.atMs - atMs < FLAP_MS
  })
  const list = short.map(({ state, atMs }) => `${state} at ${clockOf(atMs)}`).join('; ')
  return short.length > FLAPS_MAX ? [`${views[0]?.source}: ${short.length} flaps: ${list}`] : []
}

/** Every run has validators without CPU and a shard that stops, and the sources must show both. */
function neverShown(views: readonly View[]): string[] {
  const expected = [
    ['Testnet', /short of CPU.*resources\.requests/],
    ['kubectl shardnet status', /short of CPU.*resources\.requests/s],
    ['Testnet', /^Unavailable: NotCommitting, FaultActive/],
    ['events', /^NotCommitting/],
    ['page', /^Unavailable/],
  ] as const
  return expected
    .filter(([from, text]) =>
      views.every(
        ({ source, state, message }) => source !== from || !text.test(`${state} ${message}`),
      ),
    )
    .map(([from, text]) => `${from} never showed ${text}`)
}

function wrongResult({ result, loadTest }: Recording, ledger: readonly Block[]): string[] {
  const { counts, verdict, safety } = result
  const total = totalOf(ledger)
  const stages = result.resharding?.stages ?? []
  const checks = {
    [`${counts.committed} transactions are reported as committed, and the ledger has ${total}`]:
      counts.committed <= total && total <= counts.committed + counts.unobserved + counts.lost,
    [`the safety check is ${safety.kind}, and the ledger is sound`]: safety.kind === 'passed',
    'the safety check does not cover the first generation and its handover':
      safety.facts.some(
        ({ name, value }) => name.startsWith('inherited') && value.startsWith('passed'),
      ) && safety.leftOut?.some(({ generation }) => generation === 1) !== true,
    [`the LoadTest's verdict ${String(loadTest.verdict)} is ${verdict.kind} in the result`]:
      String(loadTest.verdict).toLowerCase() === verdict.kind.toLowerCase(),
    [`the LoadTest's rate ${String(loadTest.committedPerSecond)} is not that of the last stage`]:
      loadTest.committedPerSecond === Math.round(stages.at(-1)?.committedPerSecond ?? NaN),
    'the rate of a stage needs more transactions than its generation has': stages.every(
      ({ committedPerSecond, window }, at) =>
        Math.floor((committedPerSecond * (window.toMs - window.fromMs)) / 1_000) <=
        totalOf(ledger.filter(({ generation }) => generation === at + 1)),
    ),
  }
  return Object.keys(checks).filter((text) => checks[text] !== true)
}

function tooManyCopies({ counts: { sent }, admission: { resent } }: Recording['result']): string[] {
  return resent < COPIES_SHARE_MAX * sent ? [] : [`${resent} copies of ${sent} transactions`]
}

/** The time of day in UTC, such as 13:05:09. */
export function clockOf(ms: number): string {
  return new Date(ms).toISOString().slice(11, 19)
}
