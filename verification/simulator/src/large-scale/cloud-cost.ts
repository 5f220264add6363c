import { readFileSync } from 'node:fs'
import { type LargeScalePlan, MACHINE_TYPES } from '@shardnet/large-scale/parts'
import { InputError } from '@shardnet/node/config'
import { billOfLayout, costSectionOf, Layout, priced } from '@shardnet/load-generator/cost'
import type { LoadResult } from '@shardnet/load-generator/counting'
import { parse as parseYaml } from 'yaml'
import { resolveTyped } from '../run/typed-file.ts'

/** The machines that a run is priced on. They change no simulated figure. */
export type Machines = Pick<Layout, 'name' | 'places' | 'spread'>

/**
 * The machines of a Layout file. Without one each validator gets a t3.micro in one region; null if
 * the plan has other machines.
 * @throws InputError when the file is no Layout, has too few machines, or one without a price.
 */
export function loadMachines(plan: LargeScalePlan, file: string | null): Machines | null {
  const validators = plan.shards * plan.size
  if (file === null) return isOnMicros(plan) ? microsOf(validators) : null
  const layout = loadLayout(file)
  const count = layout.places.reduce((sum, { machines }) => sum + machines, 0)
  if (count < validators)
    throw new InputError([`--layout: expected at least ${validators} machines, got ${count}`])
  priceOf(plan, layout, 0)
  return layout
}

/**
 * What the load costs on these machines, with disks and estimated traffic.
 * @throws InputError for a machine without a price.
 */
export function priceOf(
  plan: LargeScalePlan,
  machines: Machines,
  committedPerSecond: number,
): LoadResult['cost'] {
  const { name, places, spread } = machines
  const run = { shards: plan.shards, validators: plan.shards * plan.size, for: `${plan.loadMs}ms` }
  const load = { committedPerSecond, crossShard: plan.crossShare }
  const bill = priced(
    billOfLayout(Layout.parse({ kind: 'Layout', name, places, spread, ...run, ...load })),
  )
  if (bill.kind === 'unpriced') {
    throw new InputError(
      bill.problems.map(({ index, field, expected, got }) => {
        return `--layout: places[${index}].${field}: expected ${expected}, got ${got}`
      }),
    )
  }
  const cost = costSectionOf(bill, null, null)
  return cost && { ...cost, notes: [...cost.notes, 'The surcharge for bursts is left out.'] }
}

function isOnMicros({ cores, uplinkMbit, sharedCores }: LargeScalePlan): boolean {
  const isSame = Object.values(MACHINE_TYPES).some(
    (type) => type.cores === cores && type.uplinkMbit === uplinkMbit,
  )
  return isSame && sharedCores === null
}

function microsOf(machines: number): Machines {
  const where = { cloud: 'aws', region: 'us-east-1', machineType: 't3.micro' }
  const place = { ...where, machines, purchase: 'onDemand', diskGigabytes: 8 } as const
  return { name: 'a t3.micro each in us-east-1', places: [place], spread: 'Shards' }
}

function loadLayout(file: string): Layout {
  let document: unknown
  try {
    document = parseYaml(readFileSync(resolveTyped(file), 'utf8'))
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new InputError([`--layout: expected a YAML file with a Layout, got ${file}: ${reason}`])
  }
  const layout = Layout.safeParse(document)
  if (layout.success) return layout.data
  throw new InputError(
    layout.error.issues.map(({ path, message }) => `--layout: ${path.join('.')}: ${message}`),
  )
}
