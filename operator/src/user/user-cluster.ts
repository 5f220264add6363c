import type { PortForward, V1SelfSubjectAccessReview } from '@kubernetes/client-node'
import type { RequestOptions } from 'node:http'
import { duplexPair, PassThrough } from 'node:stream'
import { printWaits } from '@shardnet/node/waits'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { ApiClient, type ApiRequest } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { type ClusterChoice, loadKubeContextAccess } from '../client/cluster-access.ts'
import { collectionPath, objectPath, type Resource } from '../client/resource.ts'
import { fetchText } from '../common/fetch-text.ts'

const FORWARD_MS_MAX = 30_000

/**
 * The error for a request that a cluster cannot fulfil. Its message tells the user how to fix that.
 */
export class ClusterError extends Error {
  override readonly name = 'ClusterError'
}

/** A Kubernetes client for one namespace, with the credentials of the user who runs a command. */
export class UserCluster {
  readonly namespace: string
  /** A text that names the namespace and the context, for messages. */
  readonly place: string
  readonly #client: ApiClient
  readonly #portForward: PortForward

  /**
   * Connects by the chosen kubeconfig and context.
   * @throws {AccessError} without a usable kubeconfig, or for an unknown context.
   */
  constructor(choice: ClusterChoice) {
    const { access, context, namespace, portForward } = loadKubeContextAccess(choice)
    this.#portForward = portForward
    this.namespace = namespace
    this.place = `namespace ${namespace} of context ${context}`
    this.#client = new ApiClient(access, { userAgent: 'shardnet' })
  }

  /** Gets an object by name; null if it or its kind does not exist. */
  async find(
    resource: Resource,
    name: string,
    signal?: AbortSignal,
  ): Promise<KubernetesObject | null> {
    const path = objectPath(resource, { namespace: this.namespace, name })
    try {
      return (await this.#request({
        verb: 'get',
        path,
        ...(signal && { signal }),
      })) as KubernetesObject
    } catch (error) {
      if (isApiError(error, 404)) return null
      throw error
    }
  }

  /** Lists the objects of a resource, with only their metadata. */
  async list(resource: Resource, labelSelector = ''): Promise<readonly KubernetesObject[]> {
    const { items } = (await this.#request({
      verb: 'list',
      path: collectionPath(resource, this.namespace),
      query: { labelSelector },
      accept: 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1, application/json',
    })) as { readonly items?: readonly KubernetesObject[] | null }
    return items ?? []
  }

  /**
   * Lists the objects that match a label selector, with all their fields.
   * @param namespace null for all namespaces, or for a kind that has none.
   */
  async listWhole(
    resource: Resource,
    labelSelector: string,
    namespace: string | null = this.namespace,
  ): Promise<readonly KubernetesObject[]> {
    const path = collectionPath(resource, namespace)
    const page = await this.#request({ verb: 'list', path, query: { labelSelector } })
    return (page as { readonly items?: readonly KubernetesObject[] | null }).items ?? []
  }

  /** Reads any path of the API server as text, such as a pod's log. */
  text(path: string, query: Readonly<Record<string, string>> = {}): Promise<string> {
    return this.#explainAuthErrors(this.#client.text({ verb: 'get', path, query }))
  }

  /** Reads a path at a pod's port, as {@link askPod} reaches it. */
  textOfPod(pod: { namespace: string; name: string }, port: number, path: string) {
    return this.askPod(pod, port, (target) =>
      fetchText({ ...target, path }, AbortSignal.timeout(FORWARD_MS_MAX)),
    )
  }

  /**
   * Makes one HTTP request to a pod's port through a port-forward. Unlike the API server's proxy,
   * that passes every NetworkPolicy.
   * @throws {ClusterError} if the port cannot be forwarded.
   */
  async askPod(
    pod: { namespace: string; name: string },
    port: number,
    ask: (target: RequestOptions) => Promise<string>,
  ) {
    const [connection, podEnd] = duplexPair()
    const problems = new PassThrough()
    const socket = await this.#portForward
      .portForward(pod.namespace, pod.name, [port], podEnd, problems, podEnd)
      .catch(({ message }: { readonly message: string }) => {
        const advice = message.endsWith('403') ? '. It needs the role edit' : ''
        throw new ClusterError(`The port-forward failed: ${message}${advice}.`)
      })
    if (typeof socket === 'function') throw new Error('a port-forward without retries is a socket')
    problems.on('data', (text: Buffer) => connection.destroy(new ClusterError(String(text))))
    socket.on('close', () => podEnd.end())
    try {
      return await ask({ host: 'localhost', port, createConnection: () => connection })
    } finally {
      socket.terminate()
    }
  }

  async create(resource: Resource, body: object, isDryRun = false): Promise<KubernetesObject> {
    const path = collectionPath(resource, this.namespace)
    const query = {
      fieldManager: 'shardnet',
      fieldValidation: 'Strict',
      ...(isDryRun && { dryRun: 'All' }),
    }
    return (await this.#request({ verb: 'create', path, query, body })) as KubernetesObject
  }

  /**
   * Whether the API server says that the user may not do this. False if it does not say: the
   * request itself will then tell.
   */
  async isRefused(verb: string, { apiVersion, plural }: Resource): Promise<boolean> {
    const group = apiVersion.split('/').at(-2) ?? ''
    const resourceAttributes = { namespace: this.namespace, verb, group, resource: plural }
    const body = {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes },
    }
    const path = `/apis/${body.apiVersion}/selfsubjectaccessreviews`
    try {
      const review = (await this.#client.request({
        verb: 'create',
        path,
        body,
      })) as Partial<V1SelfSubjectAccessReview>
      return review.status?.allowed === false
    } catch (error) {
      if (!isApiError(error)) throw error
      return false
    }
  }

  /** Changes an object by a JSON merge patch (RFC 7386), and returns it as it is then. */
  async patch(resource: Resource, name: string, body: object): Promise<KubernetesObject> {
    const path = objectPath(resource, { namespace: this.namespace, name })
    const contentType = 'application/merge-patch+json'
    return (await this.#request({ verb: 'patch', path, contentType, body })) as KubernetesObject
  }

  /**
   * Deletes an object by name. A missing object is no error.
   * @param resourceVersion makes it fail with 409 if the object has another version.
   */
  async remove(resource: Resource, name: string, resourceVersion?: string): Promise<void> {
    const path = objectPath(resource, { namespace: this.namespace, name })
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { resourceVersion } }
    try {
      await this.#request({ verb: 'delete', path, ...(resourceVersion !== undefined && { body }) })
    } catch (error) {
      if (!isApiError(error, 404)) throw error
    }
  }

  async #request(request: ApiRequest): Promise<unknown> {
    using _ = printWaits(`the API server at ${this.#client.server} has not answered`)
    return await this.#explainAuthErrors(this.#client.request(request))
  }

  /**
   * Awaits a request, and converts a refusal of the user's credentials (401 or 403) to a
   * ClusterError.
   * @throws {ClusterError} for such a refusal; else the client's error.
   */
  async #explainAuthErrors<Answer>(answer: Promise<Answer>): Promise<Answer> {
    try {
      return await answer
    } catch (error) {
      if (isApiError(error, 401))
        throw new ClusterError(`The credentials for ${this.place} were refused: log in again.`)
      if (!isApiError(error, 403)) throw error
      throw new ClusterError(
        `Not allowed in ${this.place}: ${error.message}. The role view reads; changes need the role edit.`,
      )
    }
  }
}
