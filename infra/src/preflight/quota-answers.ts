import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { z } from 'zod'
import type { ManagedCloud } from '../config/stack-config.ts'
import { AWS_QUOTAS, AWS_STANDARD } from './quota-needs.ts'

/** Runs a command of a cloud's own tools, and resolves with its standard output. */
export type CloudCommandRunner = (command: string, words: readonly string[]) => Promise<string>

/**
 * Runs a cloud's command-line tool, and resolves with its standard output. Pulumi's providers
 * cannot report an account's usage of quotas.
 */
export const runCloudCommand: CloudCommandRunner = async (command, words) => {
  // `az vm list-skus` can take more than a minute.
  const options = { timeout: 180_000, maxBuffer: Infinity }
  return (await promisify(execFile)(command, words, options)).stdout
}

/** The limits and usage of a cloud's quotas, by their names in lower case. */
export interface CloudQuotas {
  readonly limits: Map<string, number>
  readonly used: Map<string, number>
  /** The reasons why queries for a cloud's quotas failed. */
  readonly failures: string[]
}

/**
 * Fetches the quotas of the account and region of an entry of `clouds`. It only reads, and never
 * rejects.
 */
export async function fetchCloudQuotas(
  cloud: ManagedCloud,
  ask: CloudCommandRunner,
): Promise<CloudQuotas> {
  const answers: CloudQuotas = { limits: new Map(), used: new Map(), failures: [] }
  const questions =
    cloud.cloud === 'aws'
      ? startAwsQueries(cloud.region, ask)
      : cloud.cloud === 'gcp'
        ? startGcpQueries(cloud, ask)
        : startAzureQueries(cloud, ask)
  for (const result of await Promise.allSettled(questions)) {
    if (result.status === 'rejected') answers.failures.push(describeCommandError(result.reason))
    else
      for (const { name, limit, used } of result.value) {
        if (limit !== undefined) answers.limits.set(name.toLowerCase(), limit)
        if (used !== undefined) answers.used.set(name.toLowerCase(), used)
      }
  }
  return answers
}

/** Describes the failure of a cloud's command in one line. */
export function describeCommandError(error: unknown): string {
  if (error instanceof z.ZodError || error instanceof SyntaxError) return 'an unexpected answer'
  const { stderr = '', message = '' }: { stderr?: string; message?: string } = Object(error)
  return (stderr.trim() || message).split('\n')[0] ?? ''
}

type QuotaQuery = Promise<readonly { name: string; limit?: number; used?: number }[]>

const Instances = z.array(z.tuple([z.string(), z.string().nullable(), z.int(), z.int()]))

function startAwsQueries(region: string, ask: CloudCommandRunner): readonly QuotaQuery[] {
  const ec2 = async (words: readonly string[], query: string): Promise<unknown> =>
    JSON.parse(
      await ask('aws', ['ec2', ...words, '--region', region, '--query', query, '--output', 'json']),
    )
  const sum = async (name: string, words: readonly string[], query: string): QuotaQuery => [
    { name, used: z.number().parse(await ec2(words, query)) },
  ]
  const vcpus = async (): QuotaQuery => {
    const all = await ec2(
      ['describe-instances', '--filters', 'Name=instance-state-name,Values=pending,running'],
      'Reservations[].Instances[].[InstanceType,InstanceLifecycle,CpuOptions.CoreCount,CpuOptions.ThreadsPerCore]',
    )
    const countUsedVcpus = (isSpot: boolean): number =>
      Instances.parse(all)
        .filter(([type, lifecycle]) => AWS_STANDARD.test(type) && (lifecycle === 'spot') === isSpot)
        .reduce((total, [, , cores, threads]) => total + cores * threads, 0)
    return [
      { name: AWS_QUOTAS.vcpus, used: countUsedVcpus(false) },
      { name: AWS_QUOTAS.spotVcpus, used: countUsedVcpus(true) },
    ]
  }
  const fetchLimit = async (name: string): QuotaQuery => {
    const { getServiceQuota } = await import('@pulumi/aws/servicequotas/index.js')
    const [serviceCode = '', quotaCode = ''] = name.split('/')
    const { value } = await getServiceQuota({ serviceCode, quotaCode, region })
    // The quota of disks is in TiB.
    return [{ name, limit: name === AWS_QUOTAS.diskGib ? value * 1_024 : value }]
  }
  const gp3 = ['describe-volumes', '--filters', 'Name=volume-type,Values=gp3']
  return [
    ...Object.values(AWS_QUOTAS).map(fetchLimit),
    vcpus(),
    sum(AWS_QUOTAS.addresses, ['describe-addresses'], 'length(Addresses)'),
    sum(AWS_QUOTAS.networks, ['describe-vpcs'], 'length(Vpcs)'),
    sum(AWS_QUOTAS.diskGib, gp3, 'sum(Volumes[].Size)'),
  ]
}

const GcpQuotas = z.object({
  quotas: z.array(z.object({ metric: z.string(), limit: z.number(), usage: z.number() })),
})

function startGcpQueries(
  { project, region }: { readonly project: string; readonly region: string },
  ask: CloudCommandRunner,
): readonly QuotaQuery[] {
  const fetchQuotas = async (...words: readonly string[]) => {
    const all = ['compute', ...words, '--project', project, '--format', 'json', '--quiet']
    const { quotas } = GcpQuotas.parse(JSON.parse(await ask('gcloud', all)))
    return quotas.map(({ metric, limit, usage }) => ({ name: metric, limit, used: usage }))
  }
  // Only new projects have a limit over all regions.
  const noLimit = { name: 'CPUS_ALL_REGIONS', limit: Infinity, used: 0 }
  return [
    fetchQuotas('project-info', 'describe').then((quotas) => [noLimit, ...quotas]),
    // Where both have a metric, the region's counts.
    fetchQuotas('regions', 'describe', region),
  ]
}

const AzureUsages = z.array(
  z.object({
    name: z.object({ value: z.string() }),
    // The command prints these as text.
    limit: z.coerce.number(),
    currentValue: z.coerce.number(),
  }),
)

function startAzureQueries(
  { subscription, region }: { readonly subscription: string; readonly region: string },
  ask: CloudCommandRunner,
): readonly QuotaQuery[] {
  const fetchUsages = async (...words: readonly string[]): QuotaQuery => {
    const all = [...words, '--location', region, '--subscription', subscription, '--output', 'json']
    const usages = AzureUsages.parse(JSON.parse(await ask('az', all)))
    return usages.map(({ name, limit, currentValue: used }) => ({ name: name.value, limit, used }))
  }
  return [fetchUsages('vm', 'list-usage'), fetchUsages('network', 'list-usages')]
}
