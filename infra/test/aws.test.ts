import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { threeClouds } from './example-config.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

describe('EKS', () => {
  test('has a kubeconfig that asks `aws` for JSON, whatever the user’s setting', async () => {
    const { outputs } = await runner.launch({
      ...threeClouds,
      clouds: threeClouds.clouds.slice(0, 1),
    })
    assert.match(JSON.stringify(outputs['kubeconfigs']), /get-token.*--output\W+json/)
  })

  test('grants the admins access before anything is installed in the cluster', async () => {
    const [aws] = threeClouds.clouds
    const admins = ['arn:aws:iam::123456789012:role/ops', 'arn:aws:iam::123456789012:user/eve']
    const { asked, error } = await runner.run({ ...threeClouds, clouds: [aws], admins })
    assert.equal(error, null)
    const of = (type: string) => asked.filter((each) => each.type === type)
    const entries = of('aws:eks/accessEntry:AccessEntry')
    assert.deepEqual(
      entries.map(({ inputs }) => inputs['principalArn']),
      admins,
    )
    const policy = 'aws:eks/accessPolicyAssociation:AccessPolicyAssociation'
    const policies = of(policy).map(({ inputs }) => inputs)
    assert.deepEqual(
      policies.map(({ principalArn, accessScope }) => [principalArn, accessScope]),
      admins.map((arn) => [arn, { type: 'cluster' }]),
    )
    for (const { policyArn } of policies)
      assert.match(String(policyArn), /cluster-access-policy\/AmazonEKSClusterAdminPolicy$/)
    const [platform] = of('pulumi:providers:kubernetes')
    for (const { name } of of(policy))
      assert.ok(platform?.after.includes(`${policy}::${name}`), name)
  })
})
