import { RpcClient } from '@shardnet/client/rpc'
import { servedDocument, servedStatus } from '../../api/cluster-object.ts'
import { Placement } from '../../api/testnet.ts'
import { TestnetStatus } from '../../api/testnet-status.ts'
import { PLACEMENT_ANNOTATION } from '../../objects/genesis-config-map.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { genesisName, PORTS, validatorHost } from '../../objects/names.ts'
import type { PartFound } from '../../plan/network/address-book.ts'
import { committeesOf, proposerName } from '../../plan/faults/fault-order.ts'
import { proposerAmong, type SeatReport } from '../../plan/faults/fault-plan.ts'
import type { FaultedTestnet } from '../../plan/faults/hub-fault.ts'
import { hasDrawnSeats } from '../../plan/network/network-plan.ts'
import { validatorsOf } from '../../plan/network/shard-plan.ts'
import { partsFrom, shardsEverywhere, type TestnetSources } from '../clusters/hub-snapshot.ts'

const PROPOSER_MS_MAX = 2_000

/** A testnet as its Faults see it; null for one that is being deleted. */
export function faultedTestnetOf(
  object: KubernetesObject,
  sources: TestnetSources,
): FaultedTestnet | null {
  const { namespace = '', uid = '', creationTimestamp = '', deletionTimestamp } = object.metadata
  const desired = servedDocument(object)
  if (desired?.kind !== 'Testnet' || deletionTimestamp !== undefined) return null
  const { generation = 0 } = servedStatus(TestnetStatus, object)
  const network = servingParts(object, sources)[0]?.plan.network ?? null
  // In a resharding the specification describes the successor.
  const name = genesisName({ testnet: desired.metadata.name, generation }, 0)
  const record = sources.members.own.networks.configMaps.get(`${namespace}/${name}`)
  const recorded = record?.metadata.annotations?.[PLACEMENT_ANNOTATION]
  const placement =
    recorded === undefined ? desired.spec.placement : Placement.parse(JSON.parse(recorded))
  const createdMs = Date.parse(creationTimestamp)
  return {
    uid,
    createdMs,
    generation,
    network,
    placement,
    isSuspended: desired.spec.suspend === true,
  }
}

function servingParts(testnet: KubernetesObject, sources: TestnetSources): readonly PartFound[] {
  const { generation = 0 } = servedStatus(TestnetStatus, testnet)
  return partsFrom(sources, generation, shardsEverywhere(testnet, sources))
}

/**
 * Who may propose in some shards (by default all), in the newest view that a validator of any
 * cluster tells, by `proposerName`. A shard of which nobody answers is left out.
 */
export async function askProposers(
  testnet: KubernetesObject,
  shards: readonly number[] | undefined,
  sources: TestnetSources,
): Promise<readonly string[]> {
  const { namespace = '' } = testnet.metadata
  const isSelected = ({ shard }: { readonly shard: number }) => shards?.includes(shard) ?? true
  const parts = servingParts(testnet, sources).filter(
    ({ plan }) => hasDrawnSeats(plan.network) || isSelected(plan),
  )
  const network = parts[0]?.plan.network
  if (network === undefined) return []
  const addresses = parts.flatMap((part) => addressesOf(part, namespace))
  const reports = (await Promise.all(addresses.map(reportAt))).flat()
  return committeesOf(network, {})
    .filter(isSelected)
    .flatMap((committee) => {
      const id = proposerAmong(reports, committee)
      return id === null ? [] : [proposerName(id, committee.shard)]
    })
}

function addressesOf(
  { plan, isHere, exposedValidators = [] }: PartFound,
  namespace: string,
): string[] {
  if (!isHere) return exposedValidators.flatMap(({ http }) => http ?? [])
  return validatorsOf(plan).map(({ name }) => `${validatorHost(name, namespace)}:${PORTS.http}`)
}

function reportAt(address: string): Promise<SeatReport[]> {
  return new RpcClient(address).status({ timeoutMs: PROPOSER_MS_MAX }).then(
    (report) => [report],
    () => [], // It may be starting: the others tell.
  )
}
