/**
 * Tests that the operator reaches the same result wherever it is disturbed. A testnet is first
 * created, perhaps changed, and deleted without a fault, which gives the reference: the objects of
 * its namespace (`snapshot.ts`) and the operator's writes (`write-points.ts`). The lifecycle is
 * then repeated with a disturbance, such as a kill just before or after one of those writes
 * (`disturbances.ts`), and its objects are compared with the reference.
 *
 * A pod cannot be killed at an exact moment. So the operator runs as a local process with its
 * service account's permissions (`operator-process.ts`), and reaches the API server through a proxy
 * (`fixture.ts`). There are many cases, so a run takes a sample by default (`case-choice.ts`), and
 * runs several at once in separate namespaces (`lanes.ts`). The suite `control-plane` runs them.
 * Other suites also use `suite-cluster.ts` for their cluster, and `install.ts` for the charts.
 */

import assert from 'node:assert/strict'
import { StuckError, until } from '@shardnet/node/until'
import { type ApiCall, isWrite, labelOf } from '../cluster/api-proxy/api-call.ts'
import { ApiProxy } from '../cluster/api-proxy/api-proxy.ts'
import type { Interference } from '../cluster/api-proxy/interference.ts'
import type { OperatorProcess } from './operator-process.ts'
import { differences, type Snapshot } from './snapshot.ts'
import type { Fixture } from './fixture.ts'
import { TestnetHandle } from './testnets.ts'
import { holdAt, type KillPoint, killPoints, writesOf } from './write-points.ts'

const CONVERGED_MAX_MS = 180_000
/** A look at everything is many requests. */
const LEFT_EVERY_MS = 500
/** Of the operator's log, where a lifecycle went wrong. */
const LOG_LINES_SHOWN = 40
/**
 * An operator that cannot renew its lease exits, and no Deployment restarts it here. Six lifecycles
 * at once can keep the API server of a slow machine from answering within the default deadline.
 */
const LONG_LEASE = { SHARDNET_LEASE_SECONDS: '40' }

/**
 * What disturbs one lifecycle of a testnet. `kill` ends the operator at once; another one goes on
 * in its place.
 */
export type Disturbance = (kill: () => void) => Interference

/**
 * What a testnet goes through between nothing and nothing: `short` is made and removed; `rolled`
 * gets a new image meanwhile, `resharded` one more shard.
 */
export type LifecycleScenario = 'short' | 'rolled' | 'resharded'

/**
 * The golden lifecycle of a scenario: what the testnet is, in whatever namespace, before it is
 * removed.
 */
export interface Golden {
  readonly scenario: LifecycleScenario
  readonly ready: Snapshot
  /** Labels of the writes until then. */
  readonly writes: readonly string[]
  /** All moments at which its operator could have died, until nothing was left. */
  readonly points: readonly KillPoint[]
}

/**
 * Runs a testnet's lifecycle, from creation to deletion, without a fault: the reference for
 * disturbed ones.
 */
export async function goldenLifecycle(
  fixture: Fixture,
  scenario: LifecycleScenario,
  watch: Interference = {},
): Promise<Golden> {
  const lived = await live(fixture, scenario, () => watch)
  return { scenario, ...lived, points: killPoints(fixture.proxy.calls) }
}

/**
 * Runs a lifecycle with one fault, and resolves with its differences from the reference once the
 * testnet is ready.
 */
export async function disturbedLifecycle(
  fixture: Fixture,
  golden: Golden,
  disturbance: Disturbance,
): Promise<readonly string[]> {
  const { ready } = await live(fixture, golden.scenario, disturbance)
  return differences(golden.ready, ready)
}

/**
 * From nothing to a ready testnet, and to nothing again. Resolves with what there was when it was
 * ready, and its writes.
 */
async function live(
  fixture: Fixture,
  scenario: LifecycleScenario,
  disturbance: Disturbance,
): Promise<Pick<Golden, 'ready' | 'writes'>> {
  const { proxy } = fixture
  const bare = await fixture.contents.read()
  await fixture.forgetLease()
  proxy.forget()
  let operator: OperatorProcess = await fixture.startOperator(LONG_LEASE)
  const successions: Promise<void>[] = []
  const succeed = async (): Promise<void> => {
    await operator.kill()
    await fixture.forgetLease()
    operator = await fixture.startOperator(LONG_LEASE)
  }
  proxy.interference = disturbance(() => {
    operator.signal('SIGKILL')
    if (successions.length === 0) successions.push(succeed())
  })
  try {
    const demo = await grow(fixture, scenario)
    const ready = await snapshotBeside(fixture, bare)
    const writes = writesOf(proxy.calls)
    await perish(fixture, demo, bare)
    return { ready, writes }
  } catch (error) {
    throw await withLastWords(operator, error)
  } finally {
    proxy.interference = {}
    await Promise.all(successions)
    await operator.kill()
  }
}

