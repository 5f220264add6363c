// Test equipment: address services, ACR's token exchange, and skopeo with the messages of its
// version 1.9. The step `infra:engine` runs the real skopeo against a real registry.
import { readFileSync, writeFileSync } from 'node:fs'
import { CLOUD_TOKENS, TENANT } from './recorded-outputs.ts'
import type { TestImage } from './test-image.ts'

/** What is out there. */
export interface Internet {
  /** What the address services answer. */
  readonly address?: string
  /** Hosts that do not answer. */
  readonly down?: readonly string[]
  /** Images by `host/path`. */
  readonly images?: Readonly<Record<string, TestImage>>
  /** `user:password` of the registries of no cloud; they are public when left out. */
  readonly login?: string
  /** What skopeo finds in the archive when it pushes, as if it was built again after its check. */
  readonly rebuilt?: TestImage
}

export const ACR_TOKEN = 'refresh-token-of-acr'
const CLOUD_LOGINS = [
  ['.amazonaws.com', `AWS:${CLOUD_TOKENS.aws}`],
  ['.pkg.dev', `oauth2accesstoken:${CLOUD_TOKENS.gcp}`],
  ['.azurecr.io', `00000000-0000-0000-0000-000000000000:${ACR_TOKEN}`],
] as const

export class RecordedInternet {
  /** The arguments of each call of skopeo that names a registry. */
  readonly registryCalls: string[] = []
  readonly #internet: Internet
  /** By `host/path`, or by `dir:PATH`. */
  readonly #images: Map<string, TestImage>

  constructor(internet: Internet = {}) {
    this.#internet = internet
    this.#images = new Map(Object.entries(internet.images ?? {}))
  }

  async answer(request: Request): Promise<Response> {
    const { host, pathname } = new URL(request.url)
    const { address = '198.18.0.7', down = [] } = this.#internet
    if (down.includes(host))
      throw new TypeError('fetch failed', { cause: new Error(`getaddrinfo ENOTFOUND ${host}`) })
    return pathname === '/oauth2/exchange' ? exchange(request, host) : new Response(`${address}\n`)
  }

  /** Returns skopeo's output, or throws its message. */
  skopeo(args: readonly string[]): string {
    const flag = (name: string) => args.find((each) => each.includes(`-${name}=`))?.split('=')[1]
    const [source = '', target = ''] = args.slice(-2)
    const [, host, path] = /^docker:\/\/([^/]+)\/([^:@]+)/.exec(target) ?? []
    const key = host === undefined ? target : `${host}/${path}`
    if (host !== undefined) {
      this.registryCalls.push(args.join(' '))
      this.#logIn(host, flag('authfile'))
    }
    if (args.includes('inspect')) {
      const image = this.#images.get(key)
      if (image === undefined) throw new Error('manifest unknown: manifest unknown')
      return args.includes('--config') ? image.config : image.manifest
    }
    const text = readFileSync(source.replace('oci-archive:', ''), 'utf8')
    if (!text.startsWith('{')) throw new Error('archive/tar: invalid tar header')
    const image: TestImage = JSON.parse(text)
    this.#images.set(key, image)
    const digestFile = flag('digestfile')
    if (digestFile !== undefined)
      writeFileSync(digestFile, (this.#internet.rebuilt ?? image).digest)
    return ''
  }

  #logIn(host: string, authFile: string | undefined): void {
    if (this.#internet.down?.includes(host) === true)
      throw new Error(`pinging container registry ${host}: dial tcp: lookup ${host}: no such host`)
    const login = CLOUD_LOGINS.find(([end]) => host.endsWith(end))?.[1] ?? this.#internet.login
    const { auths } = JSON.parse(authFile === undefined ? '{}' : readFileSync(authFile, 'utf8'))
    if (login !== undefined && auths?.[host]?.auth !== btoa(login))
      throw new Error('unauthorized: authentication required')
  }
}

async function exchange(request: Request, host: string): Promise<Response> {
  const isForm = request.headers
    .get('content-type')
    ?.startsWith('application/x-www-form-urlencoded')
  const form = `grant_type=access_token&service=${host}&tenant=${TENANT}&access_token=${CLOUD_TOKENS.azure}`
  // The token is in the body, which a client that follows redirects would send on to any host.
  return request.redirect !== 'follow' && isForm === true && (await request.text()) === form
    ? Response.json({ refresh_token: ACR_TOKEN })
    : new Response(null, { status: 400 })
}
