import { servedStatus } from '../api/cluster-object.ts'
import type { Shard } from '../api/shard.ts'
import { ShardStatus } from '../api/testnet-status.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError, isWithoutNodePort } from '../client/api-error.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { isWatchedKind, type OperatorMetrics } from '../client/operator-metrics.ts'
import type { Writer } from '../client/writer.ts'
import { budgetOwnerOf } from '../objects/disruption-budget.ts'
import { driftOf } from '../objects/drift.ts'
import { isOwnedBy, objectKey, type KubernetesObject, ownerOf } from '../api/kubernetes-object.ts'
import { LABEL } from '../objects/labels.ts'
import { budgetIn, shardChildren } from '../objects/shard-children.ts'
import { nodePortsExhausted, podsRefused, type PodProblem } from '../plan/kubernetes/pod-problem.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'
import type { SetReport } from '../plan/shard/shard-snapshot.ts'
import { defaultImageOf, needsBudget } from '../plan/shard/shard-status.ts'
import { statefulSetReport } from './set-report.ts'
import { growDisks, growNewDisks } from './shard-disks.ts'

/** Informers for the objects that a Shard owns. */
export interface ChildInformers {
  readonly statefulSets: KindInformers
  readonly services: KindInformers
  readonly budgets: KindInformers
  /** Volume claims, cached as their `claimSummary`. */
  readonly claims: KindInformers
}

export interface ShardChildrenOptions {
  readonly informers: ChildInformers & { readonly shards: KindInformers }
  readonly client: ApiClient
  readonly writer: Writer
  readonly metrics: OperatorMetrics
  readonly defaultImage: string
}

/** Applies the StatefulSet, Services and disruption budget of each Shard, and corrects drift. */
export class ShardChildren {
  readonly #options: ShardChildrenOptions
  /** By Shard: its generation when the set was applied last. */
  readonly #applied = new Map<string, number | undefined>()

  constructor(options: ShardChildrenOptions) {
    this.#options = options
  }

  set(shard: KubernetesObject): KubernetesObject | undefined {
    return this.#options.informers.statefulSets.get(objectKey(shard))
  }

  setReport(shard: KubernetesObject): SetReport | null {
    const set = this.set(shard)
    return set === undefined ? null : statefulSetReport(set)
  }

  /** What a Shard runs that names no image. */
  defaultImage(object: KubernetesObject, shard: Shard, before: ShardStatus): string {
    const set = this.setReport(object)
    const inherited = before.defaultImage ?? this.#predecessorImage(object, shard)
    return defaultImageOf({ shard, set, before }, this.#options.defaultImage, inherited)
  }

  #predecessorImage({ metadata }: KubernetesObject, { spec }: Shard): string | undefined {
    const { predecessor } = spec.network
    if (predecessor === undefined) return undefined
    return this.#options.informers.shards
      .all()
      .filter((each) => each.metadata.namespace === metadata.namespace)
      .filter(({ metadata: { labels = {} } }) => labels[LABEL.testnet] === spec.testnet)
      .filter((each) => each.metadata.labels?.[LABEL.generation] === `${predecessor.generation}`)
      .flatMap((each) => servedStatus(ShardStatus, each).defaultImage ?? [])
      .at(0)
  }

  budget({ metadata }: KubernetesObject, shard: Shard): KubernetesObject | undefined {
    const name = budgetOwnerOf(shardPlanOf(shard))
    return this.#options.informers.budgets.get(`${metadata.namespace ?? ''}/${name}`)
  }

  /**
   * Applies what is missing or differs. Returns what the API server refuses of it: the rest goes
   * on.
   */
  async apply(
    object: KubernetesObject,
    asked: Shard,
    before: ShardStatus,
  ): Promise<PodProblem | null> {
    const { namespace = '' } = object.metadata
    const context = { namespace, owner: ownerOf(object), operatorImage: this.#options.defaultImage }
    const there = this.set(object)
    const { shard, podProblem } = await growDisks(this.#options, asked, there)
    const wanted = shardChildren(shard, this.defaultImage(object, shard, before), context, there)
    let refused = podProblem ?? (await this.#growNewDisks(shard, there, before))
    for (const child of wanted) {
      const isBudget = child.kind === 'PodDisruptionBudget'
      const set = this.setReport(object)
      if (isBudget && !needsBudget({ shard, set, before }, budgetIn(shard))) continue
      const informer = this.#informerOf(child)
      const found = informer.get(objectKey(child))
      const isChanged = child.kind === 'StatefulSet' && this.#isChanged(object, before)
      const drift =
        found === undefined ? 'missing' : (driftOf(child, found) ?? (isChanged ? 'spec' : null))
      const isHopeless = refused?.reason === 'NodePortsExhausted' && child.kind === 'Service'
      if (drift === null || isHopeless) continue
      try {
        informer.note(await this.#options.writer.apply(child, found?.metadata ?? null))
        if (child.kind === 'StatefulSet')
          this.#applied.set(objectKey(object), object.metadata.generation)
      } catch (error) {
        refused = refusalOf(shard, child, error)
        continue
      }
      const isOld = before.observedGeneration === object.metadata.generation
      if (isOld && isWatchedKind(child.kind) && (!isBudget || before.activated === true)) {
        this.#options.metrics.handles.drift.inc({ kind: child.kind })
      }
    }
    await this.#removeOthers(object, wanted)
    return refused
  }

  async #growNewDisks(
    shard: Shard,
    set: KubernetesObject | undefined,
    { activated = false }: ShardStatus,
  ): Promise<PodProblem | null> {
    const { informers, writer } = this.#options
    return activated && set !== undefined
      ? growNewDisks({ ...informers, writer }, shard, set)
      : null
  }

  forget(key: string): void {
    this.#applied.delete(key)
  }

  /**
   * True when a Shard changed since its set was applied. A field that it has no more is no drift,
   * as others may have set it, and only applying the set anew takes out what was ours.
   */
  #isChanged(object: KubernetesObject, { observedGeneration }: ShardStatus): boolean {
    const { generation } = object.metadata
    const isReported = observedGeneration === undefined || observedGeneration === generation
    return !isReported && this.#applied.get(objectKey(object)) !== generation
  }

  /** Deletes the Services of validators that are no longer exposed. */
  async #removeOthers(
    object: KubernetesObject,
    wanted: readonly KubernetesObject[],
  ): Promise<void> {
    const keys = new Set(wanted.map(objectKey))
    const others = this.#options.informers.services
      .all()
      .filter((service) => isOwnedBy(service, object.metadata) && !keys.has(objectKey(service)))
    for (const service of others) await this.#options.writer.remove(service)
  }

  #informerOf({ kind }: KubernetesObject): KindInformers {
    const { statefulSets, services, budgets } = this.#options.informers
    if (kind === 'StatefulSet') return statefulSets
    return kind === 'Service' ? services : budgets
  }
}

/**
 * Turns an API error for one child into a problem that lets the others proceed.
 * @throws any other error
 */
function refusalOf(shard: Shard, { kind }: KubernetesObject, error: unknown): PodProblem {
  if (isWithoutNodePort(error)) return nodePortsExhausted(shard, error.message)
  if (kind === 'StatefulSet' && isApiError(error, 422)) return podsRefused(error.message)
  throw error
}
