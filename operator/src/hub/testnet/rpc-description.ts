import type {
  FaultDescription,
  NetworkDescription,
  TestnetDescription,
} from '@shardnet/rpc-node/description'
import { parseServedDocument, parseServedStatus } from '../../api/cluster-object.ts'
import { FaultStatus } from '../../api/fault-status.ts'
import { formatFault } from '../../api/fault-text.ts'
import type { KubernetesObject, ObjectMetadata } from '../../api/kubernetes-object.ts'
import { PORTS, validatorHostPattern } from '../../objects/names.ts'
import { type AddressBook, buildAddressBook } from '../../plan/network/address-book.ts'
import { parseTimestampMs } from '../../plan/faults/fault-order.ts'
import { parseTargetNames, parseFaultWindow } from '../../plan/faults/fault-plan.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import { describeBrokenLinks } from '../../plan/status/links.ts'
import type { Plan } from '../../plan/testnet/plan-testnet.ts'
import { listGenerationShardParts, type TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'

/**
 * Maximum number of faults in the testnet description that the RPC node reads. Those that end last
 * are kept.
 */
const FAULTS_MAX = 32
/**
 * Maximum number of validator addresses that the RPC node's testnet description lists for one
 * generation, so that a ConfigMap holds three generations.
 */
const ADDRESSES_MAX = 2_048

/**
 * Builds the description of a testnet that its RPC node reads. Pure, and independent of the clock,
 * so it is written again only when the testnet changes.
 * @param faults the Faults of all testnets.
 */
export function describeTestnetForRpcNode(
  { object: { metadata }, desired, shards, hub, before }: TestnetSnapshot,
  { serving, resharding }: Plan,
  { own, faults }: { readonly own: MemberCluster; readonly faults: readonly KubernetesObject[] },
): TestnetDescription {
  const networks = hub.observed.generations
    .filter(({ networkId, isEnding }) => networkId !== '' && isEnding !== true)
    .map(({ network, networkId }): NetworkDescription => {
      const { generation, shards: count, validatorsPerShard } = network
      const book = buildAddressBook(listGenerationShardParts(own, generation, shards), 'http')
      const addresses = listShardAddresses(network, book)
      return { generation, networkId, shards: count, validatorsPerShard, addresses }
    })
  const hasGenesis = networks.some(({ generation }) => generation === serving.generation)
  const isPartition = before.conditions?.some(
    ({ type, reason }) => type === 'Available' && reason === 'LinkDown',
  )
  const links = describeBrokenLinks(before.brokenLinks ?? [], isPartition === true)
  return {
    name: metadata.name,
    ...(links && { links }),
    corsOrigins: desired.spec.corsOrigins ?? [],
    serving: hasGenesis ? serving.generation : null,
    networks,
    faults: faults
      .flatMap((fault) => describeFault(fault, metadata) ?? [])
      .sort((one, other) => one.endsAtMs - other.endsAtMs || one.id.localeCompare(other.id))
      .slice(-FAULTS_MAX),
    resharding: resharding && {
      shards: resharding.to.shards,
      isPaused: resharding.phase !== 'standby' && serving.generation !== resharding.to.generation,
      message: resharding.problem?.message ?? resharding.message,
    },
  }
}

/**
 * Lists each shard's RPC addresses: a template if the shard lies wholly in this cluster, or else
 * one address for each validator. The names have no namespace, so that a copy of the description in
 * another namespace does not lead to the original's validators.
 */
function listShardAddresses(
  network: NetworkPlan,
  { local, exposedValidators }: AddressBook,
): NetworkDescription['addresses'] {
  const { shards, validatorsPerShard } = network
  const length = Math.min(validatorsPerShard, Math.ceil(ADDRESSES_MAX / shards))
  const partsByShard = Map.groupBy(local, ({ shard }) => shard)
  const remote = new Map(
    exposedValidators.map((each) => [`${each.shard}/${each.validator}`, each.address]),
  )
  return Array.from({ length: shards }, (_, shard) => {
    const template = `${validatorHostPattern(network)}:${PORTS.http}`.replaceAll(
      '{shard}',
      `${shard}`,
    )
    const parts = partsByShard.get(shard) ?? []
    if (parts.some(({ count }) => count === validatorsPerShard)) return template
    return Array.from({ length }, (_each, validator) =>
      parts.some(({ start, count }) => validator >= start && validator < start + count)
        ? template.replace('{validator}', `${validator}`)
        : (remote.get(`${shard}/${validator}`) ?? null),
    )
  })
}

/** The targets and times of a Fault; null if it belongs to another testnet or has not started. */
export function describeFault(
  object: KubernetesObject,
  testnet: ObjectMetadata,
): FaultDescription | null {
  if (object.metadata.namespace !== testnet.namespace) return null
  const { testnetUid, startTime, endTime, targets = [] } = parseServedStatus(FaultStatus, object)
  const startedAtMs = parseTimestampMs(startTime)
  if (testnetUid !== testnet.uid || startedAtMs === undefined) return null
  const fault = parseServedDocument(object)
  if (fault?.kind !== 'Fault') return null
  return {
    id: fault.metadata.name,
    action: fault.spec.action,
    text: formatFault(fault.spec),
    targets: [...parseTargetNames(targets)],
    startedAtMs,
    endsAtMs: parseTimestampMs(endTime) ?? startedAtMs + parseFaultWindow(fault.spec).forMs,
  }
}