/**
 * The API server takes the budget for an eviction before it looks whether the pod is still the one
 * that was meant.
 */
const TAKEN_BUDGET =
  /^differs: PodDisruptionBudget .*DisruptionAllowed=True .* became .*DisruptionAllowed=False /

/** What became of a write that was held back until another operator had done everything. */
export interface LateWrite {
  readonly isReached: boolean
  /** What the API server said to it; null when it was not held. */
  readonly status: number | null
  /** What it changed, or what its operator wrote when it was woken. */
  readonly problems: readonly string[]
}

/**
 * One lifecycle in which the operator is stopped with a write on its way. Its lease runs out,
 * another one finishes the work, the write arrives, and the first one is woken.
 */
export async function lateWriteLifecycle(
  fixture: Fixture,
  golden: Golden,
  label: string,
): Promise<LateWrite> {
  const { cluster, proxy } = fixture
  const bare = await fixture.contents.read()
  await fixture.forgetLease()
  proxy.forget()
  const first = await fixture.startOperator(LONG_LEASE)
  const other = new ApiProxy(cluster.access)
  const url = await other.listen()
  const gate = Promise.withResolvers<void>()
  const answered = Promise.withResolvers<number>()
  let succession: Promise<OperatorProcess> | null = null
  proxy.interference = holdAt(label, gate.promise, {
    onHeld: () => {
      first.signal('SIGSTOP')
      succession = fixture.startOperator(LONG_LEASE, url)
    },
    onAnswered: answered.resolve,
  })
  try {
    const demo = await grow(fixture, golden.scenario)
    const problems: string[] = []
    let status: number | null = null
    if (succession !== null) {
      // With its last writes a lifecycle may be over before the lease is: then nobody has taken
      // over yet.
      await until('a successor', () => fixture.isLedByAnother(first), {
        withinMs: CONVERGED_MAX_MS,
      })
      const before = await snapshotBeside(fixture, bare)
      problems.push(...differences(golden.ready, before))
      gate.resolve()
      status = await answered.promise
      problems.push(...differences(before, await snapshotBeside(fixture, bare)))
      problems.push(...(await wake(fixture, first)))
      problems.push(...differences(before, await snapshotBeside(fixture, bare)))
    }
    await perish(fixture, demo, bare)
    const isTakenBudget = (problem: string) =>
      label.includes(' eviction') && TAKEN_BUDGET.test(problem)
    return {
      isReached: succession !== null,
      status,
      problems: problems.filter((problem) => !isTakenBudget(problem)),
    }
  } catch (error) {
    throw await withLastWords(
      (await (succession as Promise<OperatorProcess> | null)) ?? first,
      error,
    )
  } finally {
    gate.resolve()
    proxy.interference = {}
    await first.kill()
    await (await (succession as Promise<OperatorProcess> | null))?.kill()
    await other.close()
  }
}

/**
 * Wakes a stopped operator, and waits until it has ended because its lease is gone. Resolves with
 * what it wrote: what was on its way when it was stopped may still be sent, and has to be refused.
 */
async function wake({ proxy }: Fixture, operator: OperatorProcess): Promise<readonly string[]> {
  const accepted: ApiCall[] = []
  proxy.interference = {
    onAnswered: (call, status) => {
      if (isWrite(call) && call.resource !== 'leases' && status < 300) accepted.push(call)
    },
  }
  operator.signal('SIGCONT')
  await until('the end of an operator that lost its lease', () => !operator.isRunning, {
    withinMs: CONVERGED_MAX_MS,
  })
  return accepted.map((call) => `written after waking: ${labelOf(call)}`)
}

async function withLastWords(operator: OperatorProcess, error: unknown): Promise<Error> {
  const lines = (await operator.log()).trimEnd().split('\n').slice(-LOG_LINES_SHOWN)
  return new Error(`the last words of ${operator.name}:\n${lines.join('\n')}`, { cause: error })
}

/** What there is beside what was there before, which has names of its own in every namespace. */
async function snapshotBeside(fixture: Fixture, bare: Snapshot): Promise<Snapshot> {
  const all = await fixture.contents.read()
  return new Map([...all].filter(([key]) => !bare.has(key)))
}

