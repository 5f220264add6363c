import assert from 'node:assert/strict'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { ensureTools } from '../../cluster/build/build-tools.ts'
import { azureSdkTools, cloudTools } from '../../cluster/build/tool-set.ts'
import { newFolder, takeDown } from '../../cluster/cluster.ts'
import { mustCapture } from '../../cluster/process/capture.ts'
import type { Processes } from '../../cluster/process/processes.ts'
import { exampleConfig } from '../../pulumi/pulumi-project.ts'
import { PulumiStack, succeeded } from '../../pulumi/pulumi-stack.ts'
import { createRecordedStack, WITHOUT_REGISTRY } from '../../pulumi/recorded-stack.ts'

const NAMES = ['aws-us-east-1', 'gcp-europe-west4', 'azure-swedencentral'] as const

/** Botocore's own check of a request against EKS' model. It sends nothing. */
const VALIDATE = `import json, sys, botocore.session, botocore.validate
model = botocore.session.get_session().get_service_model('eks').operation_model(sys.argv[1])
botocore.validate.validate_parameters(json.loads(sys.argv[2]), model.input_shape)`

/** Keeps `aws` and its libraries from every address but moto's, and from the user's own files. */
function isolateAws(folder: string, endpoint: string): NodeJS.ProcessEnv {
  const AWS_CONFIG_FILE = join(folder, 'aws-config')
  writeFileSync(AWS_CONFIG_FILE, '[default]\noutput = table\nregion = us-east-1\n')
  return {
    AWS_CONFIG_FILE,
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'no-credentials'),
    AWS_PROFILE: undefined,
    AWS_SESSION_TOKEN: undefined,
    AWS_ACCESS_KEY_ID: 'dummy',
    AWS_SECRET_ACCESS_KEY: 'dummy',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ENDPOINT_URL: endpoint,
    AWS_MAX_ATTEMPTS: '1',
    NO_PROXY: '127.0.0.1',
    no_proxy: '127.0.0.1',
    HOME: folder,
  }
}

