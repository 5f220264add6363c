/**
 * Follows the confirmed blocks of all shards, for the load generator and the RPC node. One
 * validator's commit events cannot be trusted, and taking every event from every validator would
 * multiply the traffic by the size of a committee. So the pool keeps streams (`validator-link.ts`)
 * to enough validators of each shard (`choose-streams.ts`), and one of them sends whole events
 * while the others send digests (`shard-feed.ts`). If heights are held up, the feed requests the
 * missing events, and may let another validator send the whole ones.
 *
 * `confirmation-tracker.ts` confirms an event only when f + 1 members of the committee that it
 * names have reported its digest. From the height last given to `followFrom`, the listener gets a
 * shard's events in order and without a gap, so it also knows in which blocks a transaction is not.
 * Where validators move, `seating.ts` learns the committees from configurations that it verifies
 * from the network id. `shard-visibility.ts` tracks whether enough validators of a shard can be
 * heard, so that a shard that was not seen is not taken for one that stalled.
 *
 * The same streams carry a load's transactions, and `chooseLink` chooses the validator for each.
 * The owner of a pool has to call `tick` a few times a second, and `flush` to send what it has
 * queued.
 */
import type { ServerFrame } from '../stream-protocol.ts'
import { LagWatch } from '@shardnet/client/lag-watch'
import { must } from '@shardnet/protocol/primitives'
import { faultyMaxOf, seatName, type CommitEvent } from '@shardnet/protocol/wire'
import { chooseStreams, countStreams } from './choose-streams.ts'
import { chooseValidator } from './choose-validator.ts'
import { FIRST_OPEN_HEIGHT } from './pause-meter.ts'
import { type NetworkLayout, Seating } from './seating.ts'
import { ShardFeed } from './shard-feed.ts'
import type { UnobservedPeriod } from './shard-visibility.ts'
import { type OpenStream, stripUrlPath, type Target } from './stream.ts'
import { ValidatorLink } from './validator-link.ts'

/**
 * The time that `connect` waits for the remaining validators after f + 1 of each shard have sent
 * their welcome frame.
 */
const GRACE_MS = 500
/**
 * The interval at which a connecting pool checks whether it has reached its shards. A check visits
 * every link, so the interval is this long for each `LINKS_PER_INTERVAL` links.
 */
const CHECK_EVERY_MS = 10
const LINKS_PER_INTERVAL = 256
/** The height up to which a network that has just started surely has all its commit events. */
const YOUNG_HEIGHT_MAX = 16
/**
 * The most blocks by which a pool begins behind a shard, if it has a choice. A validator keeps the
 * commit events of at least 64.
 */
const BLOCKS_BEHIND_MAX = 32
/** The time that `connect` waits for further validators of a shard that has stragglers. */
const STRAGGLERS_MS = 3_000

/**
 * The error of a pool that cannot connect: too few validators of a shard answer, or one belongs to
 * another network.
 */
export class ConnectError extends Error {
  override readonly name = 'ConnectError'
  readonly code: 'unreachable' | 'wrongNetwork'

  constructor(code: ConnectError['code'], message: string) {
    super(message)
    this.code = code
  }
}

/**
 * The callbacks through which a `ConnectionPool` reports confirmed blocks, answers to transactions,
 * and lost connections.
 */
export interface PoolListener {
  onConfirmed(event: CommitEvent): void
  onAnswer(link: ValidatorLink, answer: ValidatorAnswer): void
  onLost(link: ValidatorLink): void
}

/**
 * A validator's stream frame about submitted transactions: a refusal, an acknowledgement, `busy` or
 * a grant.
 */
export type ValidatorAnswer = Extract<
  ServerFrame,
  { kind: 'refused' | 'acknowledged' | 'busy' | 'grant' }
>

/** The connections to the validators of a testnet, and the confirmed chain of each shard. */
export class ConnectionPool {
  readonly seating: Seating
  readonly #network: NetworkLayout
  readonly #listener: PoolListener
  /** The connection to each validator, by the index of its id. */
  readonly #links: readonly ValidatorLink[]
  /** The connections to the validators by shard and seat, under the newest configuration. */
  #committees: readonly (readonly ValidatorLink[])[] = []
  readonly #openStream: OpenStream
  /** Links to addresses whose validators have not identified themselves yet. */
  readonly #unplaced: ValidatorLink[] = []
  readonly #lags = new LagWatch<number>()
  #feeds: ShardFeed[] = []
  /** The links that carry transactions, and so stay open. */
  readonly #kept = new Set<ValidatorLink>()
  /** The shards that are followed through all validators, since the first ones had stragglers. */
  readonly #widened = new Set<number>()
  /** The state of the pool. `expecting`: it is open, and the network may not have started yet. */
  #state: 'closed' | 'open' | 'expecting' = 'closed'
  #wrongNetwork: string | null = null
  connectionsLost = 0

