import { RpcClient } from '@shardnet/client/rpc'
import { parseServedDocument, parseServedStatus } from '../../api/cluster-object.ts'
import { StoredPlacement } from '../../api/testnet.ts'
import { TestnetStatus } from '../../api/testnet-status.ts'
import { PLACEMENT_ANNOTATION } from '../../objects/genesis-config-map.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { genesisName, PORTS, validatorHost } from '../../objects/names.ts'
import type { PartFound } from '../../plan/network/address-book.ts'
import { describeCommittees, proposerName } from '../../plan/faults/fault-order.ts'
import { findProposer, type SeatReport } from '../../plan/faults/fault-plan.ts'
import type { FaultedTestnet } from '../../plan/faults/hub-fault.ts'
import { hasDrawnSeats } from '../../plan/network/network-plan.ts'
import { listShardValidators } from '../../plan/network/shard-plan.ts'
import {
  listGenerationShardParts,
  findShardsInAllClusters,
  type TestnetSources,
} from '../clusters/hub-snapshot.ts'

const PROPOSER_MS_MAX = 2_000

/**
 * Collects the facts about a testnet that planning a Fault needs; null if the testnet is invalid or
 * being deleted.
 */
export function observeFaultedTestnet(
  object: KubernetesObject,
  sources: TestnetSources,
): FaultedTestnet | null {
  const { namespace = '', uid = '', creationTimestamp = '', deletionTimestamp } = object.metadata
  const desired = parseServedDocument(object)
  if (desired?.kind !== 'Testnet' || deletionTimestamp !== undefined) return null
  const { generation = 0 } = parseServedStatus(TestnetStatus, object)
  const network = servingParts(object, sources)[0]?.plan.network ?? null
  // In a resharding the specification describes the successor.
  const name = genesisName({ testnet: desired.metadata.name, generation }, 0)
  const record = sources.members.own.networks.configMaps.get(`${namespace}/${name}`)
  const recorded = record?.metadata.annotations?.[PLACEMENT_ANNOTATION]
  const placement =
    recorded === undefined ? desired.spec.placement : StoredPlacement.parse(JSON.parse(recorded))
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
  const { generation = 0 } = parseServedStatus(TestnetStatus, testnet)
  return listGenerationShardParts(sources, generation, findShardsInAllClusters(testnet, sources))
}

/**
 * Asks the validators for the current proposers of some shards (by default all), in the newest view
 * that any of them reports. The names are those of `proposerName`. A shard without an answer is
 * left out.
 */
export async function fetchProposers(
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
  const addresses = parts.flatMap((part) => listRpcAddresses(part, namespace))
  const reports = (await Promise.all(addresses.map(fetchSeatReport))).flat()
  return describeCommittees(network, {})
    .filter(isSelected)
    .flatMap((committee) => {
      const id = findProposer(reports, committee)
      return id === null ? [] : [proposerName(id, committee.shard)]
    })
}

function listRpcAddresses(
  { plan, isHere, exposedValidators = [] }: PartFound,
  namespace: string,
): string[] {
  if (!isHere) return exposedValidators.flatMap(({ http }) => http ?? [])
  return listShardValidators(plan).map(
    ({ name }) => `${validatorHost(name, namespace)}:${PORTS.http}`,
  )
}

function fetchSeatReport(address: string): Promise<SeatReport[]> {
  return new RpcClient(address).status({ timeoutMs: PROPOSER_MS_MAX }).then(
    (report) => [report],
    () => [], // It may be starting: the others tell.
  )
}
