import { must } from '@shardnet/protocol/primitives'
import { checkFaultTargets } from '../arguments/load-input.ts'
import { checkNamespaceSupport } from '../arguments/program-input.ts'
import { throwIfProblems } from '../process/input-error.ts'
import type { Backend, Launch, Load, Run, RunContext } from './backend.ts'
import type { ProgramRun } from './program-run.ts'

/**
 * Chooses the backend of one run: a new one for another chain's validators (`spec.program`) on
 * this machine, and otherwise the one that the flags chose.
 */
export function chooseBackend(ofFlags: Backend, { testnet }: Pick<Launch, 'testnet'>): Backend {
  return testnet.spec.program === undefined || ofFlags.hasPods ? ofFlags : new ProgramBackend()
}

/** The backend that runs another chain's nodes on this machine, for one run. */
class ProgramBackend implements Backend {
  readonly kind = 'local'
  readonly hasPods = false
  #run: ProgramRun | undefined

  place(): string {
    return 'on this machine'
  }

  check({ testnet, load: { loadTest } }: Run): void {
    throwIfProblems(checkFaultTargets(loadTest.spec.faults, testnet.spec))
    throwIfProblems(checkNamespaceSupport({ testnet, loadTest }))
  }

  async create(launch: Launch) {
    const { ProgramRun } = await import('./program-run.ts')
    this.#run = new ProgramRun(launch)
    return launch.testnet.metadata
  }

  load(load: Load, context: RunContext) {
    return must(this.#run, 'it was created').load(load, context)
  }

  stop() {
    return must(this.#run, 'it was created').stop()
  }
}
