/**
 * Checks a stack's settings without asking a cloud, and returns the configuration or its problems,
 * each with the key to change (`problem.ts`). `read-config.ts` reads the settings from Pulumi, and
 * `stack-config.ts` has their schema, where a new key is added and documented. This file checks
 * their form first, and then their consistency, such as names, capacity and budget.
 *
 * An API server would refuse a wrong `testnet` or `load` only after the clusters were created. So
 * `kind-schema.ts` checks them here, with the schemas and CEL rules of the CRDs' chart. `layout.ts`
 * derives the Testnet's placement from `clouds`, and `expiry.ts` turns `expires` into a time.
 * `limits.ts` has the limits of the clouds and of Kubernetes.
 * `fit.ts` says whether the pods fit on the machines, which `preflight/change-check.ts` asks.
 */

import { z } from 'zod'
import { lookUpVcpus } from '../clusters/pools.ts'
import { estimateStackCost, type Estimate, formatUsd } from '../cost/estimate.ts'
import { estimateCostAtMost } from '../cost/whole-cost.ts'
import { checkAllowedCidrs } from './address-blocks.ts'
import { type Expiry, type PreviousExpiry, resolveExpiry } from './expiry.ts'
import { checkAgainstCrd, withoutEmptyFields } from './kind-schema.ts'
import { computeValidatorCapacity, buildStackTestnetSpec, VALIDATORS_PER_VCPU } from './layout.ts'
import { listExceededLimits } from './limits.ts'
import { formatConfigKey, listSchemaProblems, type Problem } from './problem.ts'
import {
  resolveBudget,
  clusterNameOf,
  ExistingStackConfig,
  hubNameOf,
  isManagedCloud,
  buildStackLoadSpec,
  resolveNetworkIndex,
  StackConfig,
} from './stack-config.ts'

/** A valid configuration, or all of its problems. */
export type ParsedConfig =
  | { readonly kind: 'config'; readonly config: StackConfig; readonly end: Expiry }
  | { readonly kind: 'problems'; readonly problems: readonly Problem[] }

const HOURS_PER_DAY = 24
const OnlyExisting = z.object({
  clouds: z.array(z.object({ cloud: z.literal('existing') })).min(1),
})

/**
 * Parses a stack's configuration, and checks its form, then its consistency and prices. `now` is a
 * time in ISO 8601, and `deployed` the stack's Testnet if it has one.
 */
export function parseConfig(
  raw: unknown,
  now: string,
  deployed: { readonly name: string; readonly spec: object } | null = null,
  endBefore: PreviousExpiry = { end: null, timersMs: [] },
): ParsedConfig {
  const schema = OnlyExisting.safeParse(raw).success ? ExistingStackConfig : StackConfig
  const parsed = schema.safeParse(withoutEmptySections(raw), { reportInput: true })
  if (!parsed.success) return { kind: 'problems', problems: listSchemaProblems(parsed.error) }
  const config = parsed.data
  const estimated = estimateStackCost(config)
  const before = deployed?.name === config.testnet.name ? deployed.spec : undefined
  // Existing clusters do not expire, so an earlier expiry does not matter.
  const hasEnd = config.clouds.some(isManagedCloud)
  const end = resolveExpiry(
    config.expires,
    hasEnd ? endBefore : { end: null, timersMs: [] },
    Date.parse(now),
  )
  const problems = [
    ...checkNames(config),
    ...checkNetworks(config),
    ...checkAllowedCidrs(config),
    ...(typeof end === 'string' ? [{ key: formatConfigKey(['expires']), text: end }] : []),
    // Its placement is made of `clouds`, which have checks of their own.
    ...checkAgainstCrd('testnets', 'testnet', buildStackTestnetSpec(config), before).filter(
      ({ key }) => !key.startsWith(formatConfigKey(['testnet', 'placement', 'clusters'])),
    ),
    ...(config.load === undefined
      ? []
      : checkAgainstCrd('loadtests', 'load', buildStackLoadSpec(config.load, config.testnet.name))),
    ...checkLayout(config),
    ...(config.estimateOnly ? [] : listExceededLimits(config)),
    ...checkServiceType(config),
    ...checkSpotMachines(config),
    ...checkQuotaKeys(config),
    ...checkBudgetAlerts(config),
    ...(estimated.kind === 'estimate'
      ? checkBudget(config, estimated.estimate)
      : estimated.problems.map(({ index, field, text }) => {
          return { key: formatConfigKey(['clouds', index, field]), text }
        })),
  ]
  if (problems.length > 0 || typeof end === 'string') return { kind: 'problems', problems }
  const ofCeiling = checkCeiling(config, Date.parse(end.at) - Date.parse(now))
  if (ofCeiling.length > 0) return { kind: 'problems', problems: ofCeiling }
  return { kind: 'config', config, end }
}

