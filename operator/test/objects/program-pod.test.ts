import type { V1StatefulSetSpec } from '@kubernetes/client-node'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AgentConfig } from '../../src/api/agent-config.ts'
import { Testnet } from '../../src/api/testnet.ts'
import { summariseStatefulSet } from '../../src/member/set-report.ts'
import { buildExampleTestnet } from '../../src/objects/golden.ts'
import { buildShardChildren } from '../../src/objects/shard-children.ts'
import { describeCommittees } from '../../src/plan/faults/fault-order.ts'
import { findSelectorProblems, planFault } from '../../src/plan/faults/fault-plan.ts'
import { buildHubShard } from '../../src/plan/network/hub-shard.ts'
import { NOTHING_OBSERVED } from '../../src/plan/network/observed.ts'
import { planTestnet } from '../../src/plan/testnet/plan-testnet.ts'

const ports = { rpc: 26_657, peers: [26_656], step: 10 }
const PROGRAM = {
  image: 'team',
  chain: { kind: 'cometbft' },
  ports,
  setup: ':',
  start: 'echo $$ $(A)',
}

function build(fields: object = {}, validatorsPerShard = 4) {
  const spec = { shards: 1, validatorsPerShard, program: { ...PROGRAM, ...fields } }
  const { network, sets } = planTestnet(
    Testnet.parse({ ...buildExampleTestnet(), spec }),
    NOTHING_OBSERVED,
  )
  const shard = buildHubShard(sets[0] ?? assert.fail(), { networkId: 'ab', parts: sets })
  const set = buildShardChildren(shard, 'ours', { namespace: 'default', owner: null }).at(-1)
  return { network, shard, set: set ?? assert.fail() }
}

test('the agent comes from our image, and gets a script that Kubernetes does not expand', () => {
  const { set } = build()
  const [container] = (set['spec'] as V1StatefulSetSpec).template.spec?.containers ?? []
  const config = container?.env?.[0]?.value ?? ''
  assert.equal(container?.image, 'team')
  assert.equal(container.terminationMessagePolicy, 'File', 'no status gets the unmasked log')
  assert.equal(summariseStatefulSet(set).image, 'ours')
  assert.ok(!config.includes('$'))
  assert.equal(AgentConfig.parse(JSON.parse(config)).program.script, PROGRAM.start)
})

test('only the fields that a pod uses replace it, and only the setup’s begin a network', () => {
  const before = build()
  const findChanges = (fields: object) => {
    const after = build(fields)
    return (['network', 'set'] as const).filter(
      (part) => JSON.stringify(after[part]) !== JSON.stringify(before[part]),
    )
  }
  assert.deepEqual(findChanges({ upgrades: [{ validators: [0], at: '1s', env: {} }] }), [])
  assert.deepEqual(findChanges({ chain: { kind: 'cometbft', profile: 'none' } }), [])
  for (const fields of [{ image: 'next' }, { env: { A: 'b' } }, { start: ':' }, { check: ':' }])
    assert.deepEqual(findChanges(fields), ['set'])
  assert.deepEqual(findChanges({ setup: 'true' }), ['network'])
})

test('one of three nodes that tolerate a minority may be replaced, or hit as that minority', () => {
  const { network, shard } = build({ tolerates: 'minority' }, 3)
  assert.equal(shard.spec.maxUnavailable, 1)
  const committees = describeCommittees(network, {})
  const fault = { action: 'kill', selector: { role: 'FaultyMinority' } } as const
  assert.equal(planFault('one', fault, committees).steps.length, 1)
  const problems = findSelectorProblems(
    { action: 'loss', selector: { role: 'Proposer' } },
    committees,
  )
  assert.deepEqual(
    problems.map(({ path }) => path),
    ['action', 'selector.role'],
  )
})