  constructor(
    network: NetworkLayout,
    targets: readonly Target[],
    openStream: OpenStream,
    listener: PoolListener,
  ) {
    this.#network = network
    this.#listener = listener
    this.#openStream = openStream
    const handlers = {
      onFrame: (link: ValidatorLink, frame: ServerFrame) => this.#onFrame(link, frame),
      onLost: (link: ValidatorLink) => this.#onLost(link),
    }
    // A validator without an address has a link that is never connected: f + 1 of a shard are
    // enough.
    const given = new Map(targets.map((target) => [seatName(target), target]))
    this.#links = Array.from({ length: network.shards }, (_, shard) =>
      Array.from({ length: network.validatorsPerShard }, (__, validator) => {
        const target = given.get(seatName({ shard, validator }))
        return new ValidatorLink(
          target ?? { shard, validator, httpAddress: '' },
          openStream,
          handlers,
        )
      }),
    ).flat()
    this.seating = new Seating(network, () => this.#onLearned())
    this.#updateCommittees()
  }

  /** Confirmed height of each shard. */
  heights(): number[] {
    return this.#feeds.map((feed) => feed.height)
  }

  /**
   * Returns the height that each followed validator claims, by its id; null while it is
   * disconnected.
   */
  claimedHeights(): ReadonlyMap<string, number | null> {
    const heights = new Map<string, number | null>()
    for (const [number, link] of this.#links.entries()) {
      const feed = link.isReady ? this.#feeds[link.seat.shard] : undefined
      if (link.isOpen) heights.set(seatName(link.target), feed?.claimedHeight(number) ?? null)
    }
    return heights
  }

  /** The validators that the pool is connected to, or tries to connect to. */
  listFollowed(): Target[] {
    return this.#links.filter(({ isOpen }) => isOpen).map(({ target }) => target)
  }

  get contradictions(): number {
    return this.#feeds.reduce((total, feed) => total + feed.contradictions, 0)
  }

  /** The periods in which a shard could not be observed. */
  get unseen(): readonly UnobservedPeriod[] {
    return this.#feeds.flatMap(({ sight }) => sight.unseen)
  }

  /** Whether a shard is observable now, and was for most of the time since `fromMs`. */
  wasWatched(shard: number, fromMs: number, nowMs: number): boolean {
    return this.#feeds[shard]?.sight.wasWatched(fromMs, nowMs) ?? false
  }

  /**
   * Adds an address whose validator is unknown. The pool keeps trying it, and uses it once a
   * validator there reports an id that has no address yet.
   */
  addAddress(httpAddress: string): void {
    const scout = new ValidatorLink({ shard: 0, validator: 0, httpAddress }, this.#openStream, {
      onLost: () => undefined,
      onFrame: (_, frame) => {
        scout.close()
        if (frame.kind !== 'welcome' || frame.networkId !== this.#network.networkId) return
        const link = this.#links[this.seating.numberOf(frame.id)]
        if (link === undefined || hasAddress(link)) return
        link.target = { ...link.target, httpAddress }
        this.#updateCommittees()
        this.#chooseStreams()
      },
    })
    this.#unplaced.push(scout)
    scout.open()
  }

  /**
   * Updates the addresses of some validators in the connection pool, once `connect` or `open` was
   * called. A stream to a former address is closed, and continues at the new one as after any lost
   * connection.
   */
  moveTo(targets: readonly Target[]): void {
    let hasChanged = false
    for (const target of targets) {
      const link = this.#links[this.seating.numberOf(target)]
      if (link === undefined || ['', link.target.httpAddress].includes(target.httpAddress)) continue
      link.target = target
      link.reject()
      this.#feeds[link.seat.shard]?.sight.onMoved()
      hasChanged = true
    }
    if (!hasChanged) return
    this.#updateCommittees()
    this.#chooseStreams()
  }

