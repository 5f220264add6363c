/**
 * The hub's coordinator of one generation without a dealer. `key-coordinators.ts` advances it from
 * the reconciles of the Testnet, and its rounds run in the background.
 *
 * The generation's first genesis ConfigMap begins with the parameters, and the pods start with
 * those. A round of the ceremony asks the pods for their reports, and publishes what `planCeremony`
 * decides: first the registry of their key records, and then, once a pod proves the draw of seats,
 * the genesis, which makes the ConfigMap immutable. Each write is conditional on the version that
 * was read. So one leader cannot overwrite another's registry, and a new leader goes on from that
 * ConfigMap. The pods are annotated after a write, so that their kubelets update the mount sooner.
 *
 * Afterwards a `Registrar` looks for new keys in the Shards that have pods that are not ready. A
 * key is first written on the pod's volume claim, and no other key is signed for that claim. A
 * registration can end an epoch, so a faulty pod must not get one at will.
 */
import { type CeremonyReport, fetchCeremonyReport } from '@shardnet/node/client'
import { deriveOwnerSeed, parseCeremonyDraft } from '@shardnet/node/config'
import { parseUnprovenGenesis } from '@shardnet/node/genesis'
import { seatName, type ValidatorId } from '@shardnet/protocol/wire'
import { gunzipSync } from 'node:zlib'
import { packCeremonyGenesis, type NetworkGenesis } from '../../objects/genesis-config-map.ts'
import { PORTS, validatorHost } from '../../objects/names.ts'
import { planCeremony } from '../../plan/keys/ceremony.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { formatShardSetName, listShardValidators } from '../../plan/network/shard-plan.ts'
import { Registrar } from '../../keys/registrar.ts'
import { findOwnerKeyProblem } from './drain-orders.ts'
import { saveGenesisCopy } from './genesis-copy.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import { readRootKey } from './root-secret.ts'
import { admitNewValidatorKey, refreshPodMounts } from '../clusters/validator-marks.ts'

export interface KeyCoordinatorOptions {
  readonly own: MemberCluster
  /**
   * Replaces a generation's genesis ConfigMap, unless it has changed since the testnet was
   * observed.
   */
  readonly publish: (next: NetworkGenesis, snapshot: TestnetSnapshot) => Promise<void>
  /** Overrides a pod's address, which is by default its DNS name and HTTP port. */
  readonly addressOf?: ((pod: string) => string) | undefined
}

/**
 * The inputs of one polling round of a ceremony's coordinator: the observed testnet and its
 * published genesis or draft.
 */
interface Round {
  readonly snapshot: TestnetSnapshot
  readonly published: NetworkGenesis
}

const PAUSE_MS = 1_000
/**
 * The pause after a polling round of a ceremony's coordinator, in multiples of the round's
 * duration, which validators can prolong.
 */
const PAUSE_PER_ROUND = 2
const ASKED_AT_ONCE = 32
/** The time without progress after which a ceremony is reported as a problem. */
const OVERDUE_MS = 60_000
const REFRESH_AGAIN_MS = 5_000

export class KeyCoordinator {
  readonly #options: KeyCoordinatorOptions
  #registrar: Registrar | null = null
  #notBeforeMs = 0
  #sinceMs = performance.now()
  #refreshed = { of: '', atMs: 0 }
  #failure: { readonly error: unknown } | null = null
  /** The UID of the Shard that owns the Secret with the genesis; unset until that is written. */
  #copyOwner: string | undefined
  /** The last content of a ceremony's genesis ConfigMap, which cannot be rebuilt. */
  published: NetworkGenesis
  /** The message that says why the ceremony is waiting; undefined until validators were asked. */
  waitsFor: string | undefined
  problem: Cause | null = null

  constructor(published: NetworkGenesis, options: KeyCoordinatorOptions) {
    this.published = published
    this.#options = options
  }

