/**
 * Ties a Testnet to its ledger, before anything else of a reconcile: it finds the testnet's
 * identity, takes over what an earlier Testnet retained or a backup tool copied, and keeps the root
 * Secret and the geneses held as `storage.retention` asks (`objects/ledger-holder.ts`).
 *
 * A backup tool creates objects anew, without UIDs, owner references and status, so a takeover
 * relies on none of these. It adopts the copied Shards, since deleting them would delete their
 * claims; their members then adopt the StatefulSets. The Secret is held last, so a takeover that
 * was interrupted is planned again. `planTakeover` decides, from what `remains.ts` finds.
 */
import { buildOwnerReference, objectKey } from '../../api/kubernetes-object.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { AttemptRecord } from '../../api/resharding.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import {
  ATTEMPT_ANNOTATION,
  formatStartedSets,
  readStartedSets,
  STARTED_ANNOTATION,
} from '../../objects/genesis-config-map.ts'
import { ADOPTED, IDENTITY, LABEL, TESTNET_UID } from '../../objects/labels.ts'
import {
  buildHolderMarks,
  isGoingAway,
  isHeldAsWanted,
  isHeldBy,
  readShardIdentity,
} from '../../objects/ledger-holder.ts'
import { genesisName } from '../../objects/names.ts'
import { placementKey } from '../../plan/network/shard-plan.ts'
import { planTestnet } from '../../plan/testnet/plan-testnet.ts'
import {
  describeGoing,
  describeInactive,
  describeOriginal,
  planTakeover,
  type Standstill,
} from '../../plan/testnet/takeover.ts'
import {
  type FoundShard,
  readRecordedNetwork,
  type TestnetSnapshot,
} from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import { holdRootSecret, readRootSecret, retireGeneration } from '../keys/root-secret.ts'
import type { HubActions } from './hub-actions.ts'
import { findRemains, type FoundLedger, listStartedSets } from './remains.ts'

/** Whether a reconcile goes on. After `changed` or `tookOver` it needs a new snapshot. */
export type Settlement =
  | { readonly kind: 'settled'; readonly identity: string }
  | { readonly kind: 'changed' | 'tookOver' }
  | { readonly kind: 'wait'; readonly standstill: Standstill }

interface LedgerKeeperOptions {
  readonly own: MemberCluster
  readonly jobs: KindInformers
  readonly actions: HubActions
}

export class LedgerKeeper {
  readonly #options: LedgerKeeperOptions
  /** The identities of running testnets, so that their Secret is not read in every reconcile. */
  readonly #settled = new Map<string, { readonly holder: string; readonly identity: string }>()

  constructor(options: LedgerKeeperOptions) {
    this.#options = options
  }

  forget(key: string): void {
    this.#settled.delete(key)
  }

