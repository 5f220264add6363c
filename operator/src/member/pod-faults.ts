import { AdminClient, RpcClient } from '@shardnet/node/client'
import { must } from '@shardnet/protocol/primitives'
import { proposerOf } from '@shardnet/protocol/wire'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'
import type { Writer } from '../client/writer.ts'
import { errorMessage } from '../error-message.ts'
import type { ObjectMetadata } from '../objects/kubernetes-object.ts'
import { PORTS, shardSecretName } from '../objects/names.ts'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import {
  type FaultOutcome,
  type FaultWindow,
  isToBeKilled,
  PAUSE_MS_MAX,
} from '../plan/fault-actions.ts'
import type { FaultStep } from '../plan/fault-plan.ts'
import { type ShardPlan, validatorsOf } from '../plan/shard-plan.ts'

/** Where a Fault acts: its uid, and what of its testnet runs in this cluster. */
export interface FaultPlace {
  readonly uid: string
  readonly namespace: string
  readonly parts: readonly ShardPlan[]
}

/** One step, with the part of a shard that its validator is in. */
interface Target {
  readonly step: FaultStep
  readonly shard: ShardPlan
  readonly namespace: string
}

/** What was done for one Fault, by the names of pods. */
interface Progress {
  /** Until when what is in needs nothing. */
  readonly doneUntilMs: Map<string, number>
  /** To be killed, and not there: these are not counted as killed. */
  readonly absent: Set<string>
}

const PROPOSER_MS_MAX = 2_000
/**
 * A validator that was to be killed once is not killed again in this time, which is more than a
 * second.
 */
const ONCE_REMEMBERED_MS = 60_000

/**
 * Injects faults into pods: a kill deletes the pod, and all other actions use the validator's admin
 * API, where they expire by themselves.
 */
export class PodFaults {
  readonly #client: ApiClient
  readonly #writer: Writer
  /** By the uid of the Fault. */
  readonly #progress = new Map<string, Progress>()

  constructor(client: ApiClient, writer: Writer) {
    this.#client = client
    this.#writer = writer
  }

  /**
   * Who may propose in each shard, in the newest view that a validator of it tells; none where
   * nobody answers.
   */
  async proposers({ parts, namespace }: FaultPlace): Promise<ReadonlyMap<number, number>> {
    const views = await Promise.all(parts.map((shard) => newestView(shard, namespace)))
    const known = parts.flatMap(({ shard, network }, index) => {
      const view = must(views[index], 'each part was asked for its view')
      return view === 0 ? [] : [[shard, proposerOf(view, network.validatorsPerShard)] as const]
    })
    return new Map(known)
  }

  /**
   * Puts in what is not in yet, for the rest of its time. What fails is tried again with the next
   * call.
   */
  async inject(
    steps: readonly FaultStep[],
    place: FaultPlace,
    window: FaultWindow,
  ): Promise<FaultOutcome> {
    const progress = this.#progress.get(place.uid) ?? { doneUntilMs: new Map(), absent: new Set() }
    this.#progress.set(place.uid, progress)
    const outcomes = await Promise.allSettled(
      targetsOf(steps, place).map((target) => this.#inject(target, window, progress)),
    )
    const failures = outcomes.flatMap((outcome) =>
      outcome.status === 'rejected' ? [errorMessage(outcome.reason)] : [],
    )
    return { steps: steps.length, failures, absent: progress.absent.size }
  }

  async #inject(target: Target, window: FaultWindow, progress: Progress): Promise<void> {
    const { step } = target
    const { doneUntilMs } = progress
    const name = podName(target)
    const nowMs = Date.now()
    if ((doneUntilMs.get(name) ?? 0) > nowMs) return
    if (step.kind === 'kill') return this.#kill(target, window, progress)
    const restMs = window.endMs - nowMs
    if (restMs <= 0) return
    const lastsMs = step.kind === 'pause' ? Math.min(restMs, PAUSE_MS_MAX) : Math.max(1, restMs)
    const admin = await this.#adminOf(target)
    if (step.kind === 'pause') await admin.pause(lastsMs)
    else await admin.putLinks(step.rules.map((rule) => ({ ...rule, forMs: lastsMs })))
    doneUntilMs.set(name, nowMs + lastsMs)
  }

  /** Kills the pod that was found, and no later one of its name. */
  async #kill(
    target: Target,
    window: FaultWindow,
    { doneUntilMs, absent }: Progress,
  ): Promise<void> {
    const isOnce = window.startMs === window.endMs
    const name = podName(target)
    const pod = await this.#podOf(target)
    if (pod === null) {
      if (isOnce) absent.add(name)
      return
    }
    if (!isToBeKilled(Date.parse(pod.creationTimestamp ?? ''), window)) return
    await this.#writer.kill(pod)
    absent.delete(name)
    if (isOnce) doneUntilMs.set(name, Date.now() + ONCE_REMEMBERED_MS)
  }

  /** Ends steps before their time. What is not reached ends by its own deadline. */
  async undo(steps: readonly FaultStep[], place: FaultPlace): Promise<void> {
    this.#progress.delete(place.uid)
    await Promise.allSettled(
      targetsOf(steps, place).map(async (target) => {
        if (target.step.kind !== 'shape') return
        const admin = await this.#adminOf(target)
        await Promise.allSettled(target.step.rules.map(({ id }) => admin.clearLinks(id)))
      }),
    )
  }

  /** The pod of a target; null when it is not there. */
  async #podOf(target: Target): Promise<ObjectMetadata | null> {
    try {
      const { namespace } = target
      const path = objectPath(RESOURCES.pods, { namespace, name: podName(target) })
      const pod = (await this.#client.request({ verb: 'get', path })) as {
        readonly metadata: ObjectMetadata
      }
      return pod.metadata
    } catch (error) {
      if (isApiError(error, 404)) return null
      throw error
    }
  }

  async #adminOf(target: Target): Promise<AdminClient> {
    const { shard, namespace } = target
    const path = objectPath(RESOURCES.secrets, { namespace, name: shardSecretName(shard) })
    const secret = (await this.#client.request({ verb: 'get', path })) as {
      readonly data?: Readonly<Record<string, string>>
    }
    const token = Buffer.from(secret.data?.[SHARD_SECRET_KEYS.admin] ?? '', 'base64').toString()
    return new AdminClient(`${hostOf(podName(target), target)}:${PORTS.admin}`, token)
  }
}

/** The newest view that a validator of a shard tells; 0 when none answers. */
async function newestView(shard: ShardPlan, namespace: string): Promise<number> {
  const views = await Promise.all(
    validatorsOf(shard).map(({ name }) => {
      const client = new RpcClient(`${hostOf(name, { shard, namespace })}:${PORTS.http}`)
      return client.status({ timeoutMs: PROPOSER_MS_MAX }).then(
        ({ view }) => view,
        () => 0, // It may be starting: the others tell.
      )
    }),
  )
  return Math.max(0, ...views)
}

function targetsOf(
  steps: readonly FaultStep[],
  { parts, namespace }: FaultPlace,
): readonly Target[] {
  return steps.flatMap((step) => {
    const shard = parts.find((part) => part.shard === step.target.shard)
    return shard === undefined ? [] : [{ step, shard, namespace }]
  })
}

function podName({ step, shard }: Pick<Target, 'step' | 'shard'>): string {
  return `${shard.name}-${step.target.validator}`
}

function hostOf(name: string, { shard, namespace }: Omit<Target, 'step'>): string {
  return `${name}.${shard.name}.${namespace}.svc`
}