/** From nothing to a testnet that is as it will be. */
async function grow(fixture: Fixture, scenario: LifecycleScenario): Promise<TestnetHandle> {
  const demo = new TestnetHandle(fixture.cluster.api, fixture.namespace, 'demo')
  await demo.apply()
  await demo.becomes('Ready', 'True', CONVERGED_MAX_MS)
  const evicted = fixture.proxy.calls.filter(({ subresource }) => subresource === 'eviction')
  assert.deepEqual(evicted.map(labelOf), [], 'no pod goes before anything of it is changed')
  if (scenario === 'rolled') await roll(fixture, demo)
  if (scenario === 'resharded') await reshard(fixture, demo)
  return demo
}

/** And to nothing again. */
async function perish(fixture: Fixture, demo: TestnetHandle, bare: Snapshot): Promise<void> {
  await demo.remove()
  await demo.isGone(CONVERGED_MAX_MS)
  assert.deepEqual(await leftOver(fixture, bare), [], 'nothing is left')
}

const NEW_IMAGE = 'localhost/shardnet:2'

async function roll({ cluster, namespace }: Fixture, demo: TestnetHandle): Promise<void> {
  await demo.apply({ image: NEW_IMAGE })
  // Pod by pod: a slow machine stretches a rollout, and only one that stands is a failure.
  for (let count = 1; count <= 8; count++)
    await until(
      `the new image on ${count} of 8 pods`,
      async () => {
        const images = await demo.images()
        return images.filter((image) => image === NEW_IMAGE).length >= count
      },
      { withinMs: CONVERGED_MAX_MS },
    )
  await demo.becomes('Progressing', 'False', CONVERGED_MAX_MS)
  await demo.becomes('Ready', 'True', CONVERGED_MAX_MS)
  const path = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`
  await until(
    'budgets that let somebody go again',
    async () => {
      const items = await cluster.api.list<Budget>(path)
      const ours = items.filter(({ metadata }) => metadata.name.startsWith('demo-'))
      return ours.length === 2 && ours.every(({ status }) => (status?.disruptionsAllowed ?? 0) > 0)
    },
    { withinMs: CONVERGED_MAX_MS },
  )
}

interface Budget {
  readonly metadata: { readonly name: string }
  readonly status?: { readonly disruptionsAllowed?: number }
}

/** A second generation, which has one more shard, takes the place of the first. */
async function reshard(fixture: Fixture, demo: TestnetHandle): Promise<void> {
  await demo.apply({ shards: 3, reshard: 'Recreate' })
  await until(
    'the second generation alone',
    async () => {
      const names = await demo.shards()
      return names.length === 3 && names.every((name) => name.startsWith('demo-g2-'))
    },
    { withinMs: CONVERGED_MAX_MS },
  )
  await demo.becomes('Progressing', 'False', CONVERGED_MAX_MS)
  await demo.becomes('Ready', 'True', CONVERGED_MAX_MS)
  const left = async (kind: string): Promise<readonly string[]> =>
    (await namesOf(fixture, kind)).filter((name) => name.includes('demo-g1'))
  for (const kind of ['persistentvolumeclaims', 'pods', 'configmaps', 'secrets'])
    await until(
      `the end of the ${kind} of the first generation`,
      async () => (await left(kind)).length === 0,
      { withinMs: CONVERGED_MAX_MS, explain: async () => (await left(kind)).join() },
    )
}

async function namesOf({ cluster, namespace }: Fixture, kind: string): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/${namespace}/${kind}`
  const items = await cluster.api.list<{ readonly metadata: { readonly name: string } }>(path)
  return items.map(({ metadata }) => metadata.name)
}

/**
 * What is there and should not be. The cluster itself takes a moment to remove pods and their
 * disks.
 */
async function leftOver(fixture: Fixture, bare: Snapshot): Promise<readonly string[]> {
  const names = async (): Promise<readonly string[]> => {
    const lists = [namesOf(fixture, 'pods'), namesOf(fixture, 'persistentvolumeclaims')]
    return (await Promise.all(lists)).flat().filter((name) => name.includes('demo-'))
  }
  await until('the end of all pods and disks', async () => (await names()).length === 0, {
    withinMs: CONVERGED_MAX_MS,
    explain: async () => (await names()).join(),
  })
  let left: readonly string[] = []
  const isBare = async () => (left = differences(bare, await fixture.contents.read())).length === 0
  await until('a bare cluster', isBare, {
    withinMs: CONVERGED_MAX_MS,
    everyMs: LEFT_EVERY_MS,
  }).catch((error: unknown) => {
    if (!(error instanceof StuckError)) throw error
  })
  return left
}