  /** Writes the second copy of the genesis, once the ceremony is over. @throws ApiError */
  async keepCopy({ shards }: TestnetSnapshot): Promise<void> {
    const { network, networkId } = this.published
    const owner = shards.find(({ plan }) => plan.name === formatShardSetName(network, 0))?.object
    if (networkId === null || owner === undefined || owner.metadata.uid === this.#copyOwner) return
    await saveGenesisCopy(this.#options.own, this.published, owner)
    this.#copyOwner = owner.metadata.uid
  }

  /**
   * Starts a background round of the ceremony or of key registrations if one is due. Returns after
   * how many milliseconds to call again.
   * @throws the error of the last round, if it failed.
   */
  advance(snapshot: TestnetSnapshot): number {
    const { published } = this
    const isInCeremony = published.networkId === null
    const ids = snapshot.shards
      .filter(({ plan }) => plan.network.generation === published.network.generation)
      .filter(({ plan, status }) => isInCeremony || status.readyValidators !== plan.ordinals.count)
      .flatMap(({ plan }) => listShardValidators(plan))
      .map(({ shard, validator }) => ({ shard, validator }))
    if (ids.length === 0) {
      this.problem = this.#failure = null
      return Number.POSITIVE_INFINITY
    }
    if (performance.now() >= this.#notBeforeMs) void this.#run(snapshot, ids)
    if (this.#failure !== null) throw this.#failure.error
    return PAUSE_MS / 2
  }

  async #run(snapshot: TestnetSnapshot, ids: readonly ValidatorId[]): Promise<void> {
    const { published } = this
    const startMs = performance.now()
    this.#notBeforeMs = Number.POSITIVE_INFINITY
    try {
      if (published.networkId === null) await this.#holdCeremony({ snapshot, published }, ids)
      else await this.#register({ snapshot, published }, ids)
      this.#failure = null
    } catch (error) {
      this.#failure = { error }
    } finally {
      const endMs = performance.now()
      this.#notBeforeMs = endMs + Math.max(PAUSE_MS, PAUSE_PER_ROUND * (endMs - startMs))
    }
  }

  async #holdCeremony(round: Round, ids: readonly ValidatorId[]): Promise<void> {
    const reports = await this.#fetchReports(round, ids)
    const step = planCeremony(
      parseCeremonyDraft(publishedGenesisText(round)),
      (id) => reports.get(seatName(id)) ?? null,
    )
    if (step.kind !== 'wait') {
      const document = step.kind === 'publishRegistry' ? step.draft : step.genesis
      const published = packCeremonyGenesis(round.published.network, document)
      await this.#options.publish(published, round.snapshot)
      this.problem = null
      return this.#refresh({ ...round, published }, ids)
    }
    const { message } = step
    if (message !== this.waitsFor) this.#sinceMs = performance.now()
    this.waitsFor = message
    const isProblem = step.isRefused || performance.now() - this.#sinceMs >= OVERDUE_MS
    const reason = step.isRefused ? 'CeremonyRefused' : 'CeremonyWaiting'
    this.problem = isProblem ? { reason, message } : null
    const unaware = ids.filter((id) => {
      const report = reports.get(seatName(id))
      return report?.registry === null && report.refusal === null
    })
    if (step.phase === 'draw') await this.#refresh(round, unaware)
  }

  async #register(round: Round, ids: readonly ValidatorId[]): Promise<void> {
    const { own } = this.#options
    const reports = await this.#fetchReports(round, ids)
    const unaware = ids.filter((id) => reports.has(seatName(id)))
    await this.#refresh(round, unaware)
    const root = await readRootKey(own.session.client, round.snapshot.object)
    const { generation } = round.published.network
    const isOwner = findOwnerKeyProblem(round.snapshot, generation, root) === undefined
    this.#registrar ??= new Registrar(parseUnprovenGenesis(publishedGenesisText(round)))
    const claims = await this.#registrar.step({
      ids,
      addressOf: (id) => this.#resolveAddress(round, id),
      ownerSeed: root && isOwner ? deriveOwnerSeed(root).reveal() : null,
      admit: (id, peerKey) => admitNewValidatorKey(own, validatorPodName(round, id), peerKey),
    })
    const claim = claims.find(({ isRefused }) => isRefused) ?? claims[0]
    const reason = claim?.isRefused === true ? 'KeyRefused' : 'KeyRegistering'
    this.problem =
      claim === undefined
        ? null
        : { reason, message: `${validatorPodName(round, claim.id).name}: ${claim.message}.` }
  }

  /** Fetches the ceremony reports of the validators that give one, by validator id. */
  async #fetchReports(round: Round, ids: readonly ValidatorId[]) {
    const reports = new Map<string, CeremonyReport>()
    await forEach(ids, async (id) => {
      const report = await fetchCeremonyReport(this.#resolveAddress(round, id))
      if (report !== null) reports.set(seatName(id), report)
    })
    return reports
  }

  /**
   * Makes validators' pods reload their genesis ConfigMap. This is repeated, since a kubelet may
   * see the pod's annotation before the new ConfigMap.
   */
  async #refresh(round: Round, ids: readonly ValidatorId[]): Promise<void> {
    const of = round.published.networkId ?? 'registry'
    const atMs = performance.now()
    if (of === this.#refreshed.of && atMs - this.#refreshed.atMs < REFRESH_AGAIN_MS) return
    this.#refreshed = { of, atMs }
    await forEach(ids, (id) => refreshPodMounts(this.#options.own, validatorPodName(round, id)))
  }

  #resolveAddress(round: Round, id: ValidatorId): string {
    const { name, namespace } = validatorPodName(round, id)
    return this.#options.addressOf?.(name) ?? `${validatorHost(name, namespace)}:${PORTS.http}`
  }
}

function publishedGenesisText({ published }: Round): string {
  return gunzipSync(published.genesis).toString()
}

function validatorPodName({ snapshot, published }: Round, { shard, validator }: ValidatorId) {
  const { namespace = '' } = snapshot.object.metadata
  return { namespace, name: `${formatShardSetName(published.network, shard)}-${validator}` }
}

async function forEach(ids: readonly ValidatorId[], work: (id: ValidatorId) => Promise<void>) {
  const rest = ids.values()
  await Promise.all(
    Array.from({ length: ASKED_AT_ONCE }, async () => {
      for (const id of rest) await work(id)
    }),
  )
}
