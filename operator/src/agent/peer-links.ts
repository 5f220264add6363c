/**
 * A validator's links to its peers. The program dials a peer's port on its own loopback, as on one
 * machine. The agent listens there, and carries the bytes through a tunnel to that peer's agent,
 * which dials the real port. Each agent applies its own link rules to the bytes that it sends and
 * receives, so a fault needs only its targets.
 */
import { RuleLinkShaper } from '@shardnet/node/admin'
import { combineLinkRules } from '@shardnet/node/links'
import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { computeProgramPorts, type Program } from '../api/program.ts'
import { CLEAR_LINK, Link, type LinkCondition } from '../program/relay.ts'
import { type Tunnels, joinSockets, LISTENER } from './tunnels.ts'
import type { ValidatorPlace } from './place.ts'
import type { Service } from './tunnel.ts'

type Rules = RuleLinkShaper['rules']
type Direction = 'outbound' | 'inbound'

interface LinkedPlace extends Pick<ValidatorPlace, 'validator' | 'loopback'> {
  readonly config: { readonly validators: number; readonly program: Pick<Program, 'ports'> }
}

const DIRECTIONS = ['outbound', 'inbound'] as const

/** Keeps link rules until they expire, and tells of each change. */
class WatchedRules extends RuleLinkShaper {
  readonly #onChange: () => void

  constructor(onChange: () => void) {
    super(onChange)
    this.#onChange = onChange
  }

  override set(rules: Rules): void {
    super.set(rules)
    this.#onChange()
  }
}

/** One validator's ends of the links to its peers. */
export class PeerLinks {
  /** The link rules in force, which the admin API sets. */
  readonly rules: RuleLinkShaper = new WatchedRules(() => this.#update())
  /** The ids of the partition rules that cut no link which had carried bytes. */
  readonly idleRules = new Set<string>()
  readonly #place: LinkedPlace
  readonly #peers: ReadonlyMap<number, Record<Direction, Link>>
  readonly #servers: Server[] = []
  readonly #ofLoad = new Link(CLEAR_LINK)
  #isCut = false

  constructor(place: LinkedPlace) {
    this.#place = place
    const all = Array.from({ length: place.config.validators }, (_, peer) => peer)
    const others = all.filter((peer) => peer !== place.validator)
    this.#peers = new Map(
      others.map((peer) => [
        peer,
        { outbound: new Link(CLEAR_LINK), inbound: new Link(CLEAR_LINK) },
      ]),
    )
  }

  /** The peers from which bytes have come. */
  get heard(): number[] {
    return [...this.#peers].flatMap(([peer, { inbound }]) => (inbound.carried > 0 ? peer : []))
  }

  get sentBytes(): number {
    return this.#peers.values().reduce((sum, { outbound }) => sum + outbound.carried, 0)
  }

  /** Listens on the ports of all peers. */
  async listen(agents: readonly Tunnels[]): Promise<void> {
    const { config, validator: from, loopback } = this.#place
    for (const agent of agents) {
      const links = this.#peers.get(agent.validator)
      if (links === undefined) continue
      for (const port of computeProgramPorts(config.program, agent.validator).peers) {
        const server = createServer(LISTENER, (socket) => {
          const opening = agent.dial({ kind: 'peer', from, port })
          void joinSockets(socket, opening, links.outbound, links.inbound)
        })
        this.#servers.push(server)
        await once(server.listen(port, loopback), 'listening')
      }
    }
  }

  /** Leads a tunnel to the program's port that it asks for. */
  accept(socket: Socket, service: Service): void {
    const ports = computeProgramPorts(this.#place.config.program, this.#place.validator)
    if (service.kind !== 'peer')
      return void joinSockets(socket, this.#dial(ports.rpc), this.#ofLoad, this.#ofLoad)
    const links = this.#peers.get(service.from)
    if (links === undefined || !ports.peers.includes(service.port)) return void socket.destroy()
    void joinSockets(socket, this.#dial(service.port), links.inbound, links.outbound)
  }

  /** Cuts all links whatever the rules, or restores them. */
  cut(isCut: boolean): void {
    this.#isCut = isCut
    this.#update()
  }

  close(): void {
    for (const server of this.#servers) server.close()
  }

  async #dial(port: number): Promise<Socket> {
    const socket = connect({ port, host: this.#place.loopback, allowHalfOpen: true })
    await once(socket, 'connect')
    return socket
  }

  #update(): void {
    const { rules } = this.rules
    for (const [peer, links] of this.#peers)
      for (const direction of DIRECTIONS)
        links[direction].change(this.#computeCondition(rules, direction, peer))
    for (const rule of rules.filter(({ isPartitioned }) => isPartitioned)) {
      if (this.#cutsUsedLink(rule)) this.idleRules.delete(rule.id)
      else this.idleRules.add(rule.id)
    }
  }

  #cutsUsedLink(rule: Rules[number]): boolean {
    return this.#peers
      .entries()
      .some(([validator, links]) =>
        DIRECTIONS.some(
          (way) =>
            links[way].carried > 0 &&
            combineLinkRules([rule], way, { shard: 0, validator }) !== null,
        ),
      )
  }

  #computeCondition(rules: Rules, direction: Direction, validator: number): LinkCondition {
    const combined = combineLinkRules(rules, direction, { shard: 0, validator }) ?? CLEAR_LINK
    return {
      ...combined,
      isPartitioned: combined.isPartitioned || this.#isCut,
      bytesPerSecond: combined.bytesPerSecond ?? Infinity,
    }
  }
}
