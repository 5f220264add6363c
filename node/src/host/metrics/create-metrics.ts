// `prom-client` is an npm alias of its successor, @prometheus-io/client (see package.json).
import { Counter, Gauge, Histogram, Registry } from 'prom-client'
import { must } from '@shardnet/protocol/primitives'
import type {
  LabelSets,
  MetricCatalogue,
  MetricDefinition,
  MetricsProfile,
} from './metric-definition.ts'
import { isExported } from './profile.ts'

type LabelsOf<D extends MetricDefinition> = D extends { readonly labels: infer L extends LabelSets }
  ? readonly [labels: { readonly [K in keyof L]: L[K][number] }]
  : readonly []

/**
 * A Prometheus counter. `total` sets it to a running total that is kept elsewhere, and ignores a
 * smaller value than before.
 */
export interface CounterHandle<L extends readonly unknown[]> {
  inc(...labels: L): void
  add(amount: number, ...labels: L): void
  total(value: number, ...labels: L): void
  /** Sets the counter back to zero, as at a restart. */
  reset(): void
}

/** The handle through which a Prometheus gauge is set. */
export interface GaugeHandle<L extends readonly unknown[]> {
  set(value: number, ...labels: L): void
}

/** A gauge whose label values are not known in advance. A series exists once it is set. */
export interface OpenGaugeHandle<L extends readonly unknown[], Open extends string> {
  set(
    value: number,
    labels: (L extends readonly [infer Closed] ? Closed : unknown) & Record<Open, string>,
  ): void
  /** Removes all series of a Prometheus gauge. */
  reset(): void
}

/** The handle through which a Prometheus histogram records observations. */
export interface HistogramHandle<L extends readonly unknown[]> {
  observe(value: number, ...labels: L): void
}

type HandleOf<D extends MetricDefinition> = D extends {
  readonly openLabels: readonly (infer Open extends string)[]
}
  ? OpenGaugeHandle<LabelsOf<D>, Open>
  : D['kind'] extends 'counter'
    ? CounterHandle<LabelsOf<D>>
    : D['kind'] extends 'gauge'
      ? GaugeHandle<LabelsOf<D>>
      : HistogramHandle<LabelsOf<D>>

/**
 * One handle per metric of the catalogue, under the same name: a misspelt metric, label or value
 * does not compile.
 */
export type MetricHandles<C extends MetricCatalogue> = { readonly [K in keyof C]: HandleOf<C[K]> }

/** Live metrics: handles to write to, and the text that a scrape gets. */
export interface Metrics<C extends MetricCatalogue> {
  readonly handles: MetricHandles<C>
  /**
   * Registers a callback that runs before every scrape, for values that are read and not counted.
   */
  readonly onScrape: (collect: () => void) => void
  /** Replaces the labels that every Prometheus series carries, such as the shard. */
  readonly relabel: (labels: Labels) => void
  /** Sets the profile that `render` has by default, which is `full` at first. */
  readonly setProfile: (profile: MetricsProfile) => void
  /** Renders the metrics of a profile in the Prometheus text exposition format 0.0.4. */
  readonly render: (profile?: MetricsProfile) => Promise<string>
}

type Labels = Readonly<Record<string, string>>

/** The labels that every series of a metrics registry gets, such as the shard. */
export interface MetricsOptions {
  readonly constantLabels?: Labels
}

/**
 * Creates a Prometheus registry (never the global one) and typed handles for a catalogue. Every
 * series starts at zero.
 * @example
 * const { handles, render } = createMetrics(catalogue, { constantLabels: { shard: '0' } })
 * handles.height.set(42)
 * const text = await render()
 */
