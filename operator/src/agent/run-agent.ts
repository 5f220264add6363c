import { openNodeProbe } from '@shardnet/load-generator/chain'
import { AdminServer, HoldStore, LinkRuleStore } from '@shardnet/node/admin'
import { canConnect } from '@shardnet/node/observe'
import { must } from '@shardnet/protocol/primitives'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { computeProgramPorts } from '../api/program.ts'
import { errorMessage } from '../common/error-message.ts'
import { PORTS } from '../objects/names.ts'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import type { AgentParts } from './agent-parts.ts'
import { findBypasses } from './bypasses.ts'
import { createControlMethods, createControlServer } from './control.ts'
import { openDisk, saveHistory } from './disk.ts'
import { createHttpServer } from './http-server.ts'
import { buildScriptError } from './one-script.ts'
import { followAgentAddresses } from './peer-addresses.ts'
import { PeerLinks } from './peer-links.ts'
import { loadKey, loadMasks, resolveDataPaths, type ValidatorPlace } from './place.ts'
import { advanceProgress, beginProgress, type Probed } from './progress.ts'
import { Supervisor } from './supervisor.ts'
import { createTunnelServer } from './tunnel.ts'
import { Tunnels } from './tunnels.ts'

const TICK_MS = 1_000
/** The most output that one tick prints, so that a flood cannot fill the agent's memory. */
const PRINTED_BYTES_MAX = 4 * 2 ** 20

/** The process around an agent. */
export interface AgentHost {
  /** Resolves when the pod is to end, with the way in which the script is then stopped. */
  readonly stopped: Promise<'kill' | 'shutdown'>
  /** Gets the script's output, for the pod's log. */
  readonly print: (bytes: Buffer) => void
  readonly logger: Logger
}

/**
 * Runs a validator of a program until its pod ends.
 * @throws {AgentError} if its disk was lost, or its script ends before it has ever been ready.
 */
export async function runAgent(place: ValidatorPlace, host: AgentHost): Promise<void> {
  await using cleanUp = new AsyncDisposableStack()
  const history = await openDisk(place)
  const holds = await HoldStore.open(resolveDataPaths(place).holds)
  const { config, peers: bookFolder } = place
  const findAddress = await followAgentAddresses({ ...config, bookFolder })
  const key = loadKey(place)
  const supervisor = new Supervisor(place, history, holds)
  const masks = loadMasks(place)
  masks.add([{ spec: { program: history.upgraded } }])
  const parts: AgentParts = {
    place,
    history,
    supervisor,
    links: new PeerLinks(place),
    agents: Array.from(
      { length: config.validators },
      (_, validator) => new Tunnels(key, validator, () => findAddress(validator)),
    ),
    bypasses: new Set(),
    masks,
    startedMs: Date.now(),
    progress: beginProgress(history.makesEmptyBlocks, Date.now()),
  }
  const printLog = followLog(parts, host.print)
  await serveAdmin(parts, holds, host.logger, cleanUp)
  await serve(parts, cleanUp)
  await supervisor.settle()
  const over = new AbortController()
  const tick = async (): Promise<void> => {
    printLog()
    await supervisor.log.rotate().catch((err: unknown) => host.logger.warn({ err }, 'log not cut'))
    watch(parts)
  }
  const loops = [tick, await createProbe(parts)].map(async (step) => {
    for (; !over.signal.aborted; await delay(TICK_MS, null, { ref: false })) await step()
  })
  let cause: 'kill' | 'shutdown' = 'kill'
  try {
    await Promise.race([host.stopped.then((how) => (cause = how)), ...loops])
  } finally {
    over.abort()
    await supervisor.end(cause)
    printLog()
  }
}

