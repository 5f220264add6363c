import { z } from 'zod'
import { computePlacement, type Placed } from '../../../operator/src/plan/network/placement.ts'
import { withCrdDefaults } from '../config/kind-schema.ts'

/** The most validators of a member cluster that the hub scrapes singly, through its API server. */
export const SCRAPED_SINGLY_MAX = 256

/** The value `testnet` of the monitoring chart. */
export interface MonitoredSize {
  readonly shards: number
  readonly validatorsPerShard: number
}

const count = z.int().min(1).optional()
/** A size that is an Output of another resource is not known in time, and counts as the default. */
const Size = z
  .object({
    shards: count,
    validatorsPerShard: count,
    placement: z
      .object({
        spread: z.string().optional(),
        clusters: z.array(z.object({ name: z.string(), weight: count })).optional(),
      })
      .optional(),
  })
  .catch({})

/** Computes the size of a Testnet's `spec`, or that of its part in one cluster. */
export function computeMonitoredSize(given: object, cluster?: string): MonitoredSize {
  const spec = withCrdDefaults('testnets', Size.parse(given)) as Placed['spec']
  const { shards, validatorsPerShard } = spec
  if (cluster === undefined) return { shards, validatorsPerShard }
  const parts = computePlacement({ spec }).filter((part) => part.cluster === cluster)
  return { shards: parts.length, validatorsPerShard: parts[0]?.ordinals.count ?? 0 }
}
