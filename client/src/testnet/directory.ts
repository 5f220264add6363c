import type { Seat } from '@shardnet/protocol/wire'
import { rpcUrlOf } from '../rpc/rpc-client.ts'
import type { RpcReply } from '../rpc/rpc-methods.ts'
import { shuffled } from '../waiting.ts'

/** Turns an address that a validator names into a URL; null passes it over. */
export type AddressMap = (address: string) => string | null

type Endpoints = RpcReply<'shardnet_getEndpoints'>

/** What the validator at one URL has said. */
interface Claims {
  /** Its id; null for an RPC node. */
  readonly self: Seat | null
  readonly urlsByShard: Map<number, readonly (string | null)[]>
  readonly entryPoints: readonly string[]
}

/** Maximum number of URLs that are remembered beside the caller's own. */
const STRANGERS_MAX = 8
const DRAWN = 2
/** The hosts that mean this machine, as a `URL` writes them; also IPv4 ones within IPv6. */
const LOOPBACK =
  /^(?:127(?:\.\d+){3}|0\.0\.0\.0|(?:.*\.)?localhost\.?|\[::(?:1?|ffff:(?:7f\w\w:\w+|0:0))\])$/

/**
 * Where the validators of one network may be. Nothing in it is believed: a wrong URL costs a
 * request, because an answer counts only with the signature of its validator. Validators go by
 * their ids here, wherever they sit.
 */
export class Directory {
  readonly #given: readonly string[]
  readonly #mapAddress: AddressMap | undefined
  /** By URL; the one that answered last comes last. */
  readonly #claims = new Map<string, Claims>()
  readonly #silent = new Set<string>()

  constructor(given: readonly string[], mapAddress: AddressMap | undefined) {
    this.#given = given
    this.#mapAddress = mapAddress
  }

  knows(shard: number): boolean {
    return [...this.#claims.values()].some(({ urlsByShard }) => urlsByShard.has(shard))
  }

  /** Takes what the validator at `url` says of a shard, in place of what it said before. */
  note(url: string, shard: number, reply: Endpoints): void {
    const urlOf = (address: string | null) => (address === null ? null : this.#urlOf(address, url))
    const urlsByShard = this.#claims.get(url)?.urlsByShard ?? new Map<number, (string | null)[]>()
    urlsByShard.set(shard, reply.addresses.map(urlOf))
    const entryPoints = reply.entryPoints.flatMap((address) => urlOf(address) ?? [])
    const self =
      reply.shard === null || reply.validator === null
        ? null
        : { shard: reply.shard, validator: reply.validator }
    this.#silent.delete(url)
    this.#claims.delete(url)
    this.#claims.set(url, { self, urlsByShard, entryPoints })
    const strangers = [...this.#claims.keys()].filter((each) => !this.#given.includes(each))
    for (const each of strangers.slice(0, -STRANGERS_MAX)) {
      this.#claims.delete(each)
      this.#silent.delete(each)
    }
  }

  /**
   * Records that a URL did not answer. The addresses that it named are kept, as they may be valid.
   */
  noteSilence(url: string): void {
    if (this.#claims.has(url)) this.#silent.add(url)
  }

  /**
   * An RPC node among the caller's URLs, then the URLs that are said to be a validator's own, then
   * some that could forward to it.
   */
  routesTo({ shard, validator }: Seat): string[] {
    const claims = [...this.#claims]
    const own = claims.filter(
      ([, { self }]) => self?.shard === shard && self.validator === validator,
    )
    const named = claims.flatMap(([, { urlsByShard }]) => urlsByShard.get(shard)?.[validator] ?? [])
    const forwarders = [...this.#claims.keys()].filter((url) => !this.#silent.has(url))
    // One validator under many names can fill every draw, but not the list of the caller.
    const given = forwarders.filter((url) => this.#given.includes(url))
    const rpcNodes = given.filter((url) => this.#claims.get(url)?.self === null)
    const groups = [rpcNodes, own.map(([url]) => url), named, forwarders]
    return [...new Set([...groups.flatMap((urls) => drawn(urls)), ...drawn(given, STRANGERS_MAX)])]
  }

  /** Whom to ask for news: the caller's URLs, some validators, and some entry points. */
  informants(): string[] {
    const claims = [...this.#claims.values()]
    const validators = claims.flatMap(({ urlsByShard }) => [...urlsByShard.values()].flat())
    return [
      ...new Set([
        ...drawn(this.#given, STRANGERS_MAX),
        ...drawn([...this.#claims.keys()].filter((url) => !this.#silent.has(url))),
        ...drawn(validators.filter((url) => url !== null)),
        ...drawn(this.entryPoints()),
      ]),
    ]
  }

  /** Some of the URLs at which the testnet is said to answer after a resharding. */
  entryPoints(): string[] {
    return drawn(
      [...this.#claims.values()].flatMap(({ entryPoints }) => entryPoints),
      STRANGERS_MAX,
    )
  }

  #urlOf(address: string, informant: string): string | null {
    if (this.#mapAddress !== undefined) return rpcUrlOf(this.#mapAddress(address) ?? '')
    const url = rpcUrlOf(address)
    // The loopback address of another machine is not ours.
    return url !== null && isLoopback(url) && !isLoopback(informant) ? null : url
  }
}

function isLoopback(url: string): boolean {
  return LOOPBACK.test(new URL(url).hostname)
}

function drawn(urls: readonly string[], count = DRAWN): string[] {
  return shuffled(new Set(urls)).slice(0, count)
}
