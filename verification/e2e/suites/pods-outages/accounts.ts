import assert from 'node:assert/strict'
import { until } from '@shardnet/node/until'
import { tiles } from '../../monitoring/tiles.ts'
import { MAX_MS, NAMESPACE } from '../pods/pod-fixture.ts'
import type { MonitoredPods } from './monitored-pods.ts'

/** What kubectl, the boards and the alerts say of the testnet at one time, as text. */
interface Account {
  /** READY and STATUS. */
  readonly testnet: string
  /** Those of Ready, Available and Degraded that are true. */
  readonly conditions: string
  /** PHASE of each Shard. */
  readonly shards: string
  /** Text and colour of the tiles for shards that commit, validators that are up, and leaders. */
  readonly tiles: string
  /** Those that page or are about an outage, with their shards. */
  readonly alerts: string
}

export type ExpectedAccount = { readonly [Part in keyof Account]: string | RegExp }

interface Status {
  readonly ready?: string
  readonly state?: string
  readonly phase?: string
  readonly conditions?: readonly { readonly type: string; readonly status: string }[]
}

const PARTS = ['testnet', 'conditions', 'shards', 'tiles', 'alerts'] as const
const OUR_API = `/apis/shardnet.dev/v1alpha1/namespaces/${NAMESPACE}`
const TILES = ['overview / Shards committing', 'overview / Validators up', 'operator / Leaders']
const OF_OUTAGES = /ValidatorsMissing|ValidatorLagging|OperatorDown|NotStarting/

/** Waits until all of them say at the same time what is expected, and prints each change. */
export async function untilAccount(pods: MonitoredPods, expected: ExpectedAccount): Promise<void> {
  const startMs = performance.now()
  let printed = ''
  const holds = async (): Promise<boolean> => {
    const account = await accountOf(pods)
    const line = PARTS.map((part) => account[part]).join(' | ')
    const seconds = ((performance.now() - startMs) / 1_000).toFixed(0)
    if (line !== printed) console.log(`${seconds.padStart(4)} s  ${line}`)
    printed = line
    return PARTS.every((part) => {
      const wanted = expected[part]
      return typeof wanted === 'string' ? account[part] === wanted : wanted.test(account[part])
    })
  }
  const what = PARTS.map((part) => expected[part]).join(' | ')
  await until(what, holds, { withinMs: MAX_MS, explain: () => pods.fixture.account() })
}

async function accountOf(pods: MonitoredPods): Promise<Account> {
  const { fixture, prometheus } = pods
  const statuses = async (plural: string): Promise<readonly Status[]> => {
    const items = await fixture.cluster.api.list<{ status?: Status }>(`${OUR_API}/${plural}`)
    return items.map(({ status = {} }) => status)
  }
  const [{ ready, state, conditions = [] } = {}] = await statuses('testnets')
  const firing = (await prometheus.alerts()).flatMap(({ labels, state: stage }) => {
    const { alertname = '', severity, shard } = labels
    const counts = stage === 'firing' && (severity === 'page' || OF_OUTAGES.test(alertname))
    return counts
      ? [`${alertname.replace('Shardnet', '')}${shard === undefined ? '' : `/${shard}`}`]
      : []
  })
  const holds = (wanted: string) =>
    conditions.some(({ type, status }) => type === wanted && status === 'True')
  return {
    testnet: `${ready} ${state}`,
    conditions: ['Ready', 'Available', 'Degraded'].filter(holds).join(' '),
    shards: (await statuses('shards')).map(({ phase }) => phase).join(' '),
    tiles: await tilesText(pods),
    alerts: [...new Set(firing)].sort().join(' '),
  }
}

async function tilesText({ prometheus, grafana }: MonitoredPods): Promise<string> {
  const shown = TILES.map(async (name) => {
    const tile = tiles.find((each) => each.name === name) ?? assert.fail(`no tile ${name}`)
    return grafana.tile(tile.panel, await prometheus.samplesOf(tile.expression))
  })
  const values = (await Promise.all(shown)).flat()
  return values.map(({ text, colour }) => `${text} ${colour}`).join(', ')
}
