import { documentOf, statusOf } from '../api/cluster-object.ts'
import { FaultStatus } from '../api/testnet-status.ts'
import type { ClusterSession } from '../client/cluster-session.ts'
import type { EventRecorder } from '../client/event-recorder.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { shardsHere, testnetHere } from '../client/shards-here.ts'
import type { Writer } from '../client/writer.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import { mergeConditions } from '../plan/conditions.ts'
import {
  endOf,
  type FaultAction,
  type FaultReport,
  type ObservedFault,
  planAfterInjection,
  planFaultAction,
} from '../plan/fault-actions.ts'
import { PodFaults } from './pod-faults.ts'

export interface FaultControllerOptions {
  readonly session: ClusterSession
  readonly faults: KindInformers
  readonly shards: KindInformers
  readonly events: EventRecorder
}

const MANAGER = 'shardnet-fault'
/** Keeps a Fault until it is undone. */
const FINALIZER = 'shardnet.dev/fault'

/**
 * Reconciles Faults against the validators of this cluster. It is crash-safe: injected faults
 * expire by themselves, and the next leader continues from the status.
 */
export class FaultController {
  readonly #options: FaultControllerOptions
  readonly #writer: Writer
  readonly #pods: PodFaults

  constructor(options: FaultControllerOptions) {
    this.#options = options
    this.#writer = options.session.writer(MANAGER)
    this.#pods = new PodFaults(options.session.client, this.#writer)
  }

  /** Observes a Fault and carries out what `planFaultAction` decides. */
  async reconcile(key: string): Promise<number | null> {
    const object = this.#options.faults.get(key)
    const fault = object === undefined ? null : documentOf(object)
    if (object === undefined || fault?.kind !== 'Fault') return null
    const { metadata } = object
    const { shards } = this.#options
    const parts = shardsHere(shards, metadata, fault.spec.testnet)
    const observed: ObservedFault = {
      fault,
      status: statusOf(FaultStatus, object),
      createdMs: Date.parse(metadata.creationTimestamp ?? ''),
      nowMs: Date.now(),
      isDeleted: metadata.deletionTimestamp !== undefined,
      hasFinalizer: metadata.finalizers?.includes(FINALIZER) === true,
      parts,
      testnet: testnetHere(shards, metadata, parts[0]),
      proposers: null,
    }
    return this.#carryOut(planFaultAction(observed), object, observed)
  }

  async #carryOut(
    action: FaultAction,
    object: KubernetesObject,
    observed: ObservedFault,
  ): Promise<number | null> {
    const { uid = '', namespace = '', finalizers = [] } = object.metadata
    const place = { uid, namespace, parts: observed.parts }
    switch (action.kind) {
      case 'wait':
        return action.ms
      case 'addFinalizer':
        await this.#writer.setFinalizers(object, [...finalizers, FINALIZER])
        return action.ms
      case 'askProposers': {
        const proposers = await this.#pods.proposers(place)
        const known = { ...observed, proposers, nowMs: Date.now() }
        return this.#carryOut(planFaultAction(known), object, known)
      }
      case 'inject': {
        const outcome = await this.#pods.inject(action.steps, place, action.window)
        const later = { ...observed, nowMs: Date.now() }
        return this.#carryOut(planAfterInjection(later, action.window, outcome), object, later)
      }
      case 'undo': {
        await this.#pods.undo(action.steps, place)
        const { status } = observed
        if (!action.isDeleted) {
          return this.#report(object, endOf({ status, nowMs: Date.now() }, 'The fault has ended.'))
        }
        return this.#removeFinalizer(object)
      }
      case 'removeFinalizer':
        return this.#removeFinalizer(object)
      case 'report':
        return this.#report(object, action)
    }
  }

  async #removeFinalizer(object: KubernetesObject): Promise<null> {
    const { finalizers = [] } = object.metadata
    const others = finalizers.filter((each) => each !== FINALIZER)
    await this.#writer.setFinalizers(object, others)
    return null
  }

  async #report(
    object: KubernetesObject,
    { status, condition, warnings, againMs }: FaultReport,
  ): Promise<number | null> {
    const { generation = 0 } = object.metadata
    const written = await this.#writer.applyStatus(object, {
      ...status,
      observedGeneration: generation,
      conditions: mergeConditions(status.conditions ?? [], [condition], generation, Date.now()),
    })
    this.#options.faults.note(written)
    const report = (type: 'Warning' | 'Normal', reason: string, note: string): Promise<void> =>
      this.#options.events.report(object, { type, reason, action: 'Inject', note })
    const isGood = ['Waiting', 'Active', 'Undone'].includes(condition.reason)
    await report(isGood ? 'Normal' : 'Warning', condition.reason, condition.message)
    for (const note of warnings) await report('Warning', 'NoQuorum', note)
    return againMs
  }
}
