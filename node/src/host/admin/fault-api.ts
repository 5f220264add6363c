/**
 * Injects faults into a running validator from inside, which needs no privileges over the network,
 * on a laptop or in a pod. `admin-server.ts` serves the requests on a port of its own, to the
 * holder of this validator's admin token. The port is closed unless `node.json` has `admin`. The
 * local supervisor and the operator call it with `src/client/admin-client.ts`.
 *
 * A link rule partitions, delays, drops or throttles frames, in the shaper of
 * `network/rule-link-shaper.ts`. A pause blocks the thread, or in the dense mode holds the
 * validator's frames and clients. A hold keeps the next process from starting the validator, so
 * that a kill lasts although Kubernetes restarts the container at once. The port also measures
 * round trips to peers where regions are emulated, and records CPU profiles (`cpu-profile.ts`).
 *
 * A restart must not end a link rule or a hold, so `link-rule-store.ts` and `hold-store.ts` write
 * them to the data folder before they answer. Each has an end on the wall clock, so a forgotten
 * fault ends by itself. `runValidator` waits for the holds, and `Validator.open` restores the rules
 * before it creates the network.
 */
import { setImmediate } from 'node:timers/promises'
import type { Logger } from 'pino'
import type { NodeSetup } from '../../config/node-setup.ts'
import { mustHold } from '@shardnet/protocol/primitives'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { parseHostPort } from '../network/peer-address.ts'
import type { PeerPings } from '../network/peer-pings.ts'
import { RuleLinkShaper } from '../network/rule-link-shaper.ts'
import { AdminServer, type AdminServerOptions } from './admin-server.ts'
import { recordCpuProfile } from './cpu-profile.ts'
import { HoldStore } from './hold-store.ts'
import { LinkRuleStore } from './link-rule-store.ts'

interface Setup {
  readonly config: Pick<NodeSetup['config'], 'admin' | 'dataDirectory'>
}

function openHolds({ config }: Setup): Promise<HoldStore> {
  return HoldStore.open(resolveDataPaths(config.dataDirectory).holds)
}

/**
 * A validator's fault injection: its link shaper and, if the configuration enables it, the admin
 * server.
 */
export class FaultApi {
  readonly shaper: RuleLinkShaper
  /** The pinger for the admin API. It is set once the network exists, and only with regions. */
  pings: PeerPings | undefined
  /** The admin server; null unless the configuration enables it. */
  readonly #server: AdminServer | null

  private constructor(shaper: RuleLinkShaper, server: AdminServer | null) {
    this.shaper = shaper
    this.#server = server
  }

  /**
   * Creates the fault API, and restores the link rules of an earlier process before the first frame
   * is sent.
   */
  static async open(
    setup: Setup,
    logger: Logger,
    pause?: AdminServerOptions['pause'],
  ): Promise<FaultApi> {
    return FaultApi.#open(setup, logger, { holds: await openHolds(setup), isRunning: true, pause })
  }

  /**
   * Waits while an earlier process was told to keep the validator down. Only the admin API answers
   * meanwhile, so that a hold can be released. Returns false if the process is to stop instead.
   */
  static async awaitHolds(
    setup: Setup,
    logger: Logger,
    stopped: Promise<string>,
    pause?: AdminServerOptions['pause'],
  ): Promise<boolean> {
    const holds = await openHolds(setup)
    if (setup.config.admin === undefined || holds.restMs === 0) return true
    logger.warn({ forMs: holds.restMs }, 'a fault keeps this validator down')
    const api = await FaultApi.#open(setup, logger, { holds, isRunning: false, pause })
    await api.start()
    const reason = await Promise.race([stopped, holds.ended()])
    // The answer to a release leaves first.
    await setImmediate()
    await api.stop()
    return reason === undefined
  }

  static async #open(
    { config }: Setup,
    logger: Logger,
    held: Pick<AdminServerOptions, 'holds' | 'isRunning' | 'pause'>,
  ): Promise<FaultApi> {
    const shaper = new RuleLinkShaper((rule) => logger.warn({ rule }, 'link rule over'))
    if (config.admin === undefined) return new FaultApi(shaper, null)
    const tokenHash = config.admin.tokenHashes.admin
    const { linkRules } = resolveDataPaths(config.dataDirectory)
    const links = await LinkRuleStore.open(linkRules, shaper, logger)
    const listen = parseHostPort(config.admin.listen)
    const server = new AdminServer({
      listen,
      tokenHash,
      links,
      logger,
      ...held,
      pings: () => api.pings,
      profile: recordCpuProfile,
    })
    const api: FaultApi = new FaultApi(shaper, server)
    return api
  }

  /** The admin server's `host:port`. The server must be enabled and started. */
  get address(): string {
    mustHold(this.#server !== null, 'the configuration opens the admin API')
    const { host, port } = this.#server.address
    return `${host}:${port}`
  }

  /**
   * Starts the admin server, if it is enabled.
   * @throws AdminError when the port cannot be bound.
   */
  async start(): Promise<void> {
    await this.#server?.start()
  }

  async stop(): Promise<void> {
    await this.#server?.stop()
  }
}
