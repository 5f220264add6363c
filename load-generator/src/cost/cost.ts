/**
 * Prices machines, disks and egress in US dollars. The prices come from one dated table with
 * sources (`price-table.ts`), so pricing needs no network, and the notes point out estimates. A
 * machine may have an hourly price of its own. One that has no price in either way makes the bill
 * `unpriced`, with the field at fault. Traffic within a region counts as free.
 *
 * `run-cost.ts` prices a run for the engine, both as it was scheduled and as it went. `traffic.ts`
 * works out the bytes between groups of machines, by an estimate or from the validators' counters.
 * `layout.ts` makes the bill of a simulated network, and the Pulumi program in `infra` uses this
 * file to price machines before it creates them.
 */
import { sumOf } from '../analysis/moments.ts'
import type { Cost, CostFigures } from '../result/cost-shape.ts'
import {
  diskPerGigabyteMonth,
  PRICES_AS_OF,
  regionPrices,
  type Cloud,
  type MachinePrice,
  type RegionPrices,
} from './price-table.ts'

/** Machines of one type in one region. */
export interface MachineGroup {
  /** A machine group's display name, by which traffic between groups also refers to it. */
  readonly place: string
  readonly cloud: string
  readonly region: string
  readonly machineType: string
  readonly purchase: 'onDemand' | 'spot'
  readonly count: number
  readonly diskGigabytes: number
  /** The price of one machine in US dollars an hour; null to use the price table. */
  readonly pricePerHour: number | null
}

/** Bytes sent from one machine group to another, each named by its `place`. */
export interface LinkTraffic {
  readonly from: string
  readonly to: string
  readonly bytes: number
  readonly isMeasured: boolean
}

/** The machines, traffic and duration of a run, as the input of `priceBill`. */
export interface Bill {
  readonly machines: readonly MachineGroup[]
  readonly traffic: readonly LinkTraffic[]
  readonly runMs: number
  /** The number of transactions that committed, or are expected to. */
  readonly committed: number | null
}

/** A field of a machine group for which the price table has no entry. */
export interface PriceProblem {
  /** The index of the unpriced machine group in the bill's `machines`. */
  readonly index: number
  readonly field: 'cloud' | 'region' | 'machineType' | 'purchase'
  readonly expected: string
  readonly got: string
}

/** The result of pricing a bill: its costs, or the entries that the price table lacks. */
export type PricedBill =
  | {
      readonly kind: 'priced'
      readonly figures: CostFigures
      readonly machines: Cost['machines']
      readonly egress: Cost['egress']
      readonly notes: string[]
    }
  | { readonly kind: 'unpriced'; readonly problems: readonly PriceProblem[] }

const HOUR_MS = 3_600_000
const HOURS_PER_MONTH = 730
const GIGABYTE = 1e9
const NOT_INCLUDED =
  'Control planes, load balancers, public addresses, support and taxes are not in these figures.'

/**
 * Prices machines, disks and egress in US dollars by the price table, or lists the machines that
 * the table does not know.
 */
export function priceBill(bill: Bill): PricedBill {
  const problems = bill.machines.flatMap(listPriceProblems)
  if (problems.length > 0) return { kind: 'unpriced', problems }
  const hours = bill.runMs / HOUR_MS
  const machines = bill.machines.map(machineLine)
  const machinesPerHour = sumOf(machines.map((line) => line.count * line.pricePerHour))
  const disksPerHour = sumOf(bill.machines.map(diskPerHour))
  const egress = bill.traffic.map((link) => egressLine(bill.machines, link))
  const egressRun = sumOf(egress.map((line) => line.cost))
  const egressPerHour = hours > 0 ? egressRun / hours : 0
  const run = (machinesPerHour + disksPerHour) * hours + egressRun
  return {
    kind: 'priced',
    figures: {
      perHour: machinesPerHour + disksPerHour + egressPerHour,
      machinesPerHour,
      disksPerHour,
      egressPerHour,
      run,
      runMs: bill.runMs,
      perMillionCommitted:
        bill.committed === null || bill.committed === 0 ? null : (run * 1e6) / bill.committed,
    },
    machines,
    egress,
    notes: listCostNotes(bill, machines),
  }
}

/**
 * Builds the `cost` section of `result.json` from the estimated and the actual bill; null if
 * neither is priced.
 */
export function buildCostSection(
  estimate: PricedBill | null,
  actual: PricedBill | null,
  budget: Cost['budget'],
): Cost | null {
  const known = [actual, estimate].find((bill) => bill?.kind === 'priced')
  if (known?.kind !== 'priced') return null
  return {
    currency: 'USD',
    pricesAsOf: PRICES_AS_OF,
    estimate: estimate?.kind === 'priced' ? estimate.figures : null,
    actual: actual?.kind === 'priced' ? actual.figures : null,
    machines: known.machines,
    egress: known.egress,
    budget,
    notes: known.notes,
  }
}

