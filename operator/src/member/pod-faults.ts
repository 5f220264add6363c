import { AdminClient } from '@shardnet/node/client'
import { deriveBearerToken } from '@shardnet/node/config'
import type { ApiClient } from '../client/api-client.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'
import type { Writer } from '../client/writer.ts'
import { errorMessage } from '../common/error-message.ts'
import type { KubernetesObject, ObjectMetadata } from '../api/kubernetes-object.ts'
import { PORTS, shardSecretName, validatorHost } from '../objects/names.ts'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import {
  type FaultOutcome,
  type FaultWork,
  PAUSE_MS_MAX,
  type PlacedStep,
} from '../plan/faults/fault-actions.ts'
import { computeFaultEndMs, parseTimestampMs } from '../plan/faults/fault-order.ts'
import { targetName } from '../plan/faults/fault-plan.ts'
import type { ShardPlan } from '../plan/network/shard-plan.ts'

/** The longest time for which undoing a fault is retried on a validator that does not answer. */
const UNDO_MS_MAX = 30_000

/**
 * Injects one Fault into pods. A kill deletes the pod. Lasting effects go through the validator's
 * admin API, where they expire by themselves: link rules, a pause, and the hold that keeps a killed
 * validator down.
 */
export class PodFaults {
  readonly uid: string | undefined
  readonly #client: ApiClient
  readonly #writer: Writer
  readonly #name: string
  readonly #namespace: string
  /** The time until which the fault lasts on each validator that was hit, by `shard/validator`. */
  readonly #hitUntilMs = new Map<string, number>()
  /** The reason why a fault will not hit a targeted validator, by `shard/validator`. */
  readonly #misses = new Map<string, string>()
  /**
   * The secrets of the validators' admin tokens by Shard, read once each time that a fault is
   * injected or undone.
   */
  readonly #secrets = new Map<string, Promise<string>>()
  #firstHitMs: number | undefined
  #undoSinceMs: number | undefined

  constructor(client: ApiClient, writer: Writer, { metadata }: KubernetesObject) {
    this.#client = client
    this.#writer = writer
    this.uid = metadata.uid
    this.#name = metadata.name
    this.#namespace = metadata.namespace ?? ''
  }

  /** Injects the fault into the validators that are not hit yet. The next call retries failures. */
  async inject(work: FaultWork): Promise<FaultOutcome> {
    this.#firstHitMs = parseTimestampMs(work.before?.startTime) ?? this.#firstHitMs
    const due = work.steps.filter(({ step }) => {
      const name = targetName(step.target)
      return !this.#misses.has(name) && (this.#hitUntilMs.get(name) ?? 0) <= Date.now()
    })
    const failures = await this.#runSteps(due, (placed) => this.#inject(placed, work))
    return this.#outcome([...failures.values()])
  }

