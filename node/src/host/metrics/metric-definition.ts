/** Closed set of values per label, so that the number of series is known before the first event. */
export type LabelSets = Readonly<Record<string, readonly string[]>>

interface Common {
  readonly name: string
  readonly help: string
  readonly labels?: LabelSets
  /**
   * The smallest profile that has the metric; `full` by default. `lean` suits a figure that is
   * about equal in the whole shard, and `minimal` one that boards or alerts need of each validator.
   */
  readonly profile?: MetricsProfile
}

/**
 * The definition of one Prometheus metric. Its name ends in its unit, or in `total` for a counter.
 */
export type MetricDefinition =
  | (Common & { readonly kind: 'counter' | 'gauge' })
  | (Common & {
      readonly kind: 'gauge'
      /**
       * Labels whose values are not known in advance, such as names of clusters. Their series are
       * set again at each scrape.
       */
      readonly openLabels: readonly string[]
    })
  | (Common & {
      readonly kind: 'histogram'
      /** Upper bounds in the metric's unit, ascending. A validator's have at most 12. */
      readonly buckets: readonly number[]
    })

/** The set of metrics that a validator exports. Each has all of the next. */
export type MetricsProfile = 'full' | 'lean' | 'minimal'

/** Definitions of metrics, keyed by the name that code uses for them. */
export type MetricCatalogue = Readonly<Record<string, MetricDefinition>>