  /** Takes the next step that ties a Testnet to its ledger. @throws ApiError */
  async settle(snapshot: TestnetSnapshot): Promise<Settlement> {
    const { object, desired, hub } = snapshot
    const hasNetwork = hub.observed.generations.length > 0
    const holder = `${object.metadata.uid}/${desired.spec.storage.retention}`
    const known = this.#settled.get(objectKey(object))
    if (hasNetwork && known?.holder === holder) {
      const { identity } = known
      return this.#awaitOriginal(snapshot, identity) ?? this.#holdGeneses(snapshot, identity)
    }
    this.forget(objectKey(object))
    const found = await this.#find(snapshot)
    const { root, maps, identity = snapshot.identity } = found
    const waiting = this.#awaitOriginal(snapshot, identity)
    if (waiting !== null) return waiting
    const isOwnSecret = root !== null && isHeldBy(root.object, object.metadata)
    const isInterrupted =
      root !== null && !isOwnSecret && maps.some((map) => !isHeldBy(map, object.metadata))
    if (!hasNetwork || isInterrupted) return this.#settleRemains(snapshot, found)
    if (root?.secret && (root.identity === undefined || !isHeldAsWanted(root.object, snapshot)))
      await holdRootSecret(this.#options.own.writer, root, { ...snapshot, identity })
    this.#settled.set(objectKey(object), { holder, identity })
    return this.#holdGeneses(snapshot, identity)
  }

  /**
   * Notes in each generation's record the sets whose validators have run. Their Shards and key
   * Secrets do not outlive the Testnet, and a later one must not let an empty disk vote.
   */
  async recordStartedSets({ object, shards, records }: TestnetSnapshot): Promise<void> {
    const { writer, networks } = this.#options.own
    const running = shards.filter(
      ({ status }) => status.activated === true || (status.readyValidators ?? 0) > 0,
    )
    for (const [generation, sets] of Map.groupBy(running, ({ plan }) => plan.network.generation)) {
      const name = genesisName({ testnet: object.metadata.name, generation }, 0)
      const map = networks.configMaps.get(`${object.metadata.namespace ?? ''}/${name}`)
      if (map === undefined || !records.has(generation)) continue
      const before = readStartedSets(map.metadata) ?? new Set()
      const after = before.union(new Set(sets.map(({ plan }) => placementKey(plan))))
      if (after.size === before.size) continue
      const annotations = { [STARTED_ANNOTATION]: formatStartedSets(after) }
      networks.configMaps.note(await writer.merge(map, { metadata: { annotations } }))
    }
  }

  async #find(snapshot: TestnetSnapshot): Promise<FoundLedger> {
    const { object, shards } = snapshot
    const root = await readRootSecret(this.#options.own.session.client, object)
    // Under 0.5.0 the identity was the Testnet's UID, which a copy still finds on its Shards.
    const [shard] = [...shards, ...this.#listOwnOrphans(snapshot)]
    const isOwnSecret = root !== null && isHeldBy(root.object, object.metadata)
    const implied = isOwnSecret
      ? object.metadata.uid
      : shard && readShardIdentity(shard.object.metadata)
    return { root, identity: root?.identity ?? implied, maps: this.#listMaps(snapshot, 'genesis') }
  }

  /** Waits while another Testnet has Shards of this ledger in another cluster. */
  #awaitOriginal({ desired, orphans }: TestnetSnapshot, identity: string): Settlement | null {
    const twin = orphans
      .filter(({ member }) => member.session !== this.#options.own.session)
      .find(({ object }) => readShardIdentity(object.metadata) === identity)
    if (twin === undefined) return null
    const { name, deletionTimestamp } = twin.object.metadata
    if (deletionTimestamp !== undefined)
      return { kind: 'wait', standstill: describeGoing(`Shard ${name}`) }
    return { kind: 'wait', standstill: describeOriginal(desired, twin.plan.cluster ?? '') }
  }

  /**
   * Deletes the address books that were copied with a testnet. They lead to the original's
   * validators in other clusters, and the hub writes those of the copy anew.
   */
  async removeCopiedAddresses(snapshot: TestnetSnapshot): Promise<void> {
    for (const book of this.#listMaps(snapshot, 'peers')) {
      if (book.metadata.ownerReferences === undefined) await this.#options.own.writer.remove(book)
    }
  }

  async #settleRemains(snapshot: TestnetSnapshot, found: FoundLedger): Promise<Settlement> {
    const { object, desired, hub } = snapshot
    const { root, maps, identity = snapshot.identity } = found
    const isOwnSecret = root !== null && isHeldBy(root.object, object.metadata)
    const { ending } = planTestnet(desired, hub.observed)
    const inactive = ending ?? (desired.spec.paused ? 'it is paused' : null)
    if (inactive !== null) {
      const hasRemains = root !== null || maps.length + snapshot.orphans.length > 0
      if (hasRemains && !isOwnSecret)
        return { kind: 'wait', standstill: describeInactive(inactive) }
      if (root?.secret && !isHeldAsWanted(root.object, snapshot))
        await holdRootSecret(this.#options.own.writer, root, { ...snapshot, identity })
      return this.#holdGeneses(snapshot, identity)
    }
    const step = planTakeover(desired, await findRemains(snapshot, found))
    if (step.kind === 'wait') return step
    if (step.kind === 'startAnew') return this.#startAnew(snapshot, found)
    await this.#takeOver({ ...snapshot, identity }, found)
    return { kind: 'tookOver' }
  }

  /** Discards geneses of which no volume is left, and gives a retained Secret a new identity. */
  async #startAnew(snapshot: TestnetSnapshot, { root, maps }: FoundLedger): Promise<Settlement> {
    const { writer } = this.#options.own
    const { metadata } = snapshot.object
    const last = Math.max(0, ...maps.map(readGeneration))
    if (await retireGeneration(writer, root, last)) return { kind: 'changed' }
    for (const map of maps) await writer.remove(map)
    if (maps.length > 0) return { kind: 'changed' }
    const kept = root !== null && isHeldBy(root.object, metadata) ? root.identity : undefined
    const identity = kept ?? metadata.uid ?? ''
    if (root !== null && (kept === undefined || !isHeldAsWanted(root.object, snapshot)))
      await holdRootSecret(writer, root, { ...snapshot, identity })
    return { kind: 'settled', identity }
  }

  async #takeOver(snapshot: TestnetSnapshot, { root, maps }: FoundLedger): Promise<void> {
    const { own, jobs, actions } = this.#options
    const { object, identity } = snapshot
    const marks = buildHolderMarks(snapshot)
    const records = new Map(
      maps
        .filter((map) => readRecordedNetwork(map) !== null)
        .map((map) => [readGeneration(map), resumeRecord(map, snapshot)]),
    )
    await this.removeCopiedAddresses(snapshot)
    // The copy of a Job that checks a cut would keep its name from the next try.
    for (const job of jobs.all().filter((each) => isCopiedCutJob(each, object)))
      await own.writer.remove(job)
    for (const shard of this.#listOwnOrphans(snapshot)) {
      const record = records.get(shard.plan.network.generation)
      if (record === undefined || readShardIdentity(shard.object.metadata) !== identity) continue
      const observed = new Map([[shard.plan.network.generation, record]])
      await actions.giveKeys(shard.plan, own, shard.object, { ...snapshot, records: observed })
      await this.#adopt(shard, snapshot)
    }
    // The newest generation comes first, so that an older one never looks like the ledger.
    for (const map of maps.toSorted((one, other) => readGeneration(other) - readGeneration(one))) {
      const resumed = readRecordedNetwork(map) && records.get(readGeneration(map))
      const annotations = { ...resumed?.annotations, ...marks.annotations }
      own.networks.configMaps.note(
        await own.writer.merge(map, { metadata: { ...marks, annotations } }),
      )
    }
    if (root !== null) await holdRootSecret(own.writer, root, snapshot)
  }

  async #adopt(shard: FoundShard, { object, identity }: TestnetSnapshot): Promise<void> {
    const { writer, shards } = this.#options.own
    const uid = object.metadata.uid ?? ''
    const annotations = { [TESTNET_UID]: uid, [IDENTITY]: identity, [ADOPTED]: 'true' }
    const metadata = { annotations, ownerReferences: [buildOwnerReference(object)] }
    const found = { ...shard.object, metadata: await writer.takeOverSpec(shard.object) }
    shards.note(await writer.merge(found, { metadata }))
  }