/** Serves the admin API of a validator, so that faults reach a program as they reach ours. */
async function serveAdmin(
  { place, links, supervisor }: AgentParts,
  holds: HoldStore,
  logger: Logger,
  cleanUp: AsyncDisposableStack,
): Promise<void> {
  const text = readFileSync(join(place.keys, SHARD_SECRET_KEYS.tokenHashes), 'utf8')
  const hashes = JSON.parse(text) as readonly { readonly admin: string }[]
  const admin = new AdminServer({
    listen: { host: place.host, port: PORTS.admin },
    tokenHash: must(hashes[place.validator], 'each validator has a token').admin,
    links: await LinkRuleStore.open(resolveDataPaths(place).linkRules, links.rules, logger),
    holds,
    // The agent has killed the script by then, so the operator leaves the pod alone.
    isRunning: false,
    onHold: (isPut) => supervisor.onHold(isPut),
    pause: (forMs) => supervisor.pause(forMs),
    logger,
  })
  await admin.start()
  cleanUp.defer(() => admin.stop())
}

/** Listens for the program's connections, for tunnels, and for probes. */
async function serve(parts: AgentParts, cleanUp: AsyncDisposableStack): Promise<void> {
  const { place, links, agents } = parts
  cleanUp.defer(() => links.close())
  await links.listen(agents)
  const control = createControlServer(createControlMethods(parts))
  const tunnel = createTunnelServer(loadKey(place), place.validator, (socket, service) => {
    if (service.kind === 'control') control.emit('connection', socket)
    else links.accept(socket, service)
  })
  const servers = [
    [tunnel, PORTS.p2p],
    [createHttpServer(parts), PORTS.http],
  ] as const
  for (const [server, port] of servers) {
    await once(server.listen(port, place.host), 'listening')
    cleanUp.defer(() => void server.close())
  }
}

/** Returns a function that prints what the log has gained. */
function followLog({ supervisor: { log } }: AgentParts, print: AgentHost['print']): () => void {
  let printed = log.bytes
  return () => {
    const until = log.bytes
    if (until > printed) print(log.read(Math.max(printed, until - PRINTED_BYTES_MAX), until).bytes)
    printed = until
  }
}

/**
 * Samples the script's processes and connections.
 * @throws {AgentError} if the script has ended before the validator was ever ready. The pod's
 * restarts then show that it cannot start.
 */
function watch({ place, history, supervisor, bypasses, masks }: AgentParts): void {
  supervisor.sample()
  const { peers } = computeProgramPorts(place.config.program, place.validator)
  // On the pod's address, the agent's own ports may have the numbers of the program's.
  const ports = peers.filter((port) => !Object.values<number>(PORTS).includes(port))
  for (const address of findBypasses(ports)) bypasses.add(address)
  const crash = history.hasBeenReady ? null : supervisor.findCrash()
  if (crash !== null) throw buildScriptError('start', crash, masks)
}

/** Returns a function that asks the program's node for its progress, and records that. */
async function createProbe(parts: AgentParts): Promise<() => Promise<void>> {
  const { place, history } = parts
  const { program } = place.config
  const { rpc } = computeProgramPorts(program, place.validator)
  const address = `${place.loopback}:${rpc}`
  const probe = await openNodeProbe(program.kind, `http://${address}`)
  const ask = async (): Promise<Probed> => {
    if (probe !== null) return probe(parts.progress.height)
    if (await canConnect(address)) return { isOpen: true }
    throw new Error('nothing listens there')
  }
  return async () => {
    const probed = await ask().catch((error: unknown) => {
      return { silence: `no answer at port ${rpc}: ${parts.masks.maskText(errorMessage(error))}` }
    })
    parts.progress = advanceProgress(parts.progress, probed, Date.now())
    const { notReady, makesEmptyBlocks } = parts.progress
    const hasBeenReady = history.hasBeenReady || notReady === null
    if (hasBeenReady === history.hasBeenReady && makesEmptyBlocks === history.makesEmptyBlocks)
      return
    saveHistory(place, Object.assign(history, { hasBeenReady, makesEmptyBlocks }))
  }
}
