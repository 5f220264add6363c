import { parseServedStatus } from '../api/cluster-object.ts'
import type { Shard } from '../api/shard.ts'
import { ShardStatus } from '../api/testnet-status.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError, isNodePortExhausted } from '../client/api-error.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { isWatchedKind, type OperatorMetrics } from '../client/operator-metrics.ts'
import type { Writer } from '../client/writer.ts'
import { disruptionBudgetOwnerName } from '../objects/disruption-budget.ts'
import { findDrift } from '../objects/drift.ts'
import {
  isOwnedBy,
  objectKey,
  type KubernetesObject,
  buildOwnerReference,
} from '../api/kubernetes-object.ts'
import { ADOPTED, LABEL } from '../objects/labels.ts'
import { resolveMaxUnavailable, buildShardChildren } from '../objects/shard-children.ts'
import {
  nodePortsExhaustedProblem,
  podsRefusedProblem,
  type PodProblem,
} from '../plan/kubernetes/pod-problem.ts'
import { toShardPlan } from '../plan/network/shard-object.ts'
import type { SetReport } from '../plan/shard/shard-snapshot.ts'
import { resolveDefaultImage, needsDisruptionBudget } from '../plan/shard/shard-status.ts'
import { summariseStatefulSet } from './set-report.ts'
import { growShardVolumeClaims, growReplacedVolumeClaims } from './shard-disks.ts'

/** Informers for the objects that a Shard owns. */
export interface ChildInformers {
  readonly statefulSets: KindInformers
  readonly services: KindInformers
  readonly budgets: KindInformers
  /** Volume claims, cached as their `summariseVolumeClaim`. */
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
  /** The `metadata.generation` of each Shard when its StatefulSet was last applied. */
  readonly #applied = new Map<string, number | undefined>()

  constructor(options: ShardChildrenOptions) {
    this.#options = options
  }

  set(shard: KubernetesObject): KubernetesObject | undefined {
    return this.#options.informers.statefulSets.get(objectKey(shard))
  }

  setReport(shard: KubernetesObject): SetReport | null {
    const set = this.set(shard)
    return set === undefined ? null : summariseStatefulSet(set)
  }

  /** Returns the image that a Shard runs if its spec names none. */
  defaultImage(object: KubernetesObject, shard: Shard, before: ShardStatus): string {
    const set = this.setReport(object)
    const inherited = before.defaultImage ?? this.#predecessorImage(object, shard)
    const isAdopted = object.metadata.annotations?.[ADOPTED] !== undefined
    return resolveDefaultImage(
      { shard, set, before },
      this.#options.defaultImage,
      inherited,
      isAdopted,
    )
  }

  #predecessorImage({ metadata }: KubernetesObject, { spec }: Shard): string | undefined {
    const { predecessor } = spec.network
    if (predecessor === undefined) return undefined
    return this.#options.informers.shards
      .all()
      .filter((each) => each.metadata.namespace === metadata.namespace)
      .filter(({ metadata: { labels = {} } }) => labels[LABEL.testnet] === spec.testnet)
      .filter((each) => each.metadata.labels?.[LABEL.generation] === `${predecessor.generation}`)
      .flatMap((each) => parseServedStatus(ShardStatus, each).defaultImage ?? [])
      .at(0)
  }

  budget({ metadata }: KubernetesObject, shard: Shard): KubernetesObject | undefined {
    const name = disruptionBudgetOwnerName(toShardPlan(shard))
    return this.#options.informers.budgets.get(`${metadata.namespace ?? ''}/${name}`)
  }

  /**
   * Applies the Shard's missing or drifted child objects, such as its StatefulSet. If the API
   * server refuses one, the others are still applied and the refusal is returned.
   */
  async apply(
    object: KubernetesObject,
    asked: Shard,
    before: ShardStatus,
  ): Promise<PodProblem | null> {
    const { namespace = '' } = object.metadata
    const context = {
      namespace,
      owner: buildOwnerReference(object),
      operatorImage: this.#options.defaultImage,
    }
    const there = this.set(object)
    const { shard, podProblem } = await growShardVolumeClaims(this.#options, asked, there)
    const wanted = buildShardChildren(
      shard,
      this.defaultImage(object, shard, before),
      context,
      there,
    )
    let refused = podProblem ?? (await this.#growNewDisks(shard, there, before))
    for (const child of wanted) {
      const isBudget = child.kind === 'PodDisruptionBudget'
      const set = this.setReport(object)
      if (isBudget && !needsDisruptionBudget({ shard, set, before }, resolveMaxUnavailable(shard)))
        continue
      const informer = this.#selectInformer(child)
      const found = informer.get(objectKey(child))
      const isChanged = child.kind === 'StatefulSet' && this.#isChanged(object, before)
      const drift =
        found === undefined ? 'missing' : (findDrift(child, found) ?? (isChanged ? 'spec' : null))
      const isHopeless = refused?.reason === 'NodePortsExhausted' && child.kind === 'Service'
      if (drift === null || isHopeless) continue
      try {
        informer.note(await this.#options.writer.apply(child, found?.metadata ?? null))
        if (child.kind === 'StatefulSet')
          this.#applied.set(objectKey(object), object.metadata.generation)
      } catch (error) {
        refused = toRefusalProblem(shard, child, error)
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
      ? growReplacedVolumeClaims({ ...informers, writer }, shard, set)
      : null
  }

  forget(key: string): void {
    this.#applied.delete(key)
  }

  /**
   * Whether a Shard has changed since its StatefulSet was applied. A removed field does not show as
   * drift, as others may have set it, so only a new apply removes it.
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

  #selectInformer({ kind }: KubernetesObject): KindInformers {
    const { statefulSets, services, budgets } = this.#options.informers
    if (kind === 'StatefulSet') return statefulSets
    return kind === 'Service' ? services : budgets
  }
}

/**
 * Turns an API error for one of a Shard's child objects into a problem that lets the others
 * proceed.
 * @throws any other error
 */
function toRefusalProblem(shard: Shard, { kind }: KubernetesObject, error: unknown): PodProblem {
  if (isNodePortExhausted(error)) return nodePortsExhaustedProblem(shard, error.message)
  if (kind === 'StatefulSet' && isApiError(error, 422)) return podsRefusedProblem(error.message)
  throw error
}
