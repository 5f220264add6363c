import { LOAD_PORT, type Successors, SUCCESSORS_PATH } from '@shardnet/load-generator/pod'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { findGeneratorUrl } from './load-pods.ts'

const ANSWER_MS = 2_000

/** Tells the generators of running load tests where the successors of their network are. */
export class SuccessorNotices {
  /**
   * The last notice of a network's successors that all load generators of a Job have accepted, by
   * the key of the load test.
   */
  readonly #told = new Map<string, string>()
  readonly #port: number

  constructor(port = LOAD_PORT) {
    this.#port = port
  }

  /**
   * Tells all load generator pods of a resharded network's successors, unless they know them.
   * Returns false until all generators have them.
   * @param to.job the uid of the Job; `to.run` is that of the load test, which its pods ask for.
   */
  async tell(
    key: string,
    successors: Successors,
    to: {
      readonly run: string
      readonly job: string
      readonly generators: number
      readonly pods: () => Promise<readonly KubernetesObject[]>
    },
  ): Promise<boolean> {
    const body = JSON.stringify(successors)
    if (successors.length === 0 || this.#told.get(key) === to.job + body) return true
    const answers = await Promise.all((await to.pods()).map((pod) => this.#put(pod, to.run, body)))
    if (answers.filter(Boolean).length < to.generators) return false
    this.#told.set(key, to.job + body)
    return true
  }

  forget(key: string): void {
    this.#told.delete(key)
  }

  async #put(pod: KubernetesObject, run: string, body: string): Promise<boolean> {
    const { phase } = (pod['status'] ?? {}) as { phase?: string }
    if (phase === 'Succeeded') return true
    const url = findGeneratorUrl(pod, this.#port)
    if (url === null) return false
    try {
      const response = await fetch(`${url}${SUCCESSORS_PATH}`, {
        method: 'PUT',
        headers: { 'shardnet-run': run },
        body,
        redirect: 'error',
        signal: AbortSignal.timeout(ANSWER_MS),
      })
      await response.body?.cancel()
      return response.ok
    } catch {
      // It may be starting or ending: the next reconcile tries again.
      return false
    }
  }
}