  /**
   * Connects to the validators, and resolves once f + 1 validators of every shard have sent their
   * welcome and the others had a moment.
   * @param since by shard, a height above which to confirm the blocks, if it is recent enough.
   * @throws ConnectError when no further shard is reached within `timeoutMs`, or when somebody
   * there belongs to another network.
   */
  async connect(
    timeoutMs: number,
    signal: AbortSignal,
    since: readonly number[] = [],
  ): Promise<void> {
    this.#state = 'open'
    await this.#awaitEnough(timeoutMs, signal)
    await this.#waitFor(
      (welcomes, links) => welcomes.length === links.filter(({ isOpen }) => isOpen).length,
      GRACE_MS,
      signal,
    )
    await this.#waitFor(
      (welcomes, links) => !hasStragglers(welcomes, links) || !links.some((of) => of.isAwaited),
      STRAGGLERS_MS,
      signal,
    )
    // Meanwhile a validator may have left, or a newer configuration may have become known.
    if (this.#listFailingShards(hasEnough).length > 0) await this.#awaitEnough(timeoutMs, signal)
    this.#follow((reached, shard) => {
      const wanted = Math.min(reached, since[shard] ?? reached)
      return reached - wanted <= BLOCKS_BEHIND_MAX ? wanted : reached
    })
  }

  async #awaitEnough(timeoutMs: number, signal: AbortSignal): Promise<void> {
    let untilMs = performance.now() + timeoutMs
    for (let fewest = this.#committees.length; ;) {
      await this.#waitFor(hasEnough, Math.min(timeoutMs / 10, untilMs - performance.now()), signal)
      signal.throwIfAborted()
      const failing = this.#listFailingShards(hasEnough).length
      if (failing === 0) return
      // Thousands of streams take long to open, so the time counts from the last shard reached.
      if (failing < fewest) untilMs = performance.now() + timeoutMs
      else if (performance.now() >= untilMs) throw this.#unreachableError(timeoutMs)
      fewest = Math.min(fewest, failing)
    }
  }

  /**
   * Connects to a network that may not have started yet, and keeps trying; see
   * `pollUnstartedShards`.
   */
  open(): void {
    this.#state = 'expecting'
    this.#chooseStreams()
  }

  /**
   * Returns the shards that have no confirmed block yet. After `open`, call it until the list is
   * empty. A young shard is followed from its second block, which ends the pause of a resharding.
   */
  pollUnstartedShards(nowMs: number): number[] {
    if (this.#feeds.length === 0) this.#chooseStreams()
    const unreached = this.#feeds.length === 0 ? this.#listFailingShards(hasEnough) : []
    if (unreached.length > 0) return unreached
    if (this.#feeds.length === 0)
      this.#follow((height) =>
        height <= YOUNG_HEIGHT_MAX ? Math.min(height, FIRST_OPEN_HEIGHT - 1) : height,
      )
    this.tick(nowMs)
    return this.#feeds.filter(({ height }) => height === 0).map(({ shard }) => shard)
  }

  /**
   * Confirms a shard's blocks above `height` from now on, whether or not its validators answer yet.
   * The first call for each shard has to come in the order of the shards.
   */
  followFrom(shard: number, height: number): void {
    const findMembers = (configuration: number) => this.seating.membersOf(shard, configuration)
    const feed = new ShardFeed(shard, findMembers, height)
    feed.sight.given = this.#committees[shard]?.filter(hasAddress).length ?? 0
    this.#feeds[shard] = feed
    for (const link of this.#links)
      if (link.isReady && link.seat.shard === shard) this.#subscribe(link)
  }

  /**
   * Returns the height that f + 1 connected members of a shard had reached when they connected, and
   * the height that they have reported since. Null while fewer are connected.
   */
  reachedBy(shard: number): { readonly atWelcome: number; readonly now: number } | null {
    const welcomes = this.#listWelcomeHeights(shard)
    if (!hasEnough(welcomes, this.#committees[shard] ?? [])) return null
    const claims = this.#listMembers(shard).map(
      (each) => this.#feeds[shard]?.claimedHeight(each) ?? 0,
    )
    const now = claims.sort((a, b) => b - a)[faultyMaxOf(claims.length)] ?? 0
    return { atWelcome: this.#findStartHeight(shard), now }
  }

  #follow(chooseHeight: (reached: number, shard: number) => number): void {
    for (const shard of this.#committees.keys())
      this.followFrom(shard, chooseHeight(this.#findStartHeight(shard), shard))
  }

  #listMembers(shard: number): readonly number[] {
    return must(this.seating.membersOf(shard, this.seating.newest), 'the newest one is known')
  }

  #updateCommittees(): void {
    this.#committees = Array.from({ length: this.#network.shards }, (_, shard) =>
      this.#listMembers(shard).map((member) => must(this.#links[member], 'a member has a link')),
    )
    for (const { shard, sight } of this.#feeds)
      sight.given = this.#committees[shard]?.filter(hasAddress).length ?? 0
  }

  #onLearned(): void {
    this.#updateCommittees()
    for (const link of this.#links) if (!link.isReady) this.#judgeWelcome(link)
    for (const feed of this.#feeds) this.#drain(feed)
  }

  /**
   * Takes a commit event that a trusted client has confirmed. While such events keep coming, their
   * shard has only the few streams that transactions need.
   */
  onVouched(event: CommitEvent): void {
    const feed = this.#feeds[event.shard]
    if (event.configuration <= this.seating.newest) feed?.onVouched(event)
    this.#drain(feed)
  }

  /** Keeps a stream to the validator in a seat from now on, because it is to get transactions. */
  keep(shard: number, seat: number): void {
    const link = this.#committees[shard]?.[seat]
    if (link === undefined || this.#kept.has(link) || !hasAddress(link)) return
    this.#kept.add(link)
    if (this.#state !== 'closed') link.open()
  }

  /** Opens and closes streams, so that each shard has as many as it needs. */
  #chooseStreams(): void {
    if (this.#state === 'closed') return
    for (const [shard, committee] of this.#committees.entries()) {
      const state = this.#feeds[shard]?.state
      if (state === undefined && hasStragglers(this.#listWelcomeHeights(shard), committee))
        this.#widened.add(shard)
      const isWidened = state !== 'vouched' && this.#widened.has(shard)
      const counts = countStreams(this.#network, isWidened ? 'heldUp' : (state ?? 'usual'))
      const { opening, closing } = chooseStreams(committee.filter(hasAddress), this.#kept, counts)
      for (const link of opening) link.open(this.#state === 'expecting')
      for (const link of closing) {
        link.close()
        this.#feeds[link.seat.shard]?.onLost(this.seating.numberOf(link.target))
      }
    }
  }

  /** Chooses the link on which to send a transaction, with `chooseValidator`. */
  chooseLink(shard: number, preferred: number): ValidatorLink | null {
    const links = must(this.#committees[shard], 'a shard of the network')
    return chooseValidator(links.length, preferred, (seat) => {
      const link = links[seat]
      return link?.seat.shard === shard ? link : null
    })
  }

  /** Whether the validator in a seat stood still at the last tick, while its shard committed. */
  isBehind(shard: number, seat: number): boolean {
    return this.#committees[shard]?.[seat]?.isBehind ?? false
  }

  /** Sends the transactions queued for each validator. */
  flush(): void {
    for (const link of this.#links) link.flush()
  }

  tick(nowMs: number): void {
    for (const feed of this.#feeds) feed.tick(nowMs, this.#listMembers(feed.shard))
    for (const [number, link] of this.#links.entries()) {
      const feed = this.#feeds[link.seat.shard]
      // A validator that is not followed is not known to be behind.
      const height = link.isOpen ? feed?.claimedHeight(number) : feed?.height
      this.#lags.observe(number, height ?? 0, feed?.height ?? 0, nowMs)
      link.isBehind = this.#lags.isBehind(number)
    }
    this.#chooseStreams()
  }

  close(): void {
    this.#state = 'closed'
    this.seating.close()
    for (const link of [...this.#links, ...this.#unplaced]) link.close()
  }

  #onFrame(link: ValidatorLink, frame: ServerFrame): void {
    if (!link.isReady) return this.#judgeWelcome(link)
    const validator = this.seating.numberOf(link.target)
    const feed = this.#feeds[link.seat.shard]
    switch (frame.kind) {
      case 'welcome':
        return link.reject()
      case 'event':
        this.seating.onClaim(link.target.httpAddress, feed?.onEvent(validator, frame.event) ?? 0)
        return this.#drain(feed)
      case 'eventDigest':
        feed?.onDigest(validator, frame.height, frame.digest)
        return this.#drain(feed)
      case 'refused':
      case 'acknowledged':
      case 'busy':
      case 'grant':
        return this.#listener.onAnswer(link, frame)
      case 'eventMissing':
        // The feed asks another validator when its time is up.
        return
    }
  }

  #drain(feed: ShardFeed | undefined): void {
    if (feed === undefined) return
    for (const event of feed.confirmed()) this.#listener.onConfirmed(event)
  }

  /**
   * Accepts or rejects the welcome frame in which a connected validator identifies itself. One that
   * names an unknown configuration waits for the proof of that configuration.
   */
  #judgeWelcome(link: ValidatorLink): void {
    const { welcome, target } = link
    if (welcome === null) return
    const { networkId, id, shard, validator, configuration } = welcome
    if (networkId !== this.#network.networkId || seatName(id) !== seatName(target)) {
      this.#wrongNetwork = `${stripUrlPath(target.httpAddress)} is not validator ${target.validator} of shard ${target.shard} of this testnet`
      return link.reject()
    }
    const members = shard < this.#network.shards ? this.seating.membersOf(shard, configuration) : []
    if (members === null) return this.seating.onClaim(target.httpAddress, configuration)
    if (members[validator] !== this.seating.numberOf(id)) {
      if (!this.seating.onOtherSeat(target.httpAddress)) link.reject()
      return
    }
    link.accept({ shard, validator })
    this.#subscribe(link)
  }

  #subscribe(link: ValidatorLink): void {
    const { shard, height } = must(link.welcome, 'a link that is ready has a welcome')
    this.#feeds[shard]?.onWelcome(this.seating.numberOf(link.target), link, height)
  }

  #onLost(link: ValidatorLink): void {
    this.connectionsLost += 1
    this.#feeds[link.seat.shard]?.onLost(this.seating.numberOf(link.target))
    this.#listener.onLost(link)
  }

  /**
   * Returns the highest height that f + 1 validators of a shard claimed when they connected. An
   * honest one has reached it, so it was committed before this client's first send.
   */
  #findStartHeight(shard: number): number {
    const heights = this.#listWelcomeHeights(shard).toSorted((a, b) => b - a)
    return must(
      heights[faultyMaxOf(this.#network.validatorsPerShard)],
      'f + 1 validators said their welcome',
    )
  }

  #listWelcomeHeights(shard: number): number[] {
    return must(this.#committees[shard], 'a shard of the network').flatMap(({ isReady, welcome }) =>
      isReady && welcome?.shard === shard ? welcome.height : [],
    )
  }

  #listFailingShards(
    holds: (welcomes: number[], links: readonly ValidatorLink[]) => boolean,
  ): number[] {
    return this.#committees.flatMap((links, shard) =>
      holds(this.#listWelcomeHeights(shard), links) ? [] : [shard],
    )
  }

  /**
   * Resolves when a condition on the connected validators holds for every shard, or after a
   * timeout. Rejects if a validator belongs to another network.
   */
  async #waitFor(
    holds: (welcomes: number[], links: readonly ValidatorLink[]) => boolean,
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const check = (): void => {
      this.#chooseStreams()
      if (this.#wrongNetwork !== null) reject(new ConnectError('wrongNetwork', this.#wrongNetwork))
      else if (this.#listFailingShards(holds).length === 0 || signal.aborted) resolve()
    }
    const timer = setTimeout(resolve, timeoutMs)
    const checks = setInterval(
      check,
      CHECK_EVERY_MS * Math.ceil(this.#links.length / LINKS_PER_INTERVAL),
    )
    try {
      check()
      await promise
    } finally {
      clearTimeout(timer)
      clearInterval(checks)
    }
  }

  #unreachableError(timeoutMs: number): ConnectError {
    const needed = faultyMaxOf(this.#network.validatorsPerShard) + 1
    const lines = this.#listFailingShards(hasEnough).map((shard) => {
      const given = this.#committees[shard]?.filter(hasAddress).length ?? 0
      return `shard ${shard}: ${this.#listWelcomeHeights(shard).length} of ${given} validators answered within ${timeoutMs / 1_000} s, and a load needs ${needed} (f + 1)`
    })
    return new ConnectError('unreachable', lines.join('\n'))
  }
}

/**
 * Whether f + 1 validators of a shard have sent their welcome frame, so that an honest one is among
 * them.
 */
function hasEnough(welcomes: readonly number[], links: readonly ValidatorLink[]): boolean {
  return welcomes.length > faultyMaxOf(links.length)
}

/**
 * Whether the height that f + 1 welcomes prove lies so far below the highest one that the quick
 * validators may no longer have its commit events.
 */
function hasStragglers(welcomes: readonly number[], links: readonly ValidatorLink[]): boolean {
  const heights = welcomes.toSorted((a, b) => b - a)
  const proven = heights[faultyMaxOf(links.length)] ?? Infinity
  return (heights[0] ?? 0) - proven > BLOCKS_BEHIND_MAX
}

function hasAddress(link: ValidatorLink): boolean {
  return link.target.httpAddress !== ''
}
