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
  async addPod(name: string, status: object, printed?: unknown): Promise<void> {
    const { apiVersion, kind, metadata } = await this.job(name)
    const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid ?? '', controller: true }]
    const labels = {
      ...metadata.labels,
      [COMPLETION_INDEX]: '0',
      'batch.kubernetes.io/job-name': name,
    }
    const pod = { name, namespace: 'default', labels, ownerReferences }
    this.hub.put(`${CORE}/pods/${name}`, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: pod,
      spec: { nodeName: 'node-7' },
      status,
    })
    const lines = printed === undefined ? [] : encodeResultLines(JSON.stringify(printed))
    this.#logs.set(`${CORE}/pods/${name}/log`, lines.join('\n'))
  }

  async complete(name: string, printed?: unknown): Promise<void> {
    await this.addPod(name, { phase: 'Succeeded' }, printed)
    setStatus(this.hub, `${JOBS}/${name}`, COMPLETE)
  }
}