describe('the example stack against the makers’ own parts', () => {
  let world: Awaited<ReturnType<typeof createRecordedStack>>
  let outside: Processes
  let tools: string
  let env: NodeJS.ProcessEnv
  let stack: PulumiStack
  let example: Record<string, unknown>

  const aws = async (line: string, query?: string): Promise<string> => {
    const words = [...line.split(' '), '--output=text', ...(query ? [`--query=${query}`] : [])]
    return (await mustCapture('aws', words, { env })).trim()
  }

  /** The inputs of the one resource whose place matches, as JSON gives them. */
  async function inputsOf(place: RegExp) {
    const found = [...(await world.clouds.resources())].find(([each]) => place.test(each))
    return JSON.parse(JSON.stringify(found?.[1] ?? assert.fail(`no ${place}`)))
  }

  before(async () => {
    tools = await ensureTools(cloudTools)
    outside = await newFolder('moto')
    const python = join(tools, 'python')
    const moto = [python, '-u', '-m', 'moto.server', '--host=127.0.0.1', '--port=0']
    // moto itself calls no endpoint.
    outside.start('moto', moto, { env: { ...process.env, ...isolateAws(outside.folder, '') } })
    const readLog = () => readFileSync(outside.logOf('moto'), 'utf8')
    const findUrl = () => /http:\/\/127\.0\.0\.1:[1-9]\d*/.exec(readLog())?.[0]
    const url = await until('moto', findUrl, { withinMs: 120_000, explain: readLog })
    const script = `#!/bin/sh\nexec '${python}' '${join(tools, 'aws')}' "$@"\n`
    writeFileSync(join(outside.folder, 'aws'), script, { mode: 0o755 })
    world = await createRecordedStack(NAMES)
    const PATH = `${outside.folder}:${world.project.env['PATH']}`
    env = { ...world.project.env, ...isolateAws(outside.folder, url), PATH }
    stack = await PulumiStack.init({ ...world.project, env }, 'makers')
    example = { ...(await exampleConfig()), ...WITHOUT_REGISTRY }
  })
  after(async () => {
    await world?.[Symbol.asyncDispose]()
    if (outside !== undefined) await takeDown(outside)
  })

  // The account has no instances, because those of moto lack the CpuOptions by which `up` counts.
  test('`aws` tells `up` the types that are offered, and answers its questions on quotas', async () => {
    const [first, ...others] = example['clouds'] as readonly object[]
    const unknown = { machineType: 't9.2xlarge', vcpus: 8, pricePerHour: 1, spotPricePerHour: 1 }
    await stack.configure({ ...example, clouds: [{ ...first, ...unknown }, ...others] })
    const { said } = await stack.up()
    assert.match(
      said,
      /may not use t9\.2xlarge in us-east-1: .*us-east-1c\. It may use \w+\.2xlarge/,
    )
    assert.doesNotMatch(said, /aws.* could not be read/)
  })

  test('the kubeconfig of EKS gets its token as JSON from an `aws` that prints tables', async () => {
    await stack.configure(example)
    succeeded(await stack.up())
    const kubeconfigs = (await stack.outputs())['kubeconfigs'] as Record<string, string>
    const { command, args, apiVersion } = JSON.parse(kubeconfigs[NAMES[0]] ?? '').users[0].user.exec
    const answer = JSON.parse(await mustCapture(command, args, { env }))
    assert.partialDeepStrictEqual(answer, { kind: 'ExecCredential', apiVersion })
  })

  test('the clean-up deletes a load balancer with its target group, and spares another VPC', async () => {
    const createNetwork = async (name: string): Promise<string> => {
      const vpc = await aws('ec2 create-vpc --cidr-block 10.0.0.0/16', 'Vpc.VpcId')
      const group = `--name ${name} --protocol TCP --port 80 --vpc-id ${vpc}`
      await aws(`elbv2 create-target-group ${group}`)
      const tags = `ResourceType=volume,Tags=[{Key=shardnet-vpc,Value=${vpc}}]`
      await aws(
        `ec2 create-volume --size 1 --availability-zone us-east-1a --tag-specifications ${tags}`,
      )
      return vpc
    }
    const VPC = await createNetwork('ours')
    const other = await createNetwork('theirs')
    const subnet = await aws(
      `ec2 create-subnet --vpc-id ${VPC} --cidr-block 10.0.0.0/24`,
      'Subnet.SubnetId',
    )
    await aws(`elbv2 create-load-balancer --name ours --type network --subnets ${subnet}`)
    const cleanup = await inputsOf(/Command::aws-us-east-1-leftovers/)
    await mustCapture('sh', ['-c', cleanup.delete], {
      env: { ...env, ...cleanup.environment, VPC },
    })
    assert.equal(await aws('elbv2 describe-load-balancers', 'LoadBalancers'), '')
    assert.equal(await aws('elbv2 describe-target-groups', 'TargetGroups[].VpcId'), other)
    assert.equal(await aws('ec2 describe-volumes', 'Volumes[].Tags[].Value'), other)
  })

  test('the timer of AWS sends what the model of EKS takes', async () => {
    const { target } = await inputsOf(/Schedule::.*floor/)
    const operation = target.arn.replace(/.*:eks:(.)/, (_: string, first: string) =>
      first.toUpperCase(),
    )
    // The scheduler names fields with a capital.
    const input = target.input.replaceAll(/"[A-Z]\w+":/g, (key: string) =>
      key.replace(/[A-Z]/, (first) => first.toLowerCase()),
    )
    const validate = (text: string) =>
      mustCapture(join(tools, 'python'), ['-c', VALIDATE, operation, text], { env })
    await validate(input)
    await assert.rejects(validate(input.replace('"maxSize":1', '"maxSize":0')), /maxSize/)
  })

  test('the timer of GCP, and the exclusion of upgrades, fit Google’s descriptions', async () => {
    const describeApi = (name: string) => {
      const pattern = `conda/lib/python*/site-packages/googleapiclient/*/documents/${name}.v1.json`
      return JSON.parse(
        readFileSync(join(tools, globSync(pattern, { cwd: tools })[0] ?? ''), 'utf8'),
      )
    }
    const { baseUrl, resources, schemas } = describeApi('container')
    const method =
      resources.projects.resources.locations.resources.clusters.resources.nodePools.methods.delete
    const { httpTarget, retryConfig } = await inputsOf(/Job::.*floor/)
    // The real provider gives a cluster this id.
    const uri = httpTarget.uri.replace(`${NAMES[1]}-id`, 'projects/p/locations/l/clusters/c')
    assert.equal(httpTarget.httpMethod, method.httpMethod)
    assert.match(uri, new RegExp(`^${baseUrl}${method.flatPath.replaceAll(/\{\w+\}/g, '[^/]+')}$`))
    const { properties } = describeApi('cloudscheduler').schemas.RetryConfig
    for (const field of Object.keys(retryConfig)) assert.ok(field in properties, field)
    const { maintenancePolicy } = await inputsOf(/^gcp:container\/cluster/)
    for (const [field, value] of Object.entries(
      maintenancePolicy.maintenanceExclusions[0].exclusionOptions,
    ))
      assert.ok(schemas.MaintenanceExclusionOptions.properties[field].enum.includes(value), field)
  })

  test('the timer of Azure sends the request by which its SDK stops a cluster', async () => {
    const require = createRequire(join(await ensureTools(azureSdkTools), 'package.json'))
    const { ContainerServiceClient, KnownVersions } = require('@azure/arm-containerservice')
    const { method, uri } = (await inputsOf(/Workflow::/)).definition.actions.stop.inputs
    const apiVersion = new URL(uri.replace('.com', '.com/')).searchParams.get('api-version')
    assert.ok(Object.values(KnownVersions).includes(apiVersion), `${apiVersion}`)
    const requests: string[] = []
    // With a transport and a credential of our own, the SDK opens no connection.
    const sendRequest = (request: Record<'method' | 'url', string>) => {
      requests.push(`${request.method} ${decodeURIComponent(request.url)}`)
      return Promise.reject(new Error('not sent'))
    }
    const credential = { getToken: async () => ({ token: 'dummy', expiresOnTimestamp: Infinity }) }
    const options = { apiVersion, httpClient: { sendRequest }, retryOptions: { maxRetries: 0 } }
    const client = new ContainerServiceClient(credential, 's', options)
    await assert.rejects(client.managedClusters.stop('g', NAMES[2]).submitted(), /not sent/)
    const own = uri.replace(`${NAMES[2]}-id`, '/subscriptions/s/resourceGroups/g')
    assert.deepEqual(requests, [`${method} ${own}`])
  })
})
