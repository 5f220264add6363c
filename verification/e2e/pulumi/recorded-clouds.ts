import { existsSync } from 'node:fs'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ApiAccess } from '../cluster/api/api-client.ts'
import { kubeconfigText } from '../cluster/api/kubeconfig.ts'

export type Properties = Readonly<Record<string, unknown>>

/**
 * The test's side of `infra/test/engine/recorded-cloud.ts`: both look at one folder. Places are
 * `type::name`.
 */
export class RecordedClouds {
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
  }

  /**
   * An API server that stands in for the one that a cloud would make under this name, reached as
   * that cloud's kubeconfigs say.
   * @param registries hosts of the registries that stand in for theirs, in the same order.
   */
  async standIn(
    clusters: Readonly<Record<string, ApiAccess>>,
    registries: readonly string[],
  ): Promise<void> {
    const entries = Object.entries(clusters).map(([name, access], index) => {
      const { url, certificateAuthority: authority } = access
      const kubeconfig = kubeconfigText(name, access)
      return [
        name,
        { address: new URL(url).host, authority, kubeconfig, registry: registries[index] },
      ]
    })
    await this.#write('clusters.json', Object.fromEntries(entries))
    for (const [name, { token }] of Object.entries(clusters))
      // What `aws eks get-token` and `gke-gcloud-auth-plugin` print.
      await this.#write(`${name.split('-')[0]}-token.json`, {
        apiVersion: 'client.authentication.k8s.io/v1beta1',
        kind: 'ExecCredential',
        status: { token },
      })
  }

  /** Calls that changed something, since the beginning. */
  async calls(): Promise<readonly string[]> {
    const path = join(this.#folder, 'calls')
    return existsSync(path) ? (await readFile(path, 'utf8')).trim().split('\n') : []
  }

  /** The calls of `aws`, `gcloud` and `az`, one a line. */
  commands(): Promise<string> {
    return readFile(join(this.#folder, 'commands'), 'utf8')
  }

  /** What a command prints from now on, such as `az aks list`. */
  async answer(command: string, text: string): Promise<void> {
    await writeFile(join(this.#folder, command), text)
  }

  async failOnce(verb: 'create' | 'delete', place: string): Promise<void> {
    await this.#write('fail-once.json', { verb, place })
  }

  /** Kills the engine when a resource has been created, before the engine has learnt of it. */
  async killOnceAt(place: string): Promise<void> {
    await this.#write('kill-once.json', place)
  }

  /** As if somebody had deleted it by hand. */
  async vanish(place: string): Promise<void> {
    await rm(join(this.#resources, `${encodeURIComponent(place)}.json`))
  }

  /** What was asked for of every resource that is there, by its place. */
  async resources(): Promise<ReadonlyMap<string, Properties>> {
    const places = await this.left()
    const entries = places.map(async (place) => {
      const file = join(this.#resources, `${encodeURIComponent(place)}.json`)
      try {
        return [[place, JSON.parse(await readFile(file, 'utf8')) as Properties] as const]
      } catch (error) {
        // The engine may delete a resource after it was listed.
        if (existsSync(file)) throw error
        return []
      }
    })
    return new Map((await Promise.all(entries)).flat())
  }

  /** Places of what is there. */
  async left(): Promise<readonly string[]> {
    const names = existsSync(this.#resources) ? await readdir(this.#resources) : []
    return names.map((name) => decodeURIComponent(name.replace(/\.json$/, '')))
  }

  get #resources(): string {
    return join(this.#folder, 'resources')
  }

  async #write(name: string, value: unknown): Promise<void> {
    await writeFile(join(this.#folder, name), JSON.stringify(value))
  }
}
