import { exporters, buildRecordingGroups } from '@shardnet/dashboards'
import { filledIn } from './prometheus-client.ts'
import { writtenBoards, type WrittenPanel } from './written-board.ts'

/** A program whose series can go missing. */
export type Source = 'validator' | 'load' | 'operator' | 'rpcNode'

/** A stat panel of some board. */
export interface Tile {
  /** Such as `overview / Validators up`. */
  readonly name: string
  readonly panel: WrittenPanel
  /** With "All" for each variable. */
  readonly expression: string
  /** Whose measurement it shows. Most also read the operator, for what is wanted. */
  readonly source: Source
}

const rules = new Map(
  buildRecordingGroups().flatMap((group) =>
    group.rules.map((each) => [each.record, each.expression]),
  ),
)

/** An expression with those of all the rules that it depends on. */
function unfolded(expression: string, seen = new Set<string>()): string {
  const records = (expression.match(/\w+:\w+:\w+/g) ?? []).filter((name) => !seen.has(name))
  for (const name of records) seen.add(name)
  return [expression, ...records.map((name) => unfolded(rules.get(name) ?? '', seen))].join(' ')
}

function sourceOf(expression: string): Source {
  const text = unfolded(expression)
  const reads = (job: string): boolean =>
    text.includes(`up{job="${job}"}`) ||
    exporters.some(
      (each) => each.job === job && each.metrics.some(({ name }) => text.includes(name)),
    )
  if (reads('shardnet-validator')) return 'validator'
  if (reads('shardnet-load')) return 'load'
  return reads('shardnet-rpc-node') ? 'rpcNode' : 'operator'
}

/** Every tile of every board. */
export const tiles: readonly Tile[] = writtenBoards.flatMap(({ uid, panels }) =>
  panels
    .flatMap((each) => each.panels ?? each)
    .filter(({ type }) => type === 'stat')
    .map((panel) => {
      const name = `${uid.replace('shardnet-', '')} / ${panel.title}`
      const { expression } = filledIn({ where: name, expression: panel.targets?.[0]?.expr ?? '' })
      return { name, panel, expression, source: sourceOf(expression) }
    }),
)
