import { describePlan, estimateIdealRate, planSimulation, simulate } from '@shardnet/model'
import type { LoadResult } from '@shardnet/load-generator'
import { resolveSearchRequest } from '@shardnet/load-generator/schema'
import type { LoadTest, Testnet } from '@shardnet/operator/api'
import { must } from '@shardnet/protocol/primitives'
import { readLoadInput } from '../arguments/load-input.ts'
import { formatWholeNumber } from '../view/format.ts'
import { formatRunProgress } from '../view/run-view.ts'
import { formatTrialLine } from '../view/search-text.ts'
import type { Backend, Launch, Load, Run, RunContext } from './backend.ts'
import { collectVersionFacts } from './facts.ts'

function withInput(testnet: Testnet, loadTest: LoadTest) {
  return { testnet, loadTest, input: readLoadInput(loadTest, testnet.spec.shards) }
}

/** The performance model. Its testnets are only documents, until a load simulates one. */
export class SimulatedBackend implements Backend {
  readonly kind = 'simulated'
  readonly hasPods = false
  readonly #testnets = new Map<string, Testnet>()

  place(): string {
    return 'in the model, with a machine for each validator'
  }

  check({ testnet, load: { loadTest } }: Run): void {
    planSimulation(withInput(testnet, loadTest))
  }

  estimateCapacity({ testnet, load: { loadTest } }: Run): number {
    return estimateIdealRate(planSimulation(withInput(testnet, loadTest)))
  }

  async create({ testnet }: Launch) {
    this.#testnets.set(testnet.metadata.name, testnet)
    return testnet.metadata
  }

  load({ loadTest }: Load, { command, view, steps, signal }: RunContext): Promise<LoadResult> {
    const { testnet: name, search } = loadTest.spec
    const documents = withInput(must(this.#testnets.get(name), 'it was created'), loadTest)
    steps.say(describePlan(planSimulation(documents)).join('\n'))
    return simulate(documents, {
      command,
      facts: collectVersionFacts(),
      search: search === undefined ? null : resolveSearchRequest(search),
      signal,
      onTrial: (trial) => view.say(formatTrialLine(trial)),
      onProgress: (nowMs, loadMs, open) =>
        view.status(
          `Simulated ${formatRunProgress(nowMs, loadMs)}, ${formatWholeNumber(open)} in flight`,
        ),
    })
  }

  async stop(name: string) {
    this.#testnets.delete(name)
    return null
  }
}