/** Looks up the prices of a cloud region; null if the table has none. */
export function findRegionPrices(cloud: string, region: string): RegionPrices | null {
  return regionPrices.find((each) => each.cloud === cloud && each.region === region) ?? null
}

function listPriceProblems(group: MachineGroup, index: number): readonly PriceProblem[] {
  if (group.pricePerHour !== null) return []
  const { cloud, region, machineType, purchase } = group
  const problem = (
    field: PriceProblem['field'],
    expected: readonly string[],
    got: string,
  ): PriceProblem[] => [{ index, field, expected: `one of ${expected.join(', ')}`, got }]
  const clouds = [...new Set(regionPrices.map((each) => each.cloud))]
  if (!clouds.some((each) => each === cloud)) return problem('cloud', clouds, cloud)
  const regions = regionPrices.filter((each) => each.cloud === cloud)
  const prices = regions.find((each) => each.region === region)
  if (prices === undefined)
    return problem(
      'region',
      regions.map((each) => each.region),
      region,
    )
  const machine = findMachinePrice(group)
  const types = prices.machines.map((each) => each.machineType)
  if (machine === null) return problem('machineType', types, machineType)
  return purchase === 'spot' && machine.spot === null
    ? problem('purchase', ['onDemand'], 'spot, whose price is not known there')
    : []
}

function findMachinePrice({ cloud, region, machineType }: MachineGroup): MachinePrice | null {
  const machines = findRegionPrices(cloud, region)?.machines ?? []
  return machines.find((each) => each.machineType === machineType) ?? null
}

function machineLine(group: MachineGroup): Cost['machines'][number] {
  const { place, cloud, region, machineType, purchase, count } = group
  const machine = findMachinePrice(group)
  const price = purchase === 'spot' ? machine?.spot : machine?.onDemand
  return {
    place,
    cloud,
    region,
    machineType,
    purchase,
    count,
    pricePerHour: group.pricePerHour ?? price?.perHour ?? 0,
    isVerified: group.pricePerHour !== null || price?.basis !== 'estimated',
  }
}

function diskPerHour({ cloud, count, diskGigabytes }: MachineGroup): number {
  const perMonth = isCloud(cloud) ? diskPerGigabyteMonth[cloud] : 0
  return (count * diskGigabytes * perMonth) / HOURS_PER_MONTH
}

function egressLine(machines: readonly MachineGroup[], link: LinkTraffic): Cost['egress'][number] {
  const pricePerGigabyte = egressPrice(machines, link)
  return { ...link, pricePerGigabyte, cost: (link.bytes / GIGABYTE) * pricePerGigabyte }
}

/**
 * Returns a link's price per gigabyte. Traffic within a region counts as free, since the machines
 * of one shard share a zone where they can.
 */
function egressPrice(machines: readonly MachineGroup[], { from, to }: LinkTraffic): number {
  const source = machines.find(({ place }) => place === from)
  const target = machines.find(({ place }) => place === to)
  if (source === undefined) return 0
  const prices = findRegionPrices(source.cloud, source.region)
  if (prices === null) return 0
  if (target === undefined || target.cloud !== source.cloud) return prices.egressToInternet
  if (target.region === source.region) return 0
  const isNear = findRegionPrices(target.cloud, target.region)?.continent === prices.continent
  return isNear ? prices.egressToSameContinent : prices.egressToOtherContinent
}

function listCostNotes(bill: Bill, machines: Cost['machines']): string[] {
  const notes = [NOT_INCLUDED]
  const guessed = machines.filter((line) => !line.isVerified)
  if (guessed.length > 0) {
    const names = guessed.map(
      ({ machineType, purchase, region }) => `${machineType} (${purchase}, ${region})`,
    )
    notes.push(`Estimated, not published: the price of ${[...new Set(names)].join(', ')}.`)
  }
  if (bill.machines.some(({ diskGigabytes }) => diskGigabytes > 0))
    notes.push('Prices of disks are estimates.')
  if (bill.traffic.length > 0)
    notes.push(
      'Egress uses the list prices of 2023 at the lowest tier; traffic inside a region counts ' +
        'as free.',
    )
  for (const { cloud, region } of bill.machines)
    if (findRegionPrices(cloud, region) === null)
      notes.push(`Traffic from ${region} has no known price, and counts as free.`)
  return [...new Set(notes)]
}

function isCloud(name: string): name is Cloud {
  return name in diskPerGigabyteMonth
}