  /** Gives the geneses of a testnet's generations an owner, or takes it away. */
  async #holdGeneses(snapshot: TestnetSnapshot, identity: string): Promise<Settlement> {
    const { writer, networks } = this.#options.own
    const maps = this.#listMaps(snapshot, 'genesis')
      .filter((map) => snapshot.records.has(readGeneration(map)))
      .filter((map) => !isGoingAway(map, snapshot.object.metadata))
      .filter((map) => !isHeldAsWanted(map, snapshot))
    for (const map of maps)
      networks.configMaps.note(await writer.merge(map, { metadata: buildHolderMarks(snapshot) }))
    return maps.length > 0 ? { kind: 'changed' } : { kind: 'settled', identity }
  }

  #listOwnOrphans({ orphans }: TestnetSnapshot): readonly FoundShard[] {
    return orphans.filter(({ member }) => member.session === this.#options.own.session)
  }

  #listMaps({ object }: TestnetSnapshot, part: string): readonly KubernetesObject[] {
    const { namespace, name } = object.metadata
    return this.#options.own.networks.configMaps
      .all()
      .filter(({ metadata }) => metadata.namespace === namespace)
      .filter(({ metadata: { labels } }) => labels?.[LABEL.testnet] === name)
      .filter(({ metadata: { labels } }) => labels?.[LABEL.part] === part)
  }
}

function readGeneration({ metadata }: KubernetesObject): number {
  return Number(metadata.labels?.[LABEL.generation])
}

/**
 * The metadata with which a left generation's record goes on under a new Testnet. An attempt counts
 * time and edits from the creation of its Testnet, so both begin again.
 */
function resumeRecord(record: KubernetesObject, snapshot: TestnetSnapshot) {
  const started = formatStartedSets(new Set(listStartedSets(record, snapshot).map(placementKey)))
  const text = record.metadata.annotations?.[ATTEMPT_ANNOTATION]
  const attempt = text && { ...AttemptRecord.parse(JSON.parse(text)), atAgeMs: 0, revision: 0 }
  const annotations = {
    [STARTED_ANNOTATION]: started,
    ...(attempt && { [ATTEMPT_ANNOTATION]: JSON.stringify(attempt) }),
  }
  return { name: record.metadata.name, annotations }
}

function isCopiedCutJob({ metadata }: KubernetesObject, testnet: KubernetesObject): boolean {
  const { namespace, labels = {}, ownerReferences } = metadata
  const isOurs =
    namespace === testnet.metadata.namespace && labels[LABEL.testnet] === testnet.metadata.name
  return isOurs && labels[LABEL.cut] !== undefined && ownerReferences === undefined
}