export function createMetrics<C extends MetricCatalogue>(
  catalogue: C,
  options: MetricsOptions = {},
): Metrics<C> {
  const registry = new Registry()
  registry.setDefaultLabels({ ...options.constantLabels })
  const collectors: (() => void)[] = []
  const handles = Object.fromEntries(
    Object.entries(catalogue).map(([key, definition]) => [key, createHandle(definition, registry)]),
  )
  let usual: MetricsProfile = 'full'
  return {
    // Every key got the handle of its own definition above; the compiler cannot follow that through
    // entries.
    handles: handles as unknown as MetricHandles<C>,
    onScrape: (collect) => void collectors.push(collect),
    relabel: (labels) => registry.setDefaultLabels({ ...labels }),
    setProfile: (profile) => void (usual = profile),
    async render(profile = usual) {
      for (const collect of collectors) collect()
      if (profile === 'full') return registry.metrics()
      const texts = Object.values(catalogue)
        .filter((definition) => isExported(definition, profile))
        .map(({ name }) => registry.getSingleMetricAsString(name))
      return `${(await Promise.all(texts)).join('\n\n')}\n`
    },
  }
}

type AnyHandle =
  | CounterHandle<[Labels?]>
  | GaugeHandle<[Labels?]>
  | OpenGaugeHandle<[], string>
  | HistogramHandle<[Labels?]>

function createHandle(definition: MetricDefinition, registry: Registry): AnyHandle {
  const labels = definition.labels ?? {}
  const open = 'openLabels' in definition ? definition.openLabels : []
  const parts = {
    name: definition.name,
    help: definition.help,
    labelNames: [...Object.keys(labels), ...open],
    registers: [registry],
  }
  switch (definition.kind) {
    case 'counter':
      return createCounterHandle(new Counter(parts), labels)
    case 'gauge': {
      const gauge = new Gauge(parts)
      if (open.length > 0) {
        return {
          set: (value: number, at: Labels) => gauge.set({ ...at }, value),
          reset: () => gauge.reset(),
        }
      }
      const children = createChildren(labels, (values) => gauge.labels(...values))
      for (const child of children.values()) child.set(0)
      return { set: (value: number, at?: Labels) => findChild(children, labels, at).set(value) }
    }
    case 'histogram': {
      const histogram = new Histogram({ ...parts, buckets: [...definition.buckets] })
      const children = createChildren(labels, (values) => {
        histogram.zero(
          Object.fromEntries(Object.keys(labels).map((name, i) => [name, values[i] ?? ''])),
        )
        return histogram.labels(...values)
      })
      return {
        observe: (value: number, at?: Labels) => findChild(children, labels, at).observe(value),
      }
    }
  }
}

function createCounterHandle(counter: Counter, labels: LabelSets): CounterHandle<[Labels?]> {
  const children = createChildren(labels, (values) => ({
    child: counter.labels(...values),
    sum: 0,
  }))
  for (const { child } of children.values()) child.inc(0)
  const add = (amount: number, at?: Labels): void => {
    const series = findChild(children, labels, at)
    series.sum += amount
    series.child.inc(amount)
  }
  return {
    inc: (at) => add(1, at),
    add,
    reset: () => {
      counter.reset()
      for (const series of children.values()) {
        series.sum = 0
        series.child.inc(0)
      }
    },
    total: (value, at) => {
      const { sum } = findChild(children, labels, at)
      if (value > sum) add(value - sum, at)
    },
  }
}

const SEPARATOR = '\u0000'

/** Creates one child series for each combination of label values. */
function createChildren<T>(labels: LabelSets, make: (values: string[]) => T): Map<string, T> {
  let combinations: string[][] = [[]]
  for (const values of Object.values(labels)) {
    combinations = combinations.flatMap((head) => values.map((value) => [...head, value]))
  }
  return new Map(combinations.map((values) => [values.join(SEPARATOR), make(values)]))
}

function findChild<T>(children: ReadonlyMap<string, T>, labels: LabelSets, at: Labels = {}): T {
  // Most metrics have no label or one, and some are counted thousands of times a second.
  let key: string | undefined
  for (const name in labels) key = key === undefined ? at[name] : key + SEPARATOR + at[name]
  const child = children.get(key ?? '')
  return child ?? must(child, `no series for labels ${JSON.stringify(at)}`)
}
