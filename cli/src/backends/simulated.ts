import { describePlan, planOfDocuments, simulate } from '@shardnet/large-scale'
import type { LoadResult } from '@shardnet/load-generator'
import { searchRequestOf } from '@shardnet/load-generator/schema'
import type { Testnet } from '@shardnet/operator/api'
import { must } from '@shardnet/protocol/primitives'
import { trialText } from '../view/search-text.ts'
import type { Backend, Launch, Load, Run, RunContext } from './backend.ts'
import { versionFacts } from './facts.ts'

const LINE_EVERY_MS = 10_000

/** The performance model. Its testnets are only documents, until a load simulates one. */
export class SimulatedBackend implements Backend {
  readonly kind = 'simulated'
  readonly hasPods = false
  readonly #testnets = new Map<string, Testnet>()

  place(): string {
    return 'in the simulator, with a modelled machine for each validator'
  }

  check({ testnet, load: { loadTest } }: Run): void {
    planOfDocuments({ testnet, loadTest })
  }

  async create({ testnet }: Launch) {
    this.#testnets.set(testnet.metadata.name, testnet)
    return testnet.metadata
  }

  load({ loadTest }: Load, { command, view, steps, signal }: RunContext): Promise<LoadResult> {
    const { testnet: name, search } = loadTest.spec
    const documents = { testnet: must(this.#testnets.get(name), 'it was created'), loadTest }
    steps.say(describePlan(planOfDocuments(documents)).join('\n'))
    let saidAtMs = performance.now()
    return simulate(documents, {
      command,
      facts: versionFacts(),
      search: search === undefined ? null : searchRequestOf(search),
      signal,
      onTrial: (trial) => view.say(trialText(trial)),
      onProgress(nowMs) {
        const text = `${(nowMs / 1_000).toFixed(1)} s simulated`
        if (performance.now() - saidAtMs < LINE_EVERY_MS) return view.flash(text)
        saidAtMs = performance.now()
        steps.phase(text)
      },
    })
  }

  async stop(name: string) {
    this.#testnets.delete(name)
    return null
  }
}
