import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { caseChoice, countOf, inOrder } from '../../operator/case-choice.ts'
import type { OperatorProcess } from '../../operator/operator-process.ts'
import { Fixture } from '../../operator/fixture.ts'
import { TestnetHandle } from '../../operator/testnets.ts'
import { killAt, type KillPoint, killPoints, nameOf } from '../../operator/write-points.ts'

const MAX_MS = 180_000
const NAMESPACE = 'runs'
const KINDS = `/apis/shardnet.dev/v1alpha1/namespaces/${NAMESPACE}`
const FAULT = `${KINDS}/faults/down`
const LOAD = `${KINDS}/loadtests/load`
const JOB = `/apis/batch/v1/namespaces/${NAMESPACE}/jobs/load-load`
/** Writes of the two, and the pod that the fault kills. */
const OURS = / (load|load-load|down|demo-g1-shard-0-1)( |$)/
/** Of the kills that a run takes. */
const PART = 0.5
const choice = caseChoice()

interface Found {
  readonly metadata?: { readonly uid?: string }
  readonly status?: {
    readonly state?: string
    readonly succeeded?: number
  }
}

/** A Fault and a LoadTest run once each, whichever of their writes the operator dies at. */
describe('an operator that is killed while a fault and a load test run', () => {
  let fixture: Fixture
  let operator: OperatorProcess
  let points: readonly KillPoint[]

  before(async () => {
    fixture = await Fixture.create(NAMESPACE)
    operator = await fixture.startOperator()
    const demo = new TestnetHandle(fixture.cluster.api, NAMESPACE, 'demo')
    await demo.apply()
    await demo.becomes('Ready', 'True', MAX_MS)
    fixture.proxy.forget()
    await run()
    points = killPoints(fixture.proxy.calls).filter(({ label }) => OURS.test(label))
  })
  after(async () => {
    await operator?.kill()
    await fixture?.stop()
  })

  const read = async (path: string): Promise<Found> =>
    (await fixture.cluster.api.ask({ path })).body as Found

  /** Both, from nothing to nothing. */
  async function run(): Promise<void> {
    const { api } = fixture.cluster
    const apply = (path: string, kind: string, spec: object): Promise<unknown> => {
      const metadata = { name: path.split('/').at(-1) }
      const object = { apiVersion: 'shardnet.dev/v1alpha1', kind, metadata, spec }
      return api.apply(path, object, 'user')
    }
    const selector = { shards: [0], validators: [1] }
    await apply(FAULT, 'Fault', { testnet: 'demo', action: 'kill', selector })
    const arrivals = { schedule: [{ rate: 10, for: '1s' }] }
    await apply(LOAD, 'LoadTest', { testnet: 'demo', arrivals })
    const jobs = new Set<string>()
    await until(
      'the end of both',
      async () => {
        const [fault, job] = await Promise.all([FAULT, JOB].map(read))
        if (job?.metadata?.uid !== undefined) jobs.add(job.metadata.uid)
        // Nobody can give the log of its pod, which is a fake one: that it ran is what counts.
        return fault?.status?.state === 'Undone' && job?.status?.succeeded === 1
      },
      { withinMs: MAX_MS },
    )
    assert.equal(jobs.size, 1, 'one load')
    for (const path of [FAULT, LOAD]) await api.must({ method: 'DELETE', path })
    for (const path of [FAULT, LOAD, JOB])
      await until(`the end of ${path}`, async () => (await api.ask({ path })).status === 404, {
        withinMs: MAX_MS,
      })
  }

  async function runKilled(point: KillPoint): Promise<boolean> {
    const successions: Promise<void>[] = []
    const succeed = async (): Promise<void> => {
      await operator.kill()
      await fixture.forgetLease()
      operator = await fixture.startOperator()
    }
    fixture.proxy.interference = killAt(point, () => {
      operator.signal('SIGKILL')
      successions.push(succeed())
    })
    try {
      await run()
    } finally {
      fixture.proxy.interference = {}
      await Promise.all(successions)
    }
    return successions.length > 0
  }

  test('is followed by one that finishes each of them exactly once', async () => {
    assert.ok(points.length >= 8, points.map(nameOf).join('\n'))
    const cases = inOrder(
      points.map((point) => ({ name: nameOf(point), point })),
      choice,
    )
    const missed: string[] = []
    const taken = cases.slice(0, countOf(cases, choice, PART))
    for (const { name, point } of taken) {
      const isReached = await runKilled(point)
      console.log(`${isReached ? 'killed' : 'not come to:'} ${name}`)
      if (!isReached) missed.push(name)
    }
    assert.ok(missed.length < taken.length / 2, `not come to: ${missed.join('; ')}`)
  })
})
