/**
 * The Pulumi program, which `guard.mjs` calls after it has checked the version of Node. It creates
 * or uses Kubernetes clusters, installs the operator and optional monitoring, and runs one Testnet.
 *
 * A cloud reports a mistake late, when other resources already cost money, and Pulumi deletes
 * resources that a program no longer declares, which may hold the ledger. So the program first
 * checks, and declares no resource until the checks have passed. It reads the state of earlier
 * runs, parses the settings (`config`), prices the machines (`cost`), and checks this machine, the
 * accounts, the quotas and the change itself (`runPreflight`). A problem names the key to change,
 * and problems are collected so that one run reports many.
 *
 * Then it saves its decisions for the next run, and declares the clusters (`clusters`). The hub,
 * which will hold the Testnet, comes first, because the other API servers must admit its address.
 * Unless the setting `image` names one to pull, each cluster that the stack creates gets a registry
 * with the image (`image`). Last comes the component with the charts and the Testnet (`platform`,
 * `stack-testnet.ts`). The operator takes over from there: the program creates no validator itself.
 *
 * `pulumi destroy` does not run the program, so whatever has to happen at a deletion must be in the
 * stack's state. The parameters of `program` let tests replace the state, the clouds' commands, the
 * time and the hub's Testnet.
 */

import * as pulumi from '@pulumi/pulumi'
import { z } from 'zod'
import { type HubPart, type SharedClusterSettings, createCluster } from './clusters/make-cluster.ts'
import { type ClusterLayout, buildClusterLayouts } from './config/layout.ts'
import { listExceededLimits } from './config/limits.ts'
import { parseConfig } from './config/parse-config.ts'
import { formatConfigKey, type Problem, formatConfigProblems } from './config/problem.ts'
import { checkForeignConfigKeys, readStackConfig } from './config/read-config.ts'
import { isManagedCloud, type StackConfig } from './config/stack-config.ts'
import { requireCostEstimate, formatCostEstimate, type Estimate } from './cost/estimate.ts'
import { estimateWholeCost, formatWholeCost } from './cost/whole-cost.ts'
import { NAMESPACE } from './platform/platform.ts'
import { describeRpcAccess, DASHBOARDS_TEXT, describePageAccess } from './platform/reach.ts'
import { Testnet } from './platform/testnet.ts'
import { checkAksSystemPoolChanges, withDeployedSystemPools } from './preflight/aks-check.ts'
import { checkStackChange } from './preflight/change-check.ts'
import {
  type DeployedTestnet,
  exportPulumiStackState,
  parseDeployedTestnet,
  fetchLiveTestnet,
} from './preflight/deployed.ts'
import {
  checkPoolAddresses,
  listInterruptedCreations,
  parseDeployedPools,
  warnOfRetyping,
  withDeployedHubMachine,
} from './preflight/deployed-pools.ts'
import { type CheckedImage, checkImageIsLoaded } from './preflight/image-check.ts'
import { checkLaunchPrerequisites } from './preflight/launch-check.ts'
import { checkMachineOffers } from './preflight/machine-offers.ts'
import { checkNamespacesAreFree } from './preflight/namespace-check.ts'
import { runPreflight } from './preflight/preflight.ts'
import { type CloudCommandRunner, runCloudCommand } from './preflight/quota-answers.ts'
import { checkQuotas } from './preflight/quotas.ts'
import { parseStackRecord, saveStackRecord } from './preflight/stack-record.ts'
import { checkZoneShares, chooseZoneCounts } from './preflight/zones.ts'
import { buildTestnetArgs, type CheckedConfig, type Member } from './stack-testnet.ts'

/**
 * The Pulumi program. It reports every detectable problem before it touches the first resource.
 * @param readState gives the stack's state, as `pulumi stack export` prints it.
 * @param ask runs the clouds' own commands, for logins and quotas.
 * @param read gives the Testnet of that name as the hub has it now.
 */
