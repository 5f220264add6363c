import assert from 'node:assert/strict'
import { encodeResultLines } from '@shardnet/load-generator/pod'
import { until } from '@shardnet/node/until'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { COMPLETION_INDEX } from '../../src/plan/loads/generator-end.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { setStatus } from './hub-fixture.ts'

export const CORE = '/api/v1/namespaces/default'
export const JOBS = '/apis/batch/v1/namespaces/default/jobs'
const COMPLETE = { conditions: [{ type: 'Complete', status: 'True' }] }

/** The Jobs of a hub, whose pods the test plays. */
export class PlayedJobs {
  readonly hub: FakeApiServer
  readonly #logs = new Map<string, string>()

  constructor(hub: FakeApiServer) {
    this.hub = hub
    hub.interfere = (_method, path) => {
      const body = this.#logs.get(path)
      return body === undefined ? null : { status: 200, body }
    }
  }

  async job(name: string): Promise<KubernetesObject> {
    await until(`the Job ${name}`, () => this.hub.get(`${JOBS}/${name}`) !== undefined)
    return this.hub.get(`${JOBS}/${name}`) ?? assert.fail()
  }

  /** Gives a Job a pod that has ended. */
  async addPod(name: string, status: object, printed?: unknown, index = 0): Promise<void> {
    const { apiVersion, kind, metadata } = await this.job(name)
    const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid ?? '', controller: true }]
    const labels = {
      ...metadata.labels,
      [COMPLETION_INDEX]: String(index),
      'batch.kubernetes.io/job-name': name,
    }
    const pod = {
      name: index === 0 ? name : `${name}-${index}`,
      namespace: 'default',
      labels,
      ownerReferences,
    }
    this.hub.put(`${CORE}/pods/${pod.name}`, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: pod,
      spec: { nodeName: 'node-7' },
      status,
    })
    const lines = printed === undefined ? [] : encodeResultLines(JSON.stringify(printed))
    this.setLog(pod.name, lines.join('\n'))
  }

  setLog(pod: string, text: string): void {
    this.#logs.set(`${CORE}/pods/${pod}/log`, text)
  }

  /** Completes a Job with a pod for each of these documents, by index. */
  async complete(name: string, first?: unknown, ...others: unknown[]): Promise<void> {
    for (const [index, printed] of [first, ...others].entries())
      await this.addPod(name, { phase: 'Succeeded' }, printed, index)
    setStatus(this.hub, `${JOBS}/${name}`, COMPLETE)
  }
}
