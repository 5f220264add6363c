import { deriveBearerToken } from '@shardnet/node/config'
import { spawn } from 'node:child_process'
import { describeCommittees } from '../plan/faults/fault-order.ts'
import {
  type FaultStep,
  type ObservedCommittee,
  findProposer,
  type SeatReport,
} from '../plan/faults/fault-plan.ts'
import { loadTokenSecrets } from './state/admin-secret.ts'
import type { FaultPorts } from './fault-scheduler.ts'
import { LocalError } from './state/local-error.ts'
import type { TestnetFolder } from './state/testnet-folder.ts'
import type { ValidatorStatus } from './state/testnet-status.ts'
import type { ValidatorSet } from './processes/validator-set.ts'

const PROPOSER_MS_MAX = 2_000
/** The time from a pause's deadline until the watchdog acts, so that the supervisor comes first. */
const WATCHDOG_EXTRA_SECONDS = 2

/**
 * Injects faults into the validators of this machine: process faults by signals, and network faults
 * through their admin APIs.
 */
export class FaultExecutor implements FaultPorts {
  readonly #folder: TestnetFolder
  readonly #sets: () => readonly ValidatorSet[]

  constructor(folder: TestnetFolder, sets: () => readonly ValidatorSet[]) {
    this.#folder = folder
    this.#sets = sets
  }

  readonly observe = async (withProposers: boolean): Promise<readonly ObservedCommittee[]> => {
    // Loading this module takes a second beside a loaded testnet, so it is done when a fault is
    // announced, not when it is due.
    void import('@shardnet/node/client')
    const sets = this.#sets()
    const network = sets[0]?.plan.network
    if (network === undefined) return []
    const reports = withProposers ? await fetchSeatReports(sets.flatMap((set) => set.status())) : []
    return describeCommittees(network, {}).map((committee) => {
      return { ...committee, proposer: findProposer(reports, committee) }
    })
  }

  readonly carryOut = async (id: string, step: FaultStep, forMs: number): Promise<void> => {
    const { validator } = step.target
    const set = this.#findSet(step)
    switch (step.kind) {
      case 'kill':
        return set.kill(id, validator, forMs)
      case 'pause': {
        const identity = set.pause(id, validator)
        startPauseWatchdog(identity.pid, forMs)
        return
      }
      case 'shape': {
        const client = await this.#createAdminClient(step)
        const rules = step.rules.map((rule) => ({ ...rule, forMs: Math.max(1, forMs) }))
        await client.putLinksAmong(step.committees, rules)
      }
    }
  }

  readonly undo = async (id: string, step: FaultStep): Promise<void> => {
    const { validator } = step.target
    // The generation that the fault hit may have been replaced by now.
    if (!this.#sets().some((set) => set.has(step.target))) return
    if (step.kind === 'kill') this.#findSet(step).release(id, validator)
    if (step.kind === 'pause') this.#findSet(step).resume(id, validator)
    if (step.kind !== 'shape') return
    const client = await this.#createAdminClient(step)
    await Promise.all(step.rules.map((rule) => client.clearLinks(rule.id)))
  }

  readonly nameOf = ({ shard, validator }: FaultStep['target']): string => {
    const status = this.#sets()
      .flatMap((set) => set.status())
      .find((each) => each.shard === shard && each.validator === validator)
    return status?.name ?? `${shard}/${validator}`
  }

  #findSet({ target }: FaultStep): ValidatorSet {
    const set = this.#sets().find((each) => each.has(target))
    if (set !== undefined) return set
    throw new LocalError('unsupported', `There is no validator ${this.nameOf(target)}.`)
  }

  async #createAdminClient(step: FaultStep) {
    const { AdminClient } = await import('@shardnet/node/client')
    const set = this.#findSet(step)
    const address = set.adminAddressOf(step.target.validator)
    const holder = { ...step.target, generation: set.plan.network.generation }
    return new AdminClient(address, deriveBearerToken(loadTokenSecrets(this.#folder).admin, holder))
  }
}

async function fetchSeatReports(
  validators: readonly ValidatorStatus[],
): Promise<readonly SeatReport[]> {
  const { RpcClient } = await import('@shardnet/client/rpc')
  const ready = validators.filter(({ state }) => state === 'running')
  const reports = await Promise.all(
    ready.map(({ httpAddress }) =>
      // The validator may be starting or hanging; the others' reports are enough.
      new RpcClient(httpAddress).status({ timeoutMs: PROPOSER_MS_MAX }).catch(() => []),
    ),
  )
  return reports.flat()
}

/**
 * Starts a watchdog process that resumes a paused validator if the supervisor was killed. The
 * validator has to run to see that its IPC channel is closed.
 */
function startPauseWatchdog(pid: number, forMs: number): void {
  const seconds = Math.ceil(forMs / 1_000) + WATCHDOG_EXTRA_SECONDS
  const script = 'sleep "$1"; kill -0 "$2" 2>/dev/null || kill -CONT "$3" 2>/dev/null'
  const words = ['-c', script, 'sh', String(seconds), String(process.pid), String(pid)]
  spawn('sh', words, { detached: true, stdio: 'ignore' }).unref()
}
