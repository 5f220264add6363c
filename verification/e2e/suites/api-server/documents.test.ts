import {
  generateEmptySectionCases,
  type InvalidDocument,
  generateInvalidDocuments,
  MAP_KEY,
  buildMinimalValidDocument,
} from '@shardnet/operator/crd'
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import type { ApiAnswer } from '../../cluster/api/api-client.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import { startWithoutNodes, suiteCluster } from '../../operator/suite-cluster.ts'

const NAMESPACE = 'documents'
const plurals = {
  Testnet: 'testnets',
  Shard: 'shards',
  LoadTest: 'loadtests',
  Fault: 'faults',
  Cluster: 'clusters',
} as const
const EMPTY = { name: 'empty' }
const MERGE = 'application/merge-patch+json'
const EXPLAINED_MAX_MS = 30_000
const RIGHTS_MAX_MS = 30_000
const kinds = ['Testnet', 'Shard', 'LoadTest', 'Fault', 'Cluster'] as const

describe('the API server, with the chart of CRDs', () => {
  let cluster: Cluster

  before(async () => {
    cluster = await suiteCluster(NAMESPACE, startWithoutNodes)
    await cluster.mustRun('kubectl', ['create', 'namespace', NAMESPACE])
  })
  after(() => cluster?.stop())

  const send = (kind: (typeof kinds)[number], object: object): Promise<ApiAnswer> =>
    cluster.api.ask({
      method: 'POST',
      path: `${pathOf(kind)}?fieldValidation=Strict&dryRun=All`,
      body: object,
    })
  const change = (kind: (typeof kinds)[number], object: object): Promise<ApiAnswer> =>
    cluster.api.ask({
      method: 'PATCH',
      path: `${pathOf(kind)}/invalid?fieldValidation=Strict&dryRun=All`,
      body: object,
      contentType: MERGE,
    })
  const apply = (kind: (typeof kinds)[number], object: object): Promise<ApiAnswer> =>
    cluster.api.ask({
      method: 'PATCH',
      path: `${pathOf(kind)}/${EMPTY.name}?fieldManager=e2e&dryRun=All`,
      body: object,
      contentType: 'application/apply-patch+yaml',
    })
  const replace = async (kind: (typeof kinds)[number], object: object): Promise<void> => {
    await cluster.api.ask({ method: 'DELETE', path: `${pathOf(kind)}/invalid` })
    await cluster.api.must({ method: 'POST', path: pathOf(kind), body: object })
  }

  test('takes the kinds as structural, and explains them', async () => {
    const text = await cluster.mustRun('kubectl', ['get', 'crd', '-o', 'json'])
    const { items } = JSON.parse(text) as {
      readonly items: readonly {
        readonly metadata: { readonly name: string }
        readonly status: { readonly conditions: readonly { type: string; status: string }[] }
      }[]
    }
    assert.equal(items.length, kinds.length)
    for (const { metadata, status } of items) {
      const found = status.conditions.map(({ type, status }) => `${type}=${status}`).sort()
      assert.deepEqual(found, ['Established=True', 'NamesAccepted=True'], metadata.name)
    }
    // The API server publishes what `explain` reads a moment after the kind is established, and
    // says nothing when it has.
    let explained = { code: null as number | null, text: '' }
    await until(
      'the description of kinds',
      async () => {
        explained = await cluster.run('kubectl', ['explain', 'testnet.spec.shards'])
        return explained.code === 0
      },
      { withinMs: EXPLAINED_MAX_MS, explain: () => explained.text },
    )
    assert.match(explained.text, /FIELD: shards <integer>/)
    assert.match(explained.text, /DESCRIPTION:\s+\S+/)
  })

  test('lets whoever may edit a namespace make testnets there, and no Clusters', async () => {
    const binding = ['create', 'rolebinding', 'editors', '--clusterrole=edit', '--user=ann']
    await cluster.mustRun('kubectl', [...binding, '--namespace', NAMESPACE])
    const may = async (...words: readonly string[]): Promise<string> => {
      const place = ['--as=ann', '--namespace', NAMESPACE]
      return (await cluster.run('kubectl', ['auth', 'can-i', ...words, ...place])).text.trim()
    }
    // A controller adds the rights of the kinds to Kubernetes' own roles.
    const isAllowed = async () => (await may('create', 'testnets.shardnet.dev')) === 'yes'
    await until('the right to create testnets', isAllowed, { withinMs: RIGHTS_MAX_MS })
    assert.equal(await may('patch', 'testnets.shardnet.dev', '--subresource=scale'), 'yes')
    assert.equal(await may('get', 'clusters.shardnet.dev'), 'yes')
    assert.equal(await may('create', 'clusters.shardnet.dev'), 'no')
  })

  for (const kind of kinds) {
    test(`takes a valid ${kind}`, async () => {
      const { status, body } = await send(kind, buildMinimalValidDocument(kind))
      assert.equal(status, 201, JSON.stringify(body))
    })
    test(`refuses every invalid ${kind}, at its field and in the words of its rule`, async () => {
      const wrongs: string[] = []
      for (const invalid of generateInvalidDocuments(kind)) {
        const { title, before, object } = invalid
        if (before !== undefined) await replace(kind, before)
        const answer = before === undefined ? await send(kind, object) : await change(kind, object)
        if (!isRefusal(answer, invalid)) wrongs.push(`${title}: ${JSON.stringify(answer.body)}`)
      }
      assert.deepEqual(wrongs, [])
    })
    test(`takes an empty section of a ${kind} as left out, created or applied`, async () => {
      for (const { title, hasDefault, empty, leftOut } of generateEmptySectionCases(kind)) {
        const wanted = outcomeOf(await send(kind, { ...leftOut, metadata: EMPTY }))
        const object = { ...empty, metadata: EMPTY }
        assert.deepEqual(outcomeOf(await send(kind, object)), wanted, title)
        // Server-side apply refuses any other null
        // (verification/findings/kube-apiserver-apply-null.sh).
        if (hasDefault)
          assert.deepEqual(outcomeOf(await apply(kind, object)), wanted, `${title}, applied`)
      }
    })
  }

  test('treats reordered clusters as a change that needs a new network, as the operator does', async () => {
    const placed = (...names: readonly string[]) => ({
      ...buildMinimalValidDocument('Testnet'),
      spec: { reshard: 'Never', placement: { clusters: names.map((name) => ({ name })) } },
    })
    await replace('Testnet', placed('one', 'two'))
    assert.equal((await change('Testnet', placed('one', 'two'))).status, 200)
    const { body } = await change('Testnet', placed('two', 'one'))
    assert.match(
      JSON.stringify(body),
      /spec\.placement: Forbidden: this change needs a new network/,
    )
  })

  // Before 1.33 a status is refused while the specification breaks a rule.
  test('takes the status of a testnet that has more supply than a new one may have', async () => {
    const genesis = { accountsPerShard: 1, balance: String(Number.MAX_SAFE_INTEGER) }
    await replace('Testnet', {
      ...buildMinimalValidDocument('Testnet'),
      spec: { shards: 1, genesis },
    })
    const patch = (path: string, body: object) =>
      cluster.api.must({
        method: 'PATCH',
        path: pathOf('Testnet') + path,
        body,
        contentType: MERGE,
      })
    await patch('/invalid', { spec: { shards: 2 } })
    assert.partialDeepStrictEqual(await patch('/invalid/status', { status: { shards: 2 } }), {
      status: { shards: 2 },
    })
  })
})

interface Answered {
  readonly message?: string
  readonly spec?: unknown
  readonly details?: { readonly causes?: readonly { field?: string; message: string }[] }
}

function isRefusal({ status, body }: ApiAnswer, { field, says, rule }: InvalidDocument): boolean {
  const { message = '', details } = body as Answered
  if (status !== 422 && status !== 400) return false
  // No rule may add that it could not be evaluated.
  if (message.includes('evaluating rule')) return false
  if (rule === undefined) return message.includes(says) && message.includes(field)
  const named = field.replace(`.${MAP_KEY}`, `[${MAP_KEY}]`)
  return (details?.causes ?? []).some(
    (cause) => cause.field === named && cause.message.endsWith(`: ${says}`),
  )
}

/** The specification as it would be stored, or the fields for which it is refused. */
function outcomeOf({ status, body }: ApiAnswer): unknown {
  const { spec, details, message } = body as Answered
  if (status === 201) return spec
  assert.equal(status, 422, message)
  return new Set(details?.causes?.map(({ field }) => field))
}

function pathOf(kind: (typeof kinds)[number]): string {
  return `/apis/shardnet.dev/v1alpha1/namespaces/${NAMESPACE}/${plurals[kind]}`
}
