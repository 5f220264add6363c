import { tokenOf } from '@shardnet/node/config'
import { spawn } from 'node:child_process'
import { committeesOf } from '../plan/faults/fault-order.ts'
import {
  type FaultStep,
  type ObservedCommittee,
  proposerAmong,
  type SeatReport,
} from '../plan/faults/fault-plan.ts'
import { loadTokenSecrets } from './state/admin-secret.ts'
import type { FaultPorts } from './fault-scheduler.ts'
import { LocalError } from './state/local-error.ts'
import type { TestnetFolder } from './state/testnet-folder.ts'
import type { ValidatorStatus } from './state/testnet-status.ts'
import type { ValidatorSet } from './processes/validator-set.ts'

const PROPOSER_MS_MAX = 2_000
/** How long after a pause's deadline the watchdog acts, so that the supervisor comes first. */
const WATCHDOG_EXTRA_SECONDS = 2

/**
 * Carries faults out on the validators of this machine: signals for processes, their own admin
 * APIs for links.
 */
export class FaultExecutor implements FaultPorts {
  readonly #folder: TestnetFolder
  readonly #sets: () => readonly ValidatorSet[]

  constructor(folder: TestnetFolder, sets: () => readonly ValidatorSet[]) {
    this.#folder = folder
    this.#sets = sets
  }

  readonly observe = async (withProposers: boolean): Promise<readonly ObservedCommittee[]> => {
    // Beside a testnet under load this takes a second: it is done when a fault is announced, not
    // when it is due.
    void import('@shardnet/node/client')
    const sets = this.#sets()
    const network = sets[0]?.plan.network
    if (network === undefined) return []
    const reports = withProposers ? await reportsOf(sets.flatMap((set) => set.status())) : []
    return committeesOf(network, {}).map((committee) => {
      return { ...committee, proposer: proposerAmong(reports, committee) }
    })
  }

  readonly carryOut = async (id: string, step: FaultStep, forMs: number): Promise<void> => {
    const { validator } = step.target
    const set = this.#setOf(step)
    switch (step.kind) {
      case 'kill':
        return set.kill(id, validator, forMs)
      case 'pause': {
        const identity = set.pause(id, validator)
        watchPause(identity.pid, forMs)
        return
      }
      case 'shape': {
        const client = await this.#clientOf(step)
        await client.putLinks(step.rules.map((rule) => ({ ...rule, forMs: Math.max(1, forMs) })))
      }
    }
  }

  readonly undo = async (id: string, step: FaultStep): Promise<void> => {
    const { validator } = step.target
    // The generation that it hit may be replaced by now.
    if (!this.#sets().some((set) => set.has(step.target))) return
    if (step.kind === 'kill') this.#setOf(step).release(id, validator)
    if (step.kind === 'pause') this.#setOf(step).resume(id, validator)
    if (step.kind !== 'shape') return
    const client = await this.#clientOf(step)
    await Promise.all(step.rules.map((rule) => client.clearLinks(rule.id)))
  }

  readonly nameOf = ({ shard, validator }: FaultStep['target']): string => {
    const status = this.#sets()
      .flatMap((set) => set.status())
      .find((each) => each.shard === shard && each.validator === validator)
    return status?.name ?? `${shard}/${validator}`
  }

  #setOf({ target }: FaultStep): ValidatorSet {
    const set = this.#sets().find((each) => each.has(target))
    if (set !== undefined) return set
    throw new LocalError('unsupported', `There is no validator ${this.nameOf(target)}.`)
  }

  async #clientOf(step: FaultStep) {
    const { AdminClient } = await import('@shardnet/node/client')
    const set = this.#setOf(step)
    const address = set.adminAddressOf(step.target.validator)
    if (address === null) {
      const name = this.nameOf(step.target)
      throw new LocalError(
        'unsupported',
        `${name} has no admin API: its testnet was made by an earlier version.`,
      )
    }
    const holder = { ...step.target, generation: set.plan.network.generation }
    return new AdminClient(address, tokenOf(loadTokenSecrets(this.#folder).admin, holder))
  }
}

async function reportsOf(validators: readonly ValidatorStatus[]): Promise<readonly SeatReport[]> {
  const { RpcClient } = await import('@shardnet/client/rpc')
  const ready = validators.filter(({ state }) => state === 'running')
  const reports = await Promise.all(
    ready.map(({ httpAddress }) =>
      // It may be starting or hanging: the others tell.
      new RpcClient(httpAddress).status({ timeoutMs: PROPOSER_MS_MAX }).catch(() => []),
    ),
  )
  return reports.flat()
}

/**
 * A process of its own that continues a paused validator when nobody else does: when the supervisor
 * was killed, the validator has to run to see that its IPC channel is closed.
 */
function watchPause(pid: number, forMs: number): void {
  const seconds = Math.ceil(forMs / 1_000) + WATCHDOG_EXTRA_SECONDS
  const script = 'sleep "$1"; kill -0 "$2" 2>/dev/null || kill -CONT "$3" 2>/dev/null'
  const words = ['-c', script, 'sh', String(seconds), String(process.pid), String(pid)]
  spawn('sh', words, { detached: true, stdio: 'ignore' }).unref()
}