export async function program(
  readState = exportPulumiStackState,
  ask = runCloudCommand,
  now = new Date(),
  read = fetchLiveTestnet,
): Promise<Record<string, unknown>> {
  const state = await readState()
  refuseInterrupted(listInterruptedCreations(state))
  const known = parseDeployedTestnet(state)
  const recorded = parseStackRecord(state)
  const deployed = known && parseDeployedTestnet(state, await read(known.name))
  const given = withDeployedHubMachine(readStackConfig(), parseDeployedPools(state))
  const raw = await withRunningShards(withDeployedSystemPools(given, state), deployed)
  const parsed = parseConfig(raw, now.toISOString(), deployed, recorded)
  const { problems: ofMachine, image, blocks } = await checkLaunchPrerequisites(raw)
  const ofLaunch = [...checkForeignConfigKeys(), ...ofMachine]
  if (parsed.kind === 'problems')
    throw new pulumi.RunError(formatConfigProblems([...parsed.problems, ...ofLaunch]))
  const { config, end } = parsed
  const estimated = requireCostEstimate(config)
  const hasEnd = config.clouds.some(isManagedCloud)
  if (hasEnd || config.estimateOnly) await pulumi.log.info(formatCostEstimate(estimated))
  if (hasEnd)
    await pulumi.log.info(formatWholeCost(estimateWholeCost(config, estimated), end, now.getTime()))
  if (config.estimateOnly) {
    for (const { key, text } of listExceededLimits(config))
      await pulumi.log.warn(`This layout could not be created. ${key}: ${text}`)
    const text =
      'would delete all that this stack has made; `pulumi preview` prints the estimate too'
    refuse(deployed === null ? [] : [{ key: formatConfigKey(['estimateOnly']), text }])
    return { usdPerHour: estimated.usdPerHour }
  }
  const { problems, kubeconfigs, servers } = await runPreflight(config, ask)
  if (problems.length > 0) refuse([...ofLaunch, ...problems])
  const layouts = buildClusterLayouts(config, servers)
  const checks = await checkAgainstState(config, { state, deployed }, layouts, ask)
  refuse([...ofLaunch, ...checks.problems])
  if (image === null) throw new Error('a launch without problems has an image')
  for (const { name, place } of layouts.filter((_, index) => servers.has(index)))
    await pulumi.log.info(`${name} is the existing cluster at ${place}.`)
  for (const text of await checkImageIsLoaded(config, image)) await pulumi.log.warn(text)
  await warnOfRollout(image, deployed)
  const { zones, pools, taken } = checks
  if (hasEnd) await saveStackRecord({ end, zones, taken })
  const checked = { ...config, image: image.name, apiAllowedCidrs: [...blocks] }
  await pulumi.log.info(describeRpcAccess(checked))
  const decided = { end, zones, pools, archive: image.archive }
  const outputs = await launch(checked, { kubeconfigs, layouts, deployed, decided }, estimated)
  return { ...outputs, expires: hasEnd ? end.at : null }
}

/**
 * Returns the stack's settings with `testnet.shards` set to the running testnet's number, since
 * kubectl owns that number. It warns if they differ.
 */
async function withRunningShards(raw: Record<string, unknown>, deployed: DeployedTestnet | null) {
  const testnet = z
    .looseObject({ name: z.string(), shards: z.int() })
    .safeParse(raw['testnet']).data
  if (testnet === undefined || testnet.name !== deployed?.name) return raw
  const { shards } = deployed.spec
  if (shards !== testnet.shards)
    await pulumi.log.warn(
      `testnet.shards is ${testnet.shards}, and the testnet keeps its ${String(shards)}: the setting counts only at creation. To change the number: kubectl -n ${NAMESPACE} scale testnet ${testnet.name} --replicas=${testnet.shards}`,
    )
  return { ...raw, testnet: { ...testnet, shards } }
}

/** Refuses to go on after a killed `up` that may have created what Pulumi does not know of. */
function refuseInterrupted(creations: readonly string[]): void {
  if (creations.length === 0) return
  throw new pulumi.RunError(
    `Nothing was changed: an earlier \`up\` was killed while it created ${creations.join(', ')}. Pulumi does not know whether that succeeded. Delete each that exists (a Release with \`helm uninstall\`, the others in the cloud's console), then run \`pulumi refresh --clear-pending-creates\` and \`pulumi up\`.`,
  )
}