  /** Ends an injected fault early. A validator that is not reached ends it by its deadline. */
  async undo({ steps, fault, before }: FaultWork): Promise<FaultOutcome> {
    this.#undoSinceMs ??= Date.now()
    const lasting = steps.filter(({ step }) => step.kind !== 'pause' && fault.for !== undefined)
    const failed = await this.#runSteps(lasting, async (placed) => {
      const { step } = placed
      const admin = await this.#createAdminClient(placed)
      if (step.kind !== 'shape') await admin.release(this.#name)
      else for (const { id } of step.rules) await admin.clearLinks(id)
    })
    const failures = [...failed]
      .filter(([name]) => this.#hitUntilMs.has(name) || before?.targets.includes(name))
      .map(([, why]) => `the fault could not be ended early: ${why}`)
    const outcome = this.#outcome(failures)
    if (failures.length > 0)
      return Date.now() - this.#undoSinceMs < UNDO_MS_MAX
        ? outcome
        : { ...outcome, undoneMs: Infinity }
    // A paused validator cannot answer until its current slice of the pause is over.
    const pieces = fault.action === 'pause' ? [...this.#hitUntilMs.values()] : []
    return { ...outcome, undoneMs: pieces.reduce((one, other) => Math.max(one, other), Date.now()) }
  }

  /** Returns the final outcome of a fault whose time is over. */
  close(): Promise<FaultOutcome> {
    return Promise.resolve(this.#outcome([]))
  }

  #outcome(failures: readonly string[]): FaultOutcome {
    const hit = new Set(this.#hitUntilMs.keys())
    return {
      hit,
      firstHitMs: this.#firstHitMs,
      failures,
      misses: [...this.#misses.values()].sort(),
    }
  }

  /**
   * Runs `act` for all steps of a fault concurrently, one for each validator. Returns the error
   * messages by `shard/validator`.
   */
  async #runSteps(
    steps: readonly PlacedStep[],
    act: (placed: PlacedStep) => Promise<void>,
  ): Promise<ReadonlyMap<string, string>> {
    this.#secrets.clear()
    const failures = steps.map(async (placed) => {
      try {
        await act(placed)
        return []
      } catch (error) {
        return [[targetName(placed.step.target), errorMessage(error)] as const]
      }
    })
    return new Map((await Promise.all(failures)).flat())
  }

  async #inject(placed: PlacedStep, { fault, order }: FaultWork): Promise<void> {
    const { step } = placed
    if (fault.for === undefined) return this.#killOnce(placed, Date.parse(order.time))
    const pod = step.kind === 'kill' ? await this.#findPod(placed) : undefined
    if (pod === null) throw new RangeError(`${podName(placed)} has no pod`)
    const admin = await this.#createAdminClient(placed)
    const nowMs = Date.now()
    const restMs = Math.ceil(computeFaultEndMs(fault, order, this.#firstHitMs ?? nowMs) - nowMs)
    if (restMs <= 0) return
    const forMs = step.kind === 'pause' ? Math.min(restMs, PAUSE_MS_MAX) : restMs
    if (step.kind === 'pause') await admin.pause(forMs)
    if (step.kind === 'shape' && step.rules.length === 0) {
      this.#misses.set(targetName(step.target), 'no other validator is left to cut it off from')
      return
    }
    if (step.kind === 'shape')
      await admin.putLinksAmong(
        step.committees,
        step.rules.map((rule) => ({ ...rule, forMs })),
      )
    // The hold is on its disk first, so that the pod that replaces it does not start a validator.
    if (pod !== undefined && (await admin.hold(this.#name, forMs)).isRunning)
      await this.#writer.kill(pod)
    this.#noteHit(placed, nowMs + forMs)
  }

  /**
   * Kills the pod of a validator that a fault targets, unless it was created after the fault was
   * ordered and so replaces a killed one. Creation times are in whole seconds: a pod of the same
   * second counts as older.
   */
  async #killOnce(placed: PlacedStep, orderedMs: number): Promise<void> {
    const pod = await this.#findPod(placed)
    if (pod === null) {
      this.#misses.set(targetName(placed.step.target), `${podName(placed)} had no pod to kill`)
      return
    }
    if (Date.parse(pod.creationTimestamp ?? '') <= orderedMs) await this.#writer.kill(pod)
    this.#noteHit(placed, Infinity)
  }

  #noteHit({ step }: PlacedStep, untilMs: number): void {
    this.#firstHitMs ??= Date.now()
    this.#hitUntilMs.set(targetName(step.target), untilMs)
  }

  /**
   * Fetches the metadata of the pod of a validator that a fault targets; null if there is no such
   * pod.
   */
  async #findPod(placed: PlacedStep): Promise<ObjectMetadata | null> {
    const named = { namespace: this.#namespace, name: podName(placed) }
    return (await this.#client.find(RESOURCES.pods, named))?.metadata ?? null
  }

  async #createAdminClient(placed: PlacedStep): Promise<AdminClient> {
    const { part, step } = placed
    const secret = this.#secrets.get(part.name) ?? this.#readAdminSecret(part)
    this.#secrets.set(part.name, secret)
    const host = validatorHost(podName(placed), this.#namespace)
    const holder = { ...step.target, generation: part.network.generation }
    return new AdminClient(`${host}:${PORTS.admin}`, deriveBearerToken(await secret, holder))
  }

  async #readAdminSecret(part: ShardPlan): Promise<string> {
    const named = { namespace: this.#namespace, name: shardSecretName(part) }
    const path = objectPath(RESOURCES.secrets, named)
    const secret = (await this.#client.request({ verb: 'get', path })) as {
      readonly data?: Readonly<Record<string, string>>
    }
    return Buffer.from(secret.data?.[SHARD_SECRET_KEYS.admin] ?? '', 'base64').toString()
  }
}

function podName({ step, part }: PlacedStep): string {
  return `${part.name}-${step.target.validator}`
}