/** Removes the null fields from `testnet` and `load`, which count as left out, as in a manifest. */
function withoutEmptySections(raw: unknown): unknown {
  if (typeof raw !== 'object' || raw === null) return raw
  return {
    ...raw,
    ...('testnet' in raw && { testnet: withoutEmptyFields('testnets', raw.testnet) }),
    ...('load' in raw && { load: withoutEmptyFields('loadtests', raw.load ?? undefined) }),
  }
}

function checkNames(config: StackConfig): readonly Problem[] {
  const names = config.clouds.map(clusterNameOf)
  const twice = names.flatMap((name, index) =>
    names.indexOf(name) === index
      ? []
      : [
          {
            key: formatConfigKey(['clouds', index, 'name']),
            text: `two clusters are called ${name}; give each a name`,
          },
        ],
  )
  return [
    ...twice,
    ...config.clouds.flatMap(({ cloud, name = '' }, index) =>
      cloud === 'aws' && /^sg(?:-|$)/.test(name)
        ? [
            {
              key: formatConfigKey(['clouds', index, 'name']),
              text: 'on AWS no name may begin with sg-',
            },
          ]
        : [],
    ),
    ...(config.hub === undefined || names.includes(config.hub)
      ? []
      : [
          {
            key: formatConfigKey(['hub']),
            text: `no cluster is called ${config.hub}: ${names.join(', ')}`,
          },
        ]),
    ...(config.alertmanager !== undefined && !config.monitoring
      ? [
          {
            key: formatConfigKey(['alertmanager']),
            text: 'no alerts are made while monitoring is false',
          },
        ]
      : []),
  ]
}

function checkNetworks({ clouds }: StackConfig): readonly Problem[] {
  const networks = clouds.map((cloud, index) =>
    isManagedCloud(cloud) ? resolveNetworkIndex(cloud, index) : null,
  )
  return networks.flatMap((network, index) =>
    network === null || networks.indexOf(network) === index
      ? []
      : [
          {
            key: formatConfigKey(['clouds', index, 'network']),
            text: `two clusters have the network number ${network}`,
          },
        ],
  )
}

/**
 * Checks the counts of the machines, and that the on-demand ones can carry every
 * validator. Spot machines do not count, since they may all vanish at once.
 */
function checkLayout(config: StackConfig): readonly Problem[] {
  const { shards, validatorsPerShard } = config.testnet
  const needed = shards * validatorsPerShard
  const capacity = config.clouds.reduce((sum, cloud) => sum + computeValidatorCapacity(cloud), 0)
  // A type or region that is unknown is reported as such.
  const isKnown = config.clouds.filter(isManagedCloud).every((cloud) => lookUpVcpus(cloud) > 0)
  return [
    ...(isKnown && capacity < needed
      ? [
          {
            key: formatConfigKey(['clouds']),
            text: `on-demand machines have capacity for ${capacity} validators (${VALIDATORS_PER_VCPU} a vCPU), the testnet has ${needed}; spot machines do not count`,
          },
        ]
      : []),
    ...config.clouds.flatMap((cloud, index) => {
      if (!isManagedCloud(cloud) || cloud.machinesMax === undefined) return []
      const key = formatConfigKey(['clouds', index, 'machinesMax'])
      if (cloud.cloud === 'aws')
        return [{ key, text: 'no autoscaler runs on EKS: set machines to what you need' }]
      return cloud.machinesMax < cloud.machines ? [{ key, text: 'is below machines' }] : []
    }),
  ]
}