/** Checks the accounts and the change against the state, and decides on the zones. */
async function checkAgainstState(
  config: StackConfig,
  { state, deployed }: { readonly state: string; readonly deployed: DeployedTestnet | null },
  layouts: readonly ClusterLayout[],
  ask: CloudCommandRunner,
) {
  const recorded = parseStackRecord(state)
  const pools = parseDeployedPools(state)
  const zones = chooseZoneCounts(config, { ...recorded, pools, hasTestnet: deployed !== null })
  const [quotas, offers, ofNamespaces] = await Promise.all([
    checkQuotas(config, { ...recorded, pools }, ask),
    checkMachineOffers(config, { pools, zones }, ask),
    checkNamespacesAreFree(config, state),
  ])
  const warnings = [...offers.unknown, ...quotas.unknown, ...warnOfRetyping(config, pools)]
  for (const text of warnings) await pulumi.log.warn(text)
  const problems = [
    ...offers.problems,
    ...quotas.problems,
    ...ofNamespaces,
    ...checkZoneShares(config, zones),
    ...checkPoolAddresses(config, pools),
    ...checkAksSystemPoolChanges(config, state),
    ...checkStackChange(config, layouts, deployed),
  ]
  return { problems, zones, pools, taken: quotas.taken }
}

/**
 * Warns if the image changes, which a new archive or a moved tag can cause although no setting
 * changed.
 */
async function warnOfRollout(
  { name }: CheckedImage,
  deployed: DeployedTestnet | null,
): Promise<void> {
  if (deployed === null || deployed.outcome === 'ended' || deployed.spec['image'] === name) return
  await pulumi.log.warn(
    `The image changes from ${String(deployed.spec['image'])} to ${name}. The validators are replaced a few at a time and keep their ledger; a LoadTest that runs meanwhile is Invalid.`,
  )
}

function refuse(problems: readonly Problem[]): void {
  if (problems.length > 0) throw new pulumi.RunError(formatConfigProblems(problems))
}

interface LaunchInputs {
  readonly kubeconfigs: ReadonlyMap<number, string>
  readonly layouts: readonly ClusterLayout[]
  readonly deployed: DeployedTestnet | null
  readonly decided: SharedClusterSettings & Pick<CheckedImage, 'archive'>
}

async function launch(
  config: CheckedConfig,
  { kubeconfigs, layouts, deployed, decided }: LaunchInputs,
  estimated: Estimate,
): Promise<Record<string, unknown>> {
  const join = async (layout: ClusterLayout, index: number, hub: HubPart): Promise<Member> => {
    const cloud = config.clouds[index]
    if (cloud === undefined) throw new Error(`no entry ${index} in shardnet:clouds`)
    const place = { kubeconfig: kubeconfigs.get(index), hub }
    const cluster = await createCluster(config, index, place, decided)
    const { usdPerHour = 0 } = estimated.clusters.find(({ name }) => name === layout.name) ?? {}
    return { cloud, cluster, layout, usdPerHour }
  }
  const hubLayout = layouts.find(({ isHub }) => isHub)
  if (hubLayout === undefined) throw new Error('a checked configuration has a hub')
  const hub = await join(hubLayout, layouts.indexOf(hubLayout), { isHub: true })
  const toMember = { isHub: false, exit: hub.cluster.hubExit } as const
  const members = await Promise.all(
    layouts.map(async (layout, index) => (layout.isHub ? hub : join(layout, index, toMember))),
  )
  const args = buildTestnetArgs(config, { hub, members }, deployed)
  return {
    testnet: new Testnet(config.testnet.name, args).name,
    hub: hubLayout.name,
    usdPerHour: estimated.usdPerHour,
    pricesOf: estimated.asOf,
    kubeconfigs: Object.fromEntries(
      members.map(({ layout, cluster }) => [layout.name, cluster.kubeconfig]),
    ),
    page: describePageAccess(config),
    dashboards: config.monitoring ? DASHBOARDS_TEXT : null,
  }
}