/**
 * Returns a problem if the testnet's Service is a NodePort in a stack that creates a single
 * cluster, which opens no NodePorts.
 */
function checkServiceType({ clouds, testnet }: StackConfig): readonly Problem[] {
  if (testnet.service?.type !== 'NodePort' || clouds.length > 1 || !clouds.some(isManagedCloud))
    return []
  const text = 'a stack of one cluster opens no NodePorts: use LoadBalancer'
  return [{ key: formatConfigKey(['testnet', 'service', 'type']), text }]
}

/**
 * Checks that only the hub's cluster has spot machines, since they run only load generators, which
 * run there.
 */
function checkSpotMachines(config: StackConfig): readonly Problem[] {
  const hubName = hubNameOf(config)
  if (!config.clouds.some((cloud) => clusterNameOf(cloud) === hubName)) return []
  return config.clouds.flatMap((cloud, index) =>
    isManagedCloud(cloud) && cloud.spotMachines > 0 && clusterNameOf(cloud) !== hubName
      ? [
          {
            key: formatConfigKey(['clouds', index, 'spotMachines']),
            text:
              'nothing would run on these machines: load generators run in the cluster of the ' +
              `hub, ${hubName}`,
          },
        ]
      : [],
  )
}

function checkQuotaKeys({ clouds, quotas }: StackConfig): readonly Problem[] {
  const places = new Set(
    clouds.filter(isManagedCloud).map(({ cloud, region }) => `${cloud}/${region}`),
  )
  return Object.keys(quotas)
    .filter((place) => !places.has(place))
    .map((place) => ({
      key: formatConfigKey(['quotas', place]),
      text: 'no entry of shardnet:clouds has this cloud and region',
    }))
}

function checkBudgetAlerts(config: StackConfig): readonly Problem[] {
  return config.clouds.flatMap((cloud, index) => {
    const problem = (field: string, text: string) => [
      { key: formatConfigKey(['clouds', index, field]), text },
    ]
    if (!isManagedCloud(cloud)) return []
    if (typeof cloud.budget === 'number' && config.budget === undefined)
      return problem('budget', 'needs shardnet:budget, which says who is alerted')
    return cloud.cloud === 'gcp' &&
      cloud.billingAccount === undefined &&
      resolveBudget(config, cloud) !== null
      ? problem(
          'billingAccount',
          'is missing: a budget needs it. For none, set `budget: false` here',
        )
      : []
  })
}

function checkBudget(config: StackConfig, { usdPerHour }: Estimate): readonly Problem[] {
  const perDay = usdPerHour * HOURS_PER_DAY
  const usd = config.budget?.usd ?? Infinity
  const text = `a budget of ${usd} does not last a day: the estimate is ${perDay.toFixed(2)} a day`
  return perDay <= usd || config.estimateOnly
    ? []
    : [{ key: formatConfigKey(['budget', 'usd']), text }]
}

function checkCeiling(config: StackConfig, untilEndMs: number): readonly Problem[] {
  if (config.usdMax === undefined || config.estimateOnly) return []
  const usd = estimateCostAtMost(config, untilEndMs)
  if (usd <= config.usdMax) return []
  const text = `is ${formatUsd(config.usdMax)}, and the stack may cost ${formatUsd(usd)} until its end. Use fewer or smaller machines, set an earlier \`expires\`, or raise it`
  return [{ key: formatConfigKey(['usdMax']), text }]
}
